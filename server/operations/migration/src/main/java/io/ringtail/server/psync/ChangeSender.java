package io.ringtail.server.psync;

import io.ringtail.server.changes.KeyState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends one follower the changes that a reader finds, until the follower is gone. Confined to its thread. */
final class ChangeSender {

    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ReplicationStream stream;
    private final RestoreWriter commands;
    private final StateExport export;
    private final LeftOut leftOut;
    private final OwnAnswers answers;
    private final FollowerLag lag;
    private final RestingKeys resting = new RestingKeys();

    /** Behind the last command that is no {@code PING}. */
    private long changesOffset;

    private long coveredNanos;
    private long pingedNanos = System.nanoTime();

    /** @param coveredNanos the snapshot has all writes before this time */
    ChangeSender(ReplicationStream stream, FollowerRun.Tools tools, FollowerLag lag, long coveredNanos) {
        this.stream = stream;
        this.lag = lag;
        this.coveredNanos = coveredNanos;
        commands = new RestoreWriter(stream);
        export = tools.exportTo(commands);
        leftOut = tools.leftOut();
        answers = tools.answers();
    }

    void send(List<KeyState> states) throws IOException {
        for (KeyState state : states) {
            if (!StateExport.isLarge(state)) {
                resting.forget(state);
                write(state);
            } else if (!resting.defers(state, coveredNanos)) {
                writeLarge(state);
            }
        }
    }

    void clear(List<Integer> databases) throws IOException {
        for (int database : databases) {
            commands.select(database);
            commands.command("FLUSHDB", "ASYNC");
            leftOut.cleared(database);
        }
        changesOffset = stream.offset();
    }

    void sendLibraries() throws IOException {
        commands.command("FUNCTION", "RESTORE", answers.libraries(), "FLUSH");
        changesOffset = stream.offset();
    }

    /** @param readNanos the reader has passed on all writes before this time */
    void endBatch(long readNanos) throws IOException {
        for (KeyState state : resting.wake(System.nanoTime())) {
            writeLarge(state);
        }
        coveredNanos = resting.coveredNanos(readNanos);
        keepAlive();
        lag.sent(changesOffset, coveredNanos);
    }

    /** Between two commands: sends what has been written, and waits for a follower that is away. */
    void keepAlive() throws IOException {
        if (System.nanoTime() - pingedNanos >= PING_NANOS) {
            pingedNanos = System.nanoTime();
            commands.command("PING");
        }
        stream.flush();
    }

    private void writeLarge(KeyState state) throws IOException {
        long startNanos = System.nanoTime();
        long awayNanos = stream.awayNanos();
        write(state);
        // The time that the follower was away is no cost of this key.
        resting.sent(state, startNanos + stream.awayNanos() - awayNanos, System.nanoTime());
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
