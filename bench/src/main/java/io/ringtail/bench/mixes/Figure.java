package io.ringtail.bench.mixes;

/** What is measured of one system under one mix at one depth of pipeline. Costs are sums over all its processes. */
enum Figure {
    RATE("ops/s"),
    P50("p50 µs"),
    P99("p99 µs"),
    CPU("CPU µs/op"),
    CPU_WITHOUT_COMPILERS("without compilers"),
    BUSIEST_CPU("of the busiest process"),
    COMPILING("compiling"),
    PEER_WRITES("socket writes/op between nodes"),
    PEER_BYTES("B/op between nodes"),
    LOGGED("logged B/op"),
    ALLOCATED("allocated B/op"),
    RESIDENT("resident MB"),
    ABOVE_IDLE("MB above idle"),
    DRIVER_BUSY("driver busy"),
    LOADED("ops/s of the fill"),
    SAVED("saved MB"),
    FAILOVER("ms until served after the kill"),
    RATE_AFTER_KILL("ops/s from 10 s after it");

    private final String title;

    Figure(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Whether only some runs measure it. */
    boolean isOptional() {
        return this == LOADED || this == SAVED || this == FAILOVER || this == RATE_AFTER_KILL;
    }

    /** Whether no peer has this figure. */
    boolean isOfRingtail() {
        return this == CPU_WITHOUT_COMPILERS
                || this == COMPILING
                || this == PEER_WRITES
                || this == ALLOCATED
                || this == FAILOVER
                || this == RATE_AFTER_KILL;
    }
}
