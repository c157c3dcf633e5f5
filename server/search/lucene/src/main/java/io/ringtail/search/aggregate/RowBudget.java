package io.ringtail.search.aggregate;

import io.ringtail.search.error.Allowance;

/**
 * The memory that one collector keeps. All of it goes back to the request in one call, when the next step has consumed
 * the rows. Confined to the thread that runs the request.
 */
final class RowBudget {
    final Allowance allowance;
    private long keptBytes;

    RowBudget(Allowance allowance) {
        this.allowance = allowance;
    }

    /** A negative number gives memory back. Throws if there is no room. */
    void keep(long bytes) {
        allowance.take(bytes);
        keptBytes += bytes;
    }

    /** Throws if the time is over. */
    void spend(long units) {
        allowance.spend(units);
    }

    void release() {
        keep(-keptBytes);
    }
}
