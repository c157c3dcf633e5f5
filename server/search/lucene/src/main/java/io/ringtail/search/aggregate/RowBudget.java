package io.ringtail.search.aggregate;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.WorkMeter;

/**
 * The memory that one collector keeps, and the meter of its work. All of the memory goes back to the request in one
 * call, when the next step has consumed the rows. Confined to the thread that runs the request.
 */
final class RowBudget {
    final Allowance allowance;
    final WorkMeter meter;
    private long keptBytes;

    RowBudget(Allowance allowance) {
        this.allowance = allowance;
        meter = new WorkMeter(allowance);
    }

    /** A negative number gives memory back. Throws if there is no room. */
    void keep(long bytes) {
        allowance.take(bytes);
        keptBytes += bytes;
    }

    /** Throws if the time is over. */
    void spend(long units) {
        meter.spend(units);
    }

    void release() {
        keep(-keptBytes);
    }
}
