package io.ringtail.server.sentinel;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that can serve, and which of them each name stands for. Immutable.
 *
 * <p>The first name gets the node that has served for the longest time, the second name the next one, and so on. All
 * nodes know these times by gossip, so they agree without a vote, and a node that returns takes no name back. They need
 * not agree at every moment: any node serves any client.
 *
 * @param serving the longest serving first
 * @param sentinels all members that are Sentinels, also those that are down
 * @param downAfterMillis how long a node may be out of reach at present
 */
record Choice(List<String> names, List<Instance> serving, List<Instance> sentinels, long downAfterMillis) {
    static final Choice NONE = new Choice(List.of(), List.of(), List.of(), 0);

    Choice {
        serving = serving.stream()
                .sorted(Comparator.comparingLong((Instance each) -> each.state().servingSinceMillis())
                        .thenComparingLong(each -> each.member().id()))
                .toList();
    }

    /** Null for an unknown name, and while no node serves. */
    @Nullable
    Instance master(String name) {
        int index = names.indexOf(name);
        return index < 0 || serving.isEmpty() ? null : serving.get(index % serving.size());
    }

    boolean serves(long memberId) {
        return serving.stream().anyMatch(each -> each.member().id() == memberId);
    }
}
