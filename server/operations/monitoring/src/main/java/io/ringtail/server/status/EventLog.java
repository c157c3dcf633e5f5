package io.ringtail.server.status;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The last {@value #EVENTS_MAX} changes that one node has seen: of the members, and of its own service. The log is in
 * memory only. After a restart the other nodes still have what they saw. Guarded by itself.
 */
final class EventLog {
    static final int EVENTS_MAX = 100;

    /**
     * A member at one moment.
     *
     * @param incarnation that of its gossip, which grows at each start; 0 if the member has not been heard of
     */
    record Sighting(String address, boolean isDown, long incarnation) {}

    private record Entry(long millis, String kind, String member, String text) {}

    private final LongSupplier clockMillis;
    private final long startMillis;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private Map<String, Sighting> members = Map.of();
    private Status.State service = Status.State.AVAILABLE;
    private long outageStartMillis;

    /** @param clockMillis only goes forward */
    EventLog(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
        startMillis = clockMillis.getAsLong();
    }

    /** A node knows its address only as a member. The start is dated back to when the others could hear of it. */
    synchronized void startedItself(String id, String address) {
        entries.addFirst(new Entry(startMillis, "started", id, "Node " + address + " has started"));
    }

    /** @param now by id; empty while this node is no member. The members that a node finds at first are no news. */
    synchronized void sawMembers(Map<String, Sighting> now) {
        if (!members.isEmpty() && !now.isEmpty()) {
            now.forEach(this::compare);
            members.forEach((id, before) -> {
                if (!now.containsKey(id)) {
                    boolean hasSuccessor = now.values().stream().anyMatch(each -> each.address.equals(before.address));
                    add("left", id, "Node " + before.address + (hasSuccessor ? " has been replaced" : " has left"));
                }
            });
        }
        members = now;
    }

    private void compare(String id, Sighting now) {
        Sighting before = members.get(id);
        String name = "Node " + now.address;
        if (before == null) {
            add("joined", id, name + " has joined");
            return;
        }
        if (before.incarnation != 0 && now.incarnation > before.incarnation) {
            add("started", id, name + " has started");
        }
        if (now.isDown != before.isDown) {
            add(now.isDown ? "down" : "up", id, name + (now.isDown ? " is down" : " is up again"));
        }
    }

    /** Only a change of the state is an event. The shares change many times within one outage. */
    synchronized void sawService(Shares shares) {
        Status.State now = shares.state();
        if (now == service) {
            return;
        }
        long millis = clockMillis.getAsLong();
        if (service == Status.State.AVAILABLE) {
            outageStartMillis = millis;
        }
        service = now;
        String length = Shown.seconds(Math.max(1, Math.round((millis - outageStartMillis) / 1000.0)));
        switch (now) {
            case AVAILABLE -> add("service-back", "", "The service is back after " + length);
            case PARTIAL -> add("service-partial", "", "The service is down in part: " + shares.text());
            case DOWN -> add("service-down", "", "The service is down: " + shares.text());
        }
    }

    private void add(String kind, String member, String text) {
        entries.add(new Entry(clockMillis.getAsLong(), kind, member, text));
        while (entries.size() > EVENTS_MAX) {
            entries.remove();
        }
    }

    /** Oldest first. */
    synchronized List<NodeReport.Event> events() {
        long now = clockMillis.getAsLong();
        return entries.stream()
                .map(entry -> new NodeReport.Event(now - entry.millis, entry.kind, entry.member, entry.text))
                .toList();
    }
}
