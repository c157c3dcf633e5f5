package io.ringtail.simulation.check;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Proves that hints do what they are for: once all are delivered, and without any read, every acknowledged change is on
 * every replica of its key, or something newer.
 *
 * <p>Only for runs in which no coordinator can have died, or found its disk full, between the acknowledgement and the
 * hint. Keys that end are left out: what has ended may be gone.
 */
public final class HintsReachAllReplicas {
    private HintsReachAllReplicas() {}

    public static List<Violation> check(History history, FinalState state) {
        return history.violationsAmong(
                key -> key.hasEndings() ? List.of() : state.replicas().getOrDefault(key.key(), List.of()),
                (key, node) -> of(key, node, state.held(node, key.key())));
    }

    private static @Nullable Violation of(KeyHistory key, int node, @Nullable Held held) {
        Version version = held == null ? Version.NONE : held.version();
        for (Operation change : key.acknowledged()) {
            if (change.isNewerThan(version)) {
                String what = "n" + node + " has never been told; it holds " + held;
                return new Violation(HintsReachAllReplicas.class, key.key(), what, change);
            }
        }
        return null;
    }
}
