package io.ringtail.server.psync;

import io.ringtail.server.changes.KeyState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends one follower the changes that a reader finds, until the follower is gone. Confined to its thread. */
final class ChangeSender {

    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** For large keys, after each round of the reader. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    private final FollowerRun.Parts parts;
    private final ReplicationStream stream;
    private final RestoreWriter commands;
    private final StateExport export;
    private final LeftOut leftOut;
    private final OwnAnswers answers;
    private final FollowerLag lag;
    private final LargeKeys large;

    /** Behind the last command that the follower has to acknowledge. */
    private long changesOffset;

    /** The reader has passed on all writes before this time. */
    private long readNanos;

    private long pingedNanos;

    /** @param coveredNanos the snapshot has all writes before this time */
    ChangeSender(
            FollowerRun.Parts parts,
            ReplicationStream stream,
            FollowerRun.Tools tools,
            FollowerLag lag,
            long coveredNanos) {
        this.parts = parts;
        this.stream = stream;
        this.lag = lag;
        readNanos = coveredNanos;
        pingedNanos = parts.nanoTime();
        commands = new RestoreWriter(stream);
        export = new StateExport(tools, tools.answers(), commands);
        leftOut = tools.leftOut();
        answers = tools.answers();
        large = new LargeKeys(tools, commands, parts.node().options().flaws());
    }

    void send(List<KeyState> states) throws IOException {
        if (states.stream().anyMatch(state -> state.expiredMillis() == 0)) {
            lag.written(parts.nanoTime());
        }
        for (KeyState state : states) {
            if (!large.take(state, readNanos)) {
                write(state);
            }
        }
    }

    void clear(List<Integer> databases) throws IOException {
        for (int database : databases) {
            commands.select(database);
            commands.command("FLUSHDB", "ASYNC");
            leftOut.cleared(database);
            large.clear(database);
        }
        changesOffset = stream.offset();
    }

    void sendLibraries() throws IOException {
        commands.command("FUNCTION", "RESTORE", answers.libraries(), "FLUSH");
        changesOffset = stream.offset();
    }

    /**
     * Returns whether large keys wait for their next step.
     *
     * @param coveredNanos the reader has passed on all writes before this time
     */
    boolean endBatch(long coveredNanos) throws IOException {
        keepAlive();
        long offset = stream.offset();
        boolean isUrgent = lag.isUrgent();
        boolean hasWork = large.work(coveredNanos == readNanos ? 0 : SLICE_NANOS, isUrgent);
        readNanos = coveredNanos;
        leftOut.json.maybeSend(commands, stream);
        if (isUrgent) {
            // Only a follower that still runs can acknowledge this.
            commands.command("PING");
        }
        changesOffset = stream.offset() == offset ? changesOffset : stream.offset();
        if (lag.sent(changesOffset, large.coveredNanos(readNanos))) {
            commands.command("REPLCONF", "GETACK", "*");
        }
        stream.flush();
        return hasWork;
    }

    void sendWholeKeys(OtherKeys others) throws IOException {
        if (large.hasWholeKeys()) {
            large.sendWholeKeys(() -> {
                changesOffset = stream.offset();
                others.send();
            });
            changesOffset = stream.offset();
        }
    }

    /** Between two commands: sends what has been written, and waits for a follower that is away. */
    void keepAlive() throws IOException {
        if (parts.nanoTime() - pingedNanos >= PING_NANOS) {
            pingedNanos = parts.nanoTime();
            commands.command("PING");
        }
        stream.flush();
    }

    private void write(KeyState state) throws IOException {
        commands.select(state.key().database());
        if (!export.write(state)) {
            // A replica of Redis deletes no key by itself, not even one that has expired.
            commands.command("UNLINK", state.key().userKey());
        }
        changesOffset = stream.offset();
    }
}
