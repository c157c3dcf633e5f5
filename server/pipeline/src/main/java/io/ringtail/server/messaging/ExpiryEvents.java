package io.ringtail.server.messaging;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Message;
import java.util.List;
import java.util.Set;

/**
 * Publishes the events of expiries between those of the commands on their keys. No command causes them: one replica of
 * each key, its <em>reporter</em>, notices them in its store. Safe for concurrent use. The monitor is taken under the
 * store's write lock.
 *
 * <ol>
 *   <li>The reporter looks at a key only when {@linkplain LockWaits its lock has been free}. The command that has set
 *       the expiry keeps that lock until its own events have arrived.
 *   <li>A write of the key ends this wait, because the writer has got the lock. Before the writer publishes, it asks
 *       the reporter to answer {@link #whenDelivered}.
 * </ol>
 */
final class ExpiryEvents {
    private final Messaging messaging;
    private final PostOffice office;
    private final ClusterNode node;

    /** Done when the events that were sent so far have arrived. Confined to the office's loop. */
    private WriteGroup sent = new WriteGroup();

    ExpiryEvents(Messaging messaging, PostOffice office, DataLoop links) {
        this.messaging = messaging;
        this.office = office;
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

    /** This node, the key's reporter, has noticed an expiry. */
    synchronized void send(List<Message> events) {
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

    /** Calls back, on the office's loop, when the events that were sent so far have reached their subscribers. */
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
