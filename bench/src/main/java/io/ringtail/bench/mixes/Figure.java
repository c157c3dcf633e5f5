package io.ringtail.bench.mixes;

/** What is measured of one system under one mix at one depth of pipeline. Costs are sums over all its processes. */
enum Figure {
    RATE("ops/s"),
    P50("p50 µs"),
    P99("p99 µs"),
    CPU("CPU µs/op"),
    COMPILING("compiling"),
    LOGGED("logged B/op"),
    ALLOCATED("allocated B/op"),
    RESIDENT("resident MB"),
    ABOVE_IDLE("MB above idle"),
    DRIVER_BUSY("driver busy"),
    SAVED("saved MB");

    private final String title;

    Figure(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Whether only a JVM has this figure. */
    boolean isOfJvm() {
        return this == COMPILING || this == ALLOCATED;
    }
}
