package io.ringtail.lua.vm;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the steps and the memory of one {@link Machine}. Work is charged before it is done.
 *
 * <p>Java's collector frees the memory and tells nobody. So allocations are added up, and when the sum passes the
 * limit, a {@link Census} finds out how much is still reachable. The next census waits for at least an eighth of the
 * limit, so a script may exceed the limit by that much.
 */
public final class Budget {
    /** A reference, and the boxed number that it may refer to. */
    static final int SLOT_BYTES = 20;

    /** A string without its characters. */
    static final int STRING_BYTES = 40;

    static final int MAX_STRING_BYTES = 512 << 20;

    private static final int REPORT_STEPS = 4096;
    private static final int BYTES_PER_STEP = 16;
    private static final int KEPT_HOLDS = 64;

    private final long limitBytes;
    private final LongConsumer progress;
    private final Consumer<Census> roots;

    private long stepsUntilReport = REPORT_STEPS;
    private long reportedSteps;
    private long bytesUntilCensus;
    private boolean wasShort;
    private int censuses;
    private int ids;
    private @Nullable Object[] held = new Object[KEPT_HOLDS];
    private int heldCount;

    Budget(long limitBytes, LongConsumer progress, Consumer<Census> roots) {
        this.limitBytes = limitBytes;
        this.progress = progress;
        this.roots = roots;
        bytesUntilCensus = limitBytes;
    }

    public void beginRun() {
        stepsUntilReport = REPORT_STEPS;
        reportedSteps = 0;
        wasShort = false;
    }

    /** Charges steps. The host may abort the run here. */
    public void step(long steps) {
        stepsUntilReport -= steps;
        if (stepsUntilReport <= 0) {
            reportedSteps += REPORT_STEPS - stepsUntilReport;
            stepsUntilReport = REPORT_STEPS;
            progress.accept(reportedSteps);
        }
    }

    /** Charges steps where the run must not be aborted. The next {@link #step} reports them. */
    void owe(long steps) {
        stepsUntilReport -= steps;
    }

    /** Charges for copying or comparing bytes. */
    public void scan(long size) {
        step(1 + size / BYTES_PER_STEP);
    }

    public void allocate(long size) {
        if (size > limitBytes) {
            throw exhausted();
        }
        scan(size);
        bytesUntilCensus -= size;
        if (bytesUntilCensus < 0) {
            recount(size);
        }
    }

    /** Counts memory that is allocated already. The next {@link #allocate} checks the limit. */
    void oweBytes(long size) {
        owe(size / BYTES_PER_STEP);
        bytesUntilCensus -= size;
    }

    public void allocateString(long size) {
        if (size > MAX_STRING_BYTES && size <= limitBytes) {
            throw LuaError.outOfMemory("a string has at most " + MAX_STRING_BYTES + " bytes");
        }
        allocate(STRING_BYTES + size);
    }

    /** The part {@code [from, to)} of a string, charged for. */
    public String substring(String text, int from, int to) {
        allocateString(to - from);
        return text.substring(from, to);
    }

    /** Counts a value that only Java code refers to as reachable, until the current builtin or the run ends. */
    public <T> T hold(T value) {
        if (heldCount == held.length) {
            held = Arrays.copyOf(held, heldCount * 2);
        }
        held[heldCount++] = value;
        return value;
    }

    int heldCount() {
        return heldCount;
    }

    void releaseTo(int count) {
        while (heldCount > count) {
            held[--heldCount] = null;
        }
        if (count == 0 && held.length > KEPT_HOLDS) {
            held = new Object[KEPT_HOLDS];
        }
    }

    /** Whether the last census of this run found too much, or was aborted. */
    public boolean wasShort() {
        return wasShort;
    }

    public long reachableBytes() {
        Census census = new Census(this, ++censuses);
        census.addAll(held);
        roots.accept(census);
        return census.finish();
    }

    int nextId() {
        return ++ids;
    }

    private void recount(long wantedBytes) {
        wasShort = true;
        long freeBytes = limitBytes - reachableBytes() - wantedBytes;
        if (freeBytes < 0) {
            throw exhausted();
        }
        wasShort = false;
        bytesUntilCensus = Math.max(freeBytes, limitBytes / 8);
    }

    private LuaError exhausted() {
        return LuaError.outOfMemory("a script may use " + limitBytes + " bytes");
    }
}
