package io.ringtail.server.job.run;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The words of the errors that concern a command as such. Pure; of what a client sent at most 128 bytes come back, on
 * one line.
 */
public final class CommandErrors {
    private static final int MAX_ECHO_BYTES = 128;

    private static final Pattern LEFT_OUT_OF_SEARCH = Pattern.compile(
            "(?i)ft\\.(add|config|debug|dict(add|del|dump)|explain(cli)?|m?get|hybrid|profile|spellcheck"
                    + "|sug(add|del|get|len)|syn(dump|update))");

    private CommandErrors() {}

    /** Whether Redis gives this error too. Only such an error leaves the rest of a transaction or script done. */
    public static boolean isAsInRedis(Throwable thrown) {
        return thrown instanceof CommandException && !(thrown instanceof CommandFailure);
    }

    public static String unknownCommand(Request request) {
        String name = new String(
                request.array(), request.offset(0), Math.min(request.size(0), MAX_ECHO_BYTES),
                StandardCharsets.ISO_8859_1);
        if (LEFT_OUT_OF_SEARCH.matcher(name).matches()) {
            return "ERR unknown command '" + name + "': Ringtail's search does not support it";
        }
        StringBuilder arguments = new StringBuilder();
        BitSet secrets = SecretArguments.of(request);
        for (int i = 1; i < request.count() && arguments.length() < MAX_ECHO_BYTES; i++) {
            // Clients write errors to their logs.
            String argument = secrets.get(i) ? SecretArguments.SHOWN : echo(request, i, MAX_ECHO_BYTES - arguments.length());
            arguments.append('\'').append(argument).append("' ");
        }
        return "ERR unknown command '" + echo(request, 0, MAX_ECHO_BYTES) + "', with args beginning with: " + arguments;
    }

    public static String unknownSubcommand(Command container, Request request) {
        return "ERR unknown subcommand '" + echo(request, 1, MAX_ECHO_BYTES) + "'. Try "
                + container.name().toUpperCase(Locale.ROOT) + " HELP.";
    }

    public static String wrongArity(Command command) {
        return "ERR wrong number of arguments for '" + command.fullName() + "' command";
    }

    /** An argument's first bytes, up to a zero byte, with line breaks made spaces. */
    private static String echo(Request request, int index, int maxBytes) {
        int offset = request.offset(index);
        int size = Math.min(request.size(index), maxBytes);
        int end = 0;
        while (end < size && request.array()[offset + end] != 0) {
            end++;
        }
        return new String(request.array(), offset, end, StandardCharsets.ISO_8859_1)
                .replace('\r', ' ')
                .replace('\n', ' ');
    }

    public static String whileSubscribed(Command command) {
        return "ERR Can't execute '" + command.fullName()
                + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context";
    }
}
