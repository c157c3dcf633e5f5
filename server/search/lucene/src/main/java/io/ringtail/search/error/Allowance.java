package io.ringtail.search.error;

/** The time and the memory that one request may use at one node. Confined to the thread that runs the request. */
public interface Allowance {
    /** For work that is bounded by its input. */
    Allowance UNLIMITED = timeOnly(() -> {});

    /** Counts no memory. */
    static Allowance timeOnly(Runnable check) {
        return new Allowance() {
            @Override
            public void checkTime() {
                check.run();
            }

            @Override
            public void take(long bytes) {}
        };
    }

    /**
     * Throws a {@link SearchException} if the time is over. It reads a clock, so a tight loop calls it now and then.
     */
    void checkTime();

    /** Counts heap that the request keeps, or gives it back if the number is negative. Throws if there is no room. */
    void take(long bytes);
}
