package io.ringtail.server.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Merges the events of all nodes, so that what several nodes have seen is told once. Nodes tell the age of an event
 * and not its time, so their clocks may differ. Pure.
 */
final class Timeline {
    /** Nodes learn of one change within so long a time. */
    private static final long SAME_EVENT_MILLIS = 10_000;

    private record Seen(String node, NodeReport.Event event) {}

    private record Merged(int index, NodeReport.Event first, SortedSet<String> seenBy) {}

    private Timeline() {}

    /**
     * The newest {@value EventLog#EVENTS_MAX} events, newest first.
     *
     * @param byNode the events of each node, oldest first, by the node's address
     */
    static List<Status.Event> of(Map<String, List<NodeReport.Event>> byNode, long nowUnixMillis) {
        List<Seen> all = new ArrayList<>();
        byNode.forEach((node, events) -> events.forEach(event -> all.add(new Seen(node, event))));
        all.sort(Comparator.comparingLong(seen -> -seen.event.millisAgo()));
        List<Merged> timeline = new ArrayList<>();
        Map<String, Merged> latest = new HashMap<>();
        Map<String, Integer> lastIndexes = new HashMap<>();
        for (Seen seen : all) {
            String subject = seen.event.kind() + " " + seen.event.member();
            Merged same = latest.get(subject);
            // What one node has seen of one member, or of its service, stays apart and in its order.
            String story = seen.node + " " + seen.event.member();
            if (same == null
                    || same.first.millisAgo() - seen.event.millisAgo() > SAME_EVENT_MILLIS
                    || same.index <= lastIndexes.getOrDefault(story, -1)) {
                same = new Merged(timeline.size(), seen.event, new TreeSet<>());
                latest.put(subject, same);
                timeline.add(same);
            }
            same.seenBy.add(seen.node);
            lastIndexes.put(story, same.index);
        }
        return timeline.reversed().stream()
                .limit(EventLog.EVENTS_MAX)
                .map(each -> new Status.Event(
                        nowUnixMillis - each.first.millisAgo(),
                        each.first.millisAgo() / 1000,
                        each.first.kind(),
                        each.first.member(),
                        each.first.text(),
                        List.copyOf(each.seenBy)))
                .toList();
    }
}
