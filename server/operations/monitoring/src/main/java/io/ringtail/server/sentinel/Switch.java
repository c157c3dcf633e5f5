package io.ringtail.server.sentinel;

import java.util.ArrayList;
import java.util.List;

/**
 * A name that stands for another node than before. Immutable.
 *
 * @param isPlanned whether the old node still serves
 */
record Switch(String name, Instance from, Instance to, boolean isPlanned) {
    record Event(String channel, String message) {}

    /** What a Sentinel of Redis publishes for it, in that order. Clients differ in which of them they listen to. */
    List<Event> events(boolean isEncrypted) {
        String old = "master " + name + " " + from.dataAddress(isEncrypted);
        List<Event> events = new ArrayList<>();
        if (!isPlanned) {
            events.add(new Event("+sdown", old));
            events.add(new Event("+odown", old + " #quorum 1/1"));
        }
        events.add(new Event("+elected-leader", old));
        events.add(new Event("+failover-end", old));
        events.add(new Event(
                "+switch-master", name + " " + from.dataAddress(isEncrypted) + " " + to.dataAddress(isEncrypted)));
        events.add(new Event(
                "+slave",
                "slave " + from.dataAddress(isEncrypted).replace(' ', ':') + " " + from.dataAddress(isEncrypted) + " @ "
                        + name + " " + to.dataAddress(isEncrypted)));
        return events;
    }
}
