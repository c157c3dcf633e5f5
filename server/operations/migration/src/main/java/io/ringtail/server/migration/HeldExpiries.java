package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps keys and fields from expiring while commands for them may still be on their way. An import replays the past:
 * a session may be over by the clock, and the next command prolongs it. So an end that is near is replaced by one far
 * away, the marker, and is set later on what still has the marker. Confined to one thread.
 */
final class HeldExpiries {
    private static final long NEAR_WHILE_BEHIND_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long NEAR_MILLIS = 10_000;
    private static final int BATCH = 1000;

    /** Null stands for the key itself. */
    private record End(KeyName name, @Nullable String field, long millis) {
        List<byte[]> command(String verb, Object... more) {
            List<byte[]> words = request((field == null ? "" : "H") + verb, name.bytes());
            words.addAll(request(more));
            words.addAll(field == null ? List.of() : request("FIELDS", 1, field.getBytes(ISO_8859_1)));
            return words;
        }
    }

    private final Destination destination;
    private final long markerMillis = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1000);
    private final SequencedMap<KeyName, Map<@Nullable String, Long>> held = new LinkedHashMap<>();
    private long nearMillis = NEAR_WHILE_BEHIND_MILLIS;

    HeldExpiries(Destination destination) {
        this.destination = destination;
    }

    /** Says whether the import has caught up with its source. */
    void isCurrent(boolean isCurrent) {
        nearMillis = isCurrent ? NEAR_MILLIS : NEAR_WHILE_BEHIND_MILLIS;
    }

    /** Returns the end to write in place of {@code endMillis}. */
    long hold(long database, byte[] key, byte @Nullable [] field, long endMillis) {
        KeyName name = new KeyName(database, key);
        String part = field == null ? null : new String(field, ISO_8859_1);
        if (endMillis <= System.currentTimeMillis() + nearMillis) {
            held.computeIfAbsent(name, _ -> new HashMap<>(2)).put(part, Math.max(1, endMillis));
            return markerMillis;
        }
        return endMillis;
    }

    /** The true end of a field, or what {@code HPEXPIRETIME} answers if there is none. Waits for the server. */
    long endOf(long database, byte[] key, byte[] field) throws IOException {
        End end = new End(new KeyName(database, key), new String(field, ISO_8859_1), 0);
        long stored = storedMillis(destination.ask(database, List.of(end.command("PEXPIRETIME"))).getFirst());
        Map<@Nullable String, Long> ends = held.get(end.name);
        return stored == markerMillis && ends != null ? ends.getOrDefault(end.field, stored) : stored;
    }

    void deleted(long database, byte[] key) {
        held.remove(new KeyName(database, key));
    }

    void copied(long database, byte[] key, long toDatabase, byte[] toKey) {
        Map<@Nullable String, Long> ends = held.get(new KeyName(database, key));
        if (ends != null) {
            held.put(new KeyName(toDatabase, toKey), new HashMap<>(ends));
        }
    }

    void swapped(long first, long second) {
        Map<KeyName, Map<@Nullable String, Long>> before = new HashMap<>(held);
        held.clear();
        before.forEach((name, ends) -> {
            boolean isSwapped = name.database() == first || name.database() == second;
            held.put(isSwapped ? new KeyName(first + second - name.database(), name.key()) : name, ends);
        });
    }

    /** Sets some of the ends that are not near. Only while the import is current. Returns whether there were any. */
    boolean releaseSome() throws IOException {
        long now = System.currentTimeMillis();
        return release(end -> Math.abs(end - now) > NEAR_MILLIS);
    }

    void releaseAll() throws IOException {
        while (!held.isEmpty()) {
            boolean ignored = release(_ -> true);
        }
    }

    private boolean release(LongPredicate isDue) throws IOException {
        Map<Long, List<End>> due = new HashMap<>();
        for (int left = Math.min(BATCH, held.size()); left > 0; left--) {
            KeyName name = held.firstEntry().getKey();
            Map<@Nullable String, Long> ends = Objects.requireNonNull(held.remove(name));
            ends.forEach((field, millis) -> {
                if (isDue.test(millis)) {
                    due.computeIfAbsent(name.database(), _ -> new ArrayList<>()).add(new End(name, field, millis));
                }
            });
            ends.values().removeIf(isDue::test);
            if (!ends.isEmpty()) {
                held.put(name, ends);
            }
        }
        for (List<End> ends : due.values()) {
            for (int from = 0; from < ends.size(); from += BATCH) {
                set(ends.subList(from, Math.min(ends.size(), from + BATCH)));
            }
        }
        return !due.isEmpty();
    }

    private void set(List<End> ends) throws IOException {
        long database = ends.getFirst().name.database();
        List<Reply> stored = destination.ask(database, ends.stream().map(end -> end.command("PEXPIRETIME")).toList());
        for (int i = 0; i < ends.size(); i++) {
            if (storedMillis(stored.get(i)) == markerMillis) {
                destination.send(database, ends.get(i).command("PEXPIREAT", ends.get(i).millis));
            }
        }
    }

    /** -2 also for a key that has another type by now, or was left out. */
    private static long storedMillis(Reply reply) throws IOException {
        if (reply instanceof Reply.Failure failure && Set.of("WRONGTYPE", "ERR").contains(failure.prefix())) {
            return -2;
        }
        return Replies.number(reply instanceof Reply.Array ? Replies.element(reply, 0) : reply);
    }
}
