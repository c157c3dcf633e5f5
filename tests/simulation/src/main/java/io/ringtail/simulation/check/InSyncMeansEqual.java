package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Two replicas that are in sync at one stamp hold the same records of that slot, at any moment. Stateless. */
public final class InSyncMeansEqual {

    /**
     * One node at one moment.
     *
     * @param slots of each record that it holds and that has a stamp: a name for the slot and its keyspaces
     * @param stamps of such a slot; null if it is out of sync there
     * @param contents without what may be forgotten
     */
    public record Replica(
            int index,
            Map<String, Integer> slots,
            Function<Integer, @Nullable Object> stamps,
            Map<String, Held> contents) {}

    private InSyncMeansEqual() {}

    public static List<Violation> check(List<Replica> replicas) {
        List<Violation> violations = new ArrayList<>();
        replicas.forEach(one -> replicas.forEach(other -> compare(one, other, violations)));
        return violations;
    }

    private static void compare(Replica one, Replica other, List<Violation> violations) {
        Map<String, Held> its = one.contents;
        Map<String, Held> others = other.contents;
        one.slots.forEach((name, slot) -> {
            Object stamp = one.stamps.apply(slot);
            if (stamp != null
                    && stamp.equals(other.stamps.apply(slot))
                    && !Objects.equals(its.get(name), others.get(name))) {
                String what = "at " + stamp + " node " + one.index + " holds " + its.get(name) + ", and node "
                        + other.index + " holds " + others.get(name);
                violations.add(new Violation("InSyncMeansEqual", name, what, List.of()));
            }
        });
    }
}
