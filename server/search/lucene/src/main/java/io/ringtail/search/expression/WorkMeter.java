package io.ringtail.search.expression;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;

/**
 * Bounds what functions build for one row, because that memory is not counted until the row is kept. Confined to the
 * thread that runs the request.
 */
final class WorkMeter {
    static final int BUILT_BYTES_MAX = 16 << 20;

    final Allowance allowance;
    private long builtBytes;

    WorkMeter(Allowance allowance) {
        this.allowance = allowance;
    }

    /** Called before a function allocates. */
    void build(long bytes) {
        builtBytes += bytes;
        if (builtBytes > BUILT_BYTES_MAX) {
            throw new SearchException("Expressions may build at most " + BUILT_BYTES_MAX + " bytes for one row");
        }
        allowance.spend(bytes);
    }
}
