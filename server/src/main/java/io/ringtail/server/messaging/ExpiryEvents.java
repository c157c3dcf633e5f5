package io.ringtail.server.messaging;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Message;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.session.Topic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the events of expiries between those of the commands on their keys. No command causes them: one replica of
 * each key, its <em>reporter</em>, notices them in its store. Safe for concurrent use. The monitor is taken under the
 * store's write lock.
 *
 * <ol>
 *   <li>An event is held back until the key's lock has been free. The command that has set the expiry keeps that lock
 *       until its own events have arrived.
 *   <li>A write of the key ends this wait, because the writer has got the lock. Before the writer publishes, it asks
 *       the reporter to answer {@link #whenDelivered}.
 * </ol>
 */
final class ExpiryEvents {
    /** Beyond this, events go out without waiting for their keys' locks. */
    private static final long HELD_BYTES_MAX = Messaging.TABLE_BYTES_MAX / 4;

    private static final int LOANS_MAX = 256;

    /** The events of one key. Compared by identity. */
    private static final class Held {
        final Key key;
        final Topic name;
        final List<Message> events = new ArrayList<>(2);

        Held(Key key, Topic name) {
            this.key = key;
            this.name = name;
        }

        /** Key and name are each about as large as an event. */
        long heapBytes() {
            return 3 * events.stream().mapToLong(Message::heapBytes).sum();
        }
    }

    private final Messaging messaging;
    private final PostOffice office;
    private final DataLoop links;
    private final ClusterNode node;

    // Guarded by this.
    private final Map<Topic, Held> held = new HashMap<>();
    private final ArrayDeque<Held> unasked = new ArrayDeque<>();
    private long heldBytes;
    private int loanCount;
    private volatile boolean isEmpty = true;

    /** Done when the events that were sent so far have arrived. Confined to the office's loop. */
    private WriteGroup sent = new WriteGroup();

    ExpiryEvents(Messaging messaging, PostOffice office, DataLoop links) {
        this.messaging = messaging;
        this.office = office;
        this.links = links;
        this.node = links.node();
    }

    /** The first of a key's replicas that is up; this node if none is. */
    long reporter(Key key) {
        return reporter(key, Set.of());
    }

    /** The same without some members. */
    long reporter(Key key, Set<Long> skipped) {
        Ring ring = node.ring();
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        for (int index : ring.replicas(keyspace, key.token()).preference()) {
            long memberId = ring.topology().members().get(index).id();
            if (!node.liveness().isDown(memberId) && !skipped.contains(memberId)) {
                return memberId;
            }
        }
        return node.selfId();
    }

    /** This node, the key's reporter, has noticed an expiry. The key may be an element. */
    synchronized void add(Key key, List<Message> events) {
        if (node.isAlone() || heldBytes > HELD_BYTES_MAX || !messaging.mayHearCommands(key)) {
            changed(key);
            send(events);
            return;
        }
        Held waiting = held.computeIfAbsent(name(key), name -> {
            unasked.add(new Held(new Key().set(key.database(), key.userKey()), name));
            if (unasked.size() == 1) {
                office.execute(this::askForLocks);
            }
            return unasked.getLast();
        });
        heldBytes -= waiting.heapBytes();
        waiting.events.addAll(events);
        heldBytes += waiting.heapBytes();
        isEmpty = false;
    }

    private static Topic name(Key key) {
        return StagedMessages.channelOfKey(key.database(), key.userKey());
    }

    /** A write of a key has reached this node's store. */
    void changed(Key key) {
        if (!isEmpty) {
            release(name(key));
        }
    }

    /** Its bytes stay counted until its place in {@code unasked}, or its loan, has ended. */
    private synchronized void release(Topic name) {
        Held waiting = held.remove(name);
        if (waiting != null) {
            send(waiting.events);
        }
        isEmpty = held.isEmpty();
    }

    private void askForLocks() {
        Held next;
        while ((next = nextToAsk()) != null) {
            Held asked = next;
            links.execution().owners().afterLockHolders(asked.key, () -> lockWasFree(asked));
        }
    }

    private synchronized @Nullable Held nextToAsk() {
        while (loanCount < LOANS_MAX && !unasked.isEmpty()) {
            Held next = unasked.remove();
            if (held.get(next.name) == next) {
                loanCount++;
                return next;
            }
            heldBytes -= next.heapBytes();
        }
        return null;
    }

    private synchronized void lockWasFree(Held asked) {
        if (held.get(asked.name) == asked) {
            release(asked.name);
        }
        heldBytes -= asked.heapBytes();
        if (loanCount-- == LOANS_MAX) {
            office.execute(this::askForLocks);
        }
    }

    private void send(List<Message> events) {
        if (node.isAlone()) {
            office.publish(events, null);
        } else {
            long bytes = events.stream().mapToLong(Message::heapBytes).sum();
            if (office.admits(bytes, events.size())) {
                office.execute(() -> {
                    messaging.backlogBytes.addAndGet(-bytes);
                    office.publish(events, sent);
                });
            }
        }
    }

    /** Calls back, on the office's loop, when the events that are not held back now have reached their subscribers. */
    synchronized void whenDelivered(Runnable then) {
        office.execute(() -> {
            WriteGroup earlier = sent;
            if (earlier.isDone()) {
                then.run();
                return;
            }
            // Later events get a group of their own, or a steady stream of them would keep the caller waiting.
            WriteGroup later = new WriteGroup();
            later.began();
            sent = later;
            earlier.whenDone(() -> {
                then.run();
                office.execute(later::ended);
            });
        });
    }
}
