package io.ringtail.server.psync;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.AWAITS;
import static io.ringtail.server.command.CommandFlag.CONNECTION;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The commands of followers, and {@code RT.SWITCHOVER}. Safe for concurrent use. */
public final class PsyncCommands {

    /** How long {@code RT.OFFSET} waits. */
    private static final int OFFSET_PATIENCE_MILLIS = 1_000;

    private static final long UNKNOWN = -1;

    private final Supplier<FollowerRuns> runs;

    /** An entry goes with its connection. */
    private final Map<Session, Handshake> handshakes = Collections.synchronizedMap(new WeakHashMap<>());

    private PsyncCommands(Supplier<FollowerRuns> runs) {
        this.runs = runs;
    }

    /** @param runs is asked for when a command runs */
    public static void register(CommandTable table, Supplier<FollowerRuns> runs) {
        PsyncCommands commands = new PsyncCommands(runs);
        table.add("psync", -3, commands::psync)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, CONNECTION, CommandFlag.ALL_DATABASES)
                .docs(
                        "server",
                        "2.8.0",
                        "O(N), N keys",
                        "Follows the whole cluster, as a replica does.",
                        "replicationid offset");
        table.add("sync", 1, call -> commands.begin(call, false))
                .flags(ADMIN, NOSCRIPT, NO_MULTI, CONNECTION, CommandFlag.ALL_DATABASES)
                .docs(
                        "server",
                        "1.0.0",
                        "O(N), N keys",
                        "Gets a snapshot of the whole cluster, and then its changes.",
                        "");
        table.add("replconf", -1, commands::replconf)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE, ALLOW_BUSY, CONNECTION)
                .docs(
                        "server",
                        "3.0.0",
                        "O(1)",
                        "Tells what a follower is, or how far it has come.",
                        "[option value ...]");
        table.add("rt.offset", 2, commands::offset)
                .flags(ADMIN, NOSCRIPT, AWAITS)
                .docs(
                        "ringtail",
                        "0.4.0",
                        "O(1)",
                        "Tells the offset at which a follower has all writes until now.",
                        "replicationid");
        table.add("rt.switchover", -2, commands::switchOver)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, AWAITS)
                .docs(
                        "ringtail",
                        "0.5.0",
                        "O(N), N clients",
                        "Pauses all writers, and answers when a follower may be promoted.",
                        "follower [TIMEOUT milliseconds] [HOLD milliseconds] [LEFTOUT count] [DOWN count]");
    }

    private void switchOver(Call call) {
        byte[] reply = call.job().await(() -> {
            Switchover switchover = runs.get().switchover;
            return call.count() == 2 && call.is(1, "ABORT")
                    ? switchover.abort()
                    : switchover.begin(Switchover.Options.of(call), runs.get().connectedFrom(call.quoted(1)));
        });
        call.reply().raw(reply, 0, reply.length);
    }

    private void psync(Call call) {
        if (call.count() > 3) {
            throw new CommandException("ERR PSYNC FAILOVER can't be sent to a master.");
        }
        long next = call.integer(2);
        Session session = check(call);
        if (!runs.get().resume(session, handshakeOf(session).address(session), call.quoted(1), next - 1)) {
            begin(call, true);
        }
    }

    private Handshake handshakeOf(Session session) {
        return Objects.requireNonNullElseGet(handshakes.get(session), Handshake::new);
    }

    private Session check(Call call) {
        Session session = call.session();
        if (runs.get().parts.services().maps().knowsClusters(session)) {
            // A tool would follow each node, and copy everything from each.
            throw new CommandException(
                    "ERR any node sends the whole cluster: use its port, not its cluster-client-port");
        }
        if (session.isFollower()) {
            // The error is not sent, because replies are off.
            throw new CommandException("ERR this connection follows already");
        }
        return session;
    }

    private void begin(Call call, boolean mayResume) {
        Session session = check(call);
        Handshake handshake = handshakeOf(session);
        Configuration settings = runs.get().parts.services().configuration();
        ExportTarget target = handshake.target(settings.text(Settings.PSYNC_TARGET));
        FollowerRun.Terms terms = new FollowerRun.Terms(
                handshake.address(session), handshake.extent(), mayResume, target, settings.isYes(Settings.PSYNC_JSON));
        runs.get().begin(session, terms);
    }

    private void replconf(Call call) {
        if (call.count() % 2 == 0) {
            throw CommandException.SYNTAX;
        }
        Session session = call.session();
        if (call.count() > 1 && (call.is(1, "ACK") || call.is(1, "GETACK"))) {
            if (call.is(1, "ACK")) {
                runs.get().acknowledged(session, call.integer(2));
            }
            // As in Redis, these have no reply. A transaction needs one for each command.
            if (session.replyMode() == ReplyMode.ON && !call.job().isInTransaction()) {
                session.replyMode(ReplyMode.SKIP_NEXT);
            }
        } else {
            Handshake handshake = handshakes.computeIfAbsent(session, _ -> new Handshake());
            for (int i = 1; i < call.count(); i += 2) {
                handshake.read(call, i);
            }
        }
        call.reply().ok();
    }

    private void offset(Call call) {
        int protocolVersion = call.reply().protocolVersion();
        byte[] reply = call.job().await(() -> {
            FollowerRun run = runs.get().find(call.quoted(1));
            if (run == null) {
                throw new CommandException("ERR this node has no follower with that replication id");
            }
            FollowerLag.Question question = run.ask(false);
            // Nobody waits for the acknowledgement.
            return question.offset()
                    .copy()
                    .completeOnTimeout(UNKNOWN, OFFSET_PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                    .whenComplete((_, _) -> question.arrival().complete(false))
                    .thenApply(offset -> encode(offset, run.leftOutCount(), protocolVersion));
        });
        call.reply().raw(reply, 0, reply.length);
    }

    private static byte[] encode(long offset, long leftOut, int protocolVersion) {
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(protocolVersion);
        if (offset == UNKNOWN) {
            out.nullArray();
        } else {
            out.arrayHeader(2);
            out.integer(offset);
            out.integer(leftOut);
        }
        return out.takeBytes();
    }
}
