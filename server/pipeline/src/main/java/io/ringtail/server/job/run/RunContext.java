package io.ringtail.server.job.run;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.Message;
import io.ringtail.server.command.TypeSettings;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one thread runs handlers with: the thread's {@link Call} and statistics. Commands, transactions and scripts all
 * use it to count a command and to word a failure.
 *
 * <p>One for each event loop, worker and script thread; confined to it.
 */
public final class RunContext {
    private static final long UNREADABLE_LOG_INTERVAL_NANOS = 1_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(RunContext.class);

    private final Services services;
    private final Call call;
    private final Statistics statistics;
    private long lastUnreadableNanos = System.nanoTime() - UNREADABLE_LOG_INTERVAL_NANOS - 1;
    private long elsewhereNanos;

    /** @param execution this thread's, which the caller closes */
    public RunContext(Services services, Execution execution) {
        this.services = services;
        call = new Call(execution);
        statistics = new Statistics(services, call);
        call.limits().quotas(services.quotas()::refusal);
        call.limits().keeps(services.data().memory().valueBytesMax());
        services.configuration()
                .whenChanged(
                        Settings.PROTO_MAX_BULK_LEN,
                        settings -> call.limits()
                                .configure(
                                        settings.integer(Settings.DATABASES),
                                        settings.integer(Settings.PROTO_MAX_BULK_LEN)));
        for (Setting each : List.of(
                Settings.HLL_SPARSE_MAX_BYTES,
                Settings.STREAM_NODE_MAX_ENTRIES,
                Settings.DUMP_BACK_LENGTH,
                Settings.STREAM_IDMP_DURATION,
                Settings.STREAM_IDMP_MAXSIZE)) {
            services.configuration()
                    .whenChanged(
                            each,
                            settings -> call.typeSettings(new TypeSettings(
                                    settings.number(Settings.HLL_SPARSE_MAX_BYTES),
                                    settings.number(Settings.STREAM_NODE_MAX_ENTRIES),
                                    settings.text(Settings.DUMP_BACK_LENGTH).equals("narrow"),
                                    settings.number(Settings.STREAM_IDMP_DURATION),
                                    settings.number(Settings.STREAM_IDMP_MAXSIZE),
                                    majorVersion(settings) >= 8)));
        }
    }

    public Services services() {
        return services;
    }

    public Call call() {
        return call;
    }

    public Statistics statistics() {
        return statistics;
    }

    /** Takes back the changes since a savepoint, and the messages behind the first {@code published}. */
    public void rollBack(Savepoint savepoint, int published) {
        call.execution().overlay.rollBack(savepoint);
        List<Message> ignored = call.messages().takeFrom(published);
    }

    /** The error reply for what a handler has thrown. Logs what is not the client's own fault. */
    public String errorOf(Command command, Throwable thrown) {
        String client = call.caller().peer();
        return switch (WriteRefusedException.ifDiskIsFull(thrown)) {
            case CommandException _, ScriptAbort _ -> String.valueOf(thrown.getMessage());
            case QuorumException e -> String.valueOf(e.getMessage());
            case WriteRefusedException e -> e.reply();
            case UncheckedIOException e -> {
                String reason = (e.getCause() == null ? e : e.getCause()).getMessage();
                // Damage is told once a second, however often it is met.
                if (System.nanoTime() - lastUnreadableNanos > UNREADABLE_LOG_INTERVAL_NANOS) {
                    lastUnreadableNanos = System.nanoTime();
                    LOG.error("command {} cannot read its data: {}", command.fullName(), reason);
                }
                yield "ERR the data cannot be read: " + reason;
            }
            case OutOfMemoryError _ -> {
                LOG.error("command {} of client {} needs more memory than there is", command.fullName(), client);
                yield "OOM there is no memory for this command now";
            }
            default -> {
                LOG.error("command {} failed for client {}", command.fullName(), client, thrown);
                yield "ERR internal error";
            }
        };
    }

    /** Counts the job's command, or one of its transaction. */
    public void count(
            Job job,
            Origin countedAs,
            Command command,
            Request request,
            long nanosHere,
            int replyBytes,
            @Nullable String error) {
        long nanos = command.has(CommandFlag.SCRIPT) ? nanosHere + takeElsewhereNanos() : nanosHere;
        statistics.count(countedAs, job.caller(), command, request, nanos, error != null);
        statistics.measure(countedAs, job.caller(), command, request, nanos, replyBytes);
        if (error != null && job.session() != null) {
            statistics.error(command, error);
        }
    }

    /** The script that has just ended ran so long on another thread. The time is counted with its command. */
    public void tookElsewhere(long nanos) {
        elsewhereNanos = nanos;
    }

    private long takeElsewhereNanos() {
        long nanos = elsewhereNanos;
        elsewhereNanos = 0;
        return nanos;
    }

    private static int majorVersion(Configuration settings) {
        return Integer.parseInt(settings.text(Settings.REDIS_VERSION).split("\\.", 2)[0]);
    }
}
