package io.ringtail.search.expression;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;

/**
 * Bounds the work of one request at one node. It checks the time after each fixed amount of work, so that neither many
 * small rows nor a few huge values overrun the timeout. It also bounds what functions build for one row, because that
 * memory is not counted until the row is kept. Confined to the thread that runs the request.
 */
public final class WorkMeter {
    static final int BUILT_BYTES_MAX = 16 << 20;

    /** A unit is the work for one byte of a value. */
    private static final int UNITS_PER_CHECK = 1 << 16;

    private final Allowance allowance;
    private long unitsSinceCheck;
    private long builtBytes;

    public WorkMeter(Allowance allowance) {
        this.allowance = allowance;
    }

    /** Throws if the time is over. */
    public void spend(long units) {
        unitsSinceCheck += units;
        if (unitsSinceCheck >= UNITS_PER_CHECK) {
            unitsSinceCheck = 0;
            allowance.checkTime();
        }
    }

    public void beginRow() {
        builtBytes = 0;
    }

    /** Called before a function allocates. */
    void build(long bytes) {
        builtBytes += bytes;
        if (builtBytes > BUILT_BYTES_MAX) {
            throw new SearchException("Expressions may build at most " + BUILT_BYTES_MAX + " bytes for one row");
        }
        spend(bytes);
    }
}
