package io.ringtail.search.error;

/** The time and the memory that one request may use at one node. Confined to the thread that runs the request. */
public abstract class Allowance {
    /** For work that is bounded by its input. Threads may share it, because its count of work decides nothing. */
    public static final Allowance UNLIMITED = timeOnly(() -> {});

    private static final int UNITS_PER_CHECK = 1 << 16;

    private long unitsSinceCheck;

    /** Counts no memory. */
    public static Allowance timeOnly(Runnable check) {
        return new Allowance() {
            @Override
            public void checkTime() {
                check.run();
            }

            @Override
            public void take(long bytes) {}
        };
    }

    /** Throws a {@link SearchException} if the time is over. It reads a clock, so a tight loop calls {@link #spend}. */
    public abstract void checkTime();

    /**
     * Checks the time after each fixed amount of work, so that neither many small rows nor a few huge values overrun
     * the timeout. A unit is the work for one byte of a value.
     */
    public final void spend(long units) {
        unitsSinceCheck += units;
        if (unitsSinceCheck >= UNITS_PER_CHECK) {
            unitsSinceCheck = 0;
            checkTime();
        }
    }

    /** Counts heap that the request keeps, or gives it back if the number is negative. Throws if there is no room. */
    public abstract void take(long bytes);
}
