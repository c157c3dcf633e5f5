package io.ringtail.server.command;

import io.ringtail.engine.record.Key;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the settings and the memory of the server allow a command. Confined to the thread of its {@link Call}. */
public final class CommandLimits {
    private int databaseCount = 16;
    private int maxValueSize = 512 * 1024 * 1024;
    private int keptValueSize = Integer.MAX_VALUE;

    private Function<Key, @Nullable String> quotaRefusal = _ -> null;

    CommandLimits() {}

    /** @param refusal gives the error if a key's keyspace is over its quota */
    public void quotas(Function<Key, @Nullable String> refusal) {
        quotaRefusal = refusal;
    }

    /**
     * For a command that finds out only while it runs that it adds data to a key.
     *
     * @throws CommandFailure if the keyspace is over its quota
     */
    public void checkQuota(Key key) {
        if (quotaRefusal.apply(key) instanceof String refusal) {
            throw new CommandFailure(refusal);
        }
    }

    /** Sets what configuration decides: how many databases there are, and the longest value that a command may make. */
    public void configure(int databaseCount, int maxValueSize) {
        this.databaseCount = databaseCount;
        this.maxValueSize = maxValueSize;
    }

    /** Sets the bytes of the longest value that there is memory for. */
    public void keeps(int valueSize) {
        keptValueSize = valueSize;
    }

    /** Bytes that a command may allocate to find its answer. */
    public int scratchSizeMax() {
        return Math.min(maxValueSize, keptValueSize);
    }

    /**
     * For commands that make a value larger than any of their arguments.
     *
     * @throws CommandException when it would be too long
     */
    public void checkValueSize(long size) {
        if (size > maxValueSize) {
            throw new CommandException("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        }
        if (size > keptValueSize) {
            throw new CommandFailure("ERR a value of " + size
                    + " bytes cannot be kept: this server has memory for values of up to "
                    + keptValueSize + " bytes (see memory-limit)");
        }
    }

    /** Bytes of the longest value a command may make (Redis' {@code proto-max-bulk-len}). */
    public int maxValueSize() {
        return maxValueSize;
    }

    int databaseCount() {
        return databaseCount;
    }
}
