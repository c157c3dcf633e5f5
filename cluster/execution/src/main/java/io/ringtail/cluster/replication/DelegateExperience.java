package io.ringtail.cluster.replication;

import java.util.HashMap;
import java.util.Map;

/** What the rounds of one loop learn of their delegates. Confined to the loop. */
final class DelegateExperience {
    /** By data center, a recent long round trip. */
    private final Map<Integer, Long> usualMillis = new HashMap<>();

    private int failures;

    long usualMillis(int datacenter, long ifUnknown) {
        return usualMillis.getOrDefault(datacenter, ifUnknown);
    }

    void answered(int datacenter, long millis) {
        usualMillis.merge(datacenter, millis, (usual, last) -> Math.max(last, usual * 7 / 8));
    }

    /** Delegates change only when one has failed, so that proposals keep their order. */
    int failures() {
        return failures;
    }

    /** All rounds that have chosen their delegate by the same count add one failure together. */
    void failed(int failuresBefore) {
        failures = Math.max(failures, failuresBefore + 1);
    }
}
