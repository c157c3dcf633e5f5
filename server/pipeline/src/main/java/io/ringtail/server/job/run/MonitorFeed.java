package io.ringtail.server.job.run;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Tells every client that has asked for {@code MONITOR} of a command. Stateless. */
public final class MonitorFeed {
    /** Bytes of one argument that are shown. */
    private static final int MAX_ARGUMENT_BYTES = 1024;

    private MonitorFeed() {}

    /**
     * Shows a request to those who monitor. Commands of administrators are not shown, as in Redis. A job without a
     * session is shown where its client has sent it.
     */
    public static void send(Services services, @Nullable Session session, Request request) {
        if (session != null) {
            send(services, session, session.database(), request);
        }
    }

    public static void send(Services services, Session session, int database, Request request) {
        Command command = services.sessions().isMonitored() ? services.table().resolve(request) : null;
        if (command != null && !command.has(CommandFlag.SKIP_MONITOR) && !command.has(CommandFlag.ADMIN)) {
            send(services.sessions(), database, origin(session), request);
        }
    }

    private static String origin(Session session) {
        String peer = session.peer();
        return session.connection().isUnixSocket() ? "unix:" + peer.substring(0, peer.lastIndexOf(':')) : peer;
    }

    /** Shows a command that a script has called, at the node that runs the script. */
    public static void sendOfScript(Services services, int database, Request request) {
        if (services.sessions().isMonitored()) {
            send(services.sessions(), database, "lua", request);
        }
    }

    private static void send(Sessions sessions, int database, String peer, Request request) {
        long micros = System.currentTimeMillis() * 1000;
        StringBuilder line = new StringBuilder(128);
        line.append(String.format(Locale.ROOT, "+%d.%06d [%d %s]", micros / 1_000_000, micros % 1_000_000,
                database, peer));
        BitSet secrets = SecretArguments.of(request);
        for (int i = 0; i < request.count(); i++) {
            if (secrets.get(i)) {
                line.append(" \"").append(SecretArguments.SHOWN).append('"');
                continue;
            }
            line.append(" \"");
            int size = Math.min(request.size(i), MAX_ARGUMENT_BYTES);
            for (int at = request.offset(i); at < request.offset(i) + size; at++) {
                escape(line, request.array()[at] & 0xFF);
            }
            line.append(size < request.size(i) ? "...\"" : "\"");
        }
        byte[] encoded = line.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
        for (Session monitor : sessions.monitors()) {
            monitor.connection().push(encoded);
        }
    }

    private static void escape(StringBuilder line, int c) {
        switch (c) {
            case '\\', '"' -> line.append('\\').append((char) c);
            case '\n' -> line.append("\\n");
            case '\r' -> line.append("\\r");
            case '\t' -> line.append("\\t");
            case 7 -> line.append("\\a");
            case '\b' -> line.append("\\b");
            default -> {
                if (c >= ' ' && c < 127) {
                    line.append((char) c);
                } else {
                    line.append(String.format(Locale.ROOT, "\\x%02x", c));
                }
            }
        }
    }
}
