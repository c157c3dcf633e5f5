package io.ringtail.lua;

import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The server, as one run of a script sees it. Called on the thread that runs the script.
 *
 * <p>Every method may throw a {@link RuntimeException} to abort the run. No method may use the calling interpreter.
 */
public interface Host {
    /**
     * Runs a command for {@code redis.call} or {@code redis.pcall}.
     *
     * @param command has its own memory, and may be kept
     * @param protocolVersion 2 or 3, as {@code redis.setresp} has chosen
     * @return one whole reply, which may be an error, at the position of a buffer that has an array. The bytes are read
     *     before the next call, and the position does not change.
     */
    ByteBuffer call(Request command, int protocolVersion);

    /**
     * Called every 4,096 steps, and <em>before</em> any single operation that takes more. A step is one instruction or
     * the work on 16 bytes; 100,000 steps take about a millisecond. A command counts as 64 steps.
     *
     * @param steps of this run, including the operation that is about to begin. An event loop should look at this
     *     number and not only at its clock: then it never begins to copy a string of 50 MB.
     */
    default void progress(long steps) {}

    /** For {@code redis.log}; the levels are 0 (debug), 1 (verbose), 2 (notice) and 3 (warning). */
    default void log(int level, String message) {}

    /** For {@code redis.acl_check_cmd}. */
    default Permission permission(Request command) {
        return Permission.ALLOWED;
    }

    /**
     * The seed of {@code math.random}; asked at most once in a run. If all attempts at one command get the same seed,
     * a script that chooses keys at random chooses the same keys again.
     */
    default long randomSeed() {
        return ThreadLocalRandom.current().nextLong();
    }

    /** Whether the client may run a command. */
    enum Permission {
        ALLOWED,
        DENIED,
        UNKNOWN_COMMAND
    }
}
