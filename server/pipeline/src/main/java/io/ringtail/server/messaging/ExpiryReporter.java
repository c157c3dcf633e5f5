package io.ringtail.server.messaging;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.watch.Expiry;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.StagedMessages;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Names the keyspace events of an expiry, and decides whether this node publishes them. Every replica sees a key
 * expire, and only its {@linkplain ExpiryEvents#reporter reporter} publishes. Safe for concurrent use.
 *
 * <p>A node counts as down only some seconds after it has died. So the other replicas keep an expiry while they cannot
 * reach its reporter, until that node is back or one of them takes its place. And a node that returns does not
 * watch its store before it has learned that somebody listens. So its stand-in goes on until it has told that node.
 */
final class ExpiryReporter {
    private static final int TICK_MILLIS = 100;
    private static final long KEPT_NANOS_MAX = 10_000_000_000L;
    private static final long KEPT_BYTES_MAX = Messaging.TABLE_BYTES_MAX / 2;
    private static final int KEPT_OVERHEAD_BYTES = 200;
    private static final int RELEASED_AT_ONCE_MAX = 1024;

    private record Kept(Key key, Expiry expiry, long sinceNanos) {
        int bytes() {
            return KEPT_OVERHEAD_BYTES + key.size() + expiry.fieldBytes();
        }
    }

    private final Messaging messaging;
    private final DataLoop links;
    private final ClusterNode node;

    /** Any thread adds, and the loop takes. */
    private final Queue<Kept> kept = new ConcurrentLinkedQueue<>();

    private final AtomicLong keptBytes = new AtomicLong();

    /** A copy for all threads, because only the loop may ask its links. */
    private volatile Set<Long> unreached = Set.of();

    /** Members whose link has changed since they were told who listens here. Confined to the loop. */
    private final Set<Long> untold = new HashSet<>();

    /** Those of them that have been down meanwhile. */
    private final Set<Long> returning = ConcurrentHashMap.newKeySet();

    /** Made before the node starts. */
    ExpiryReporter(Messaging messaging, DataLoop links) {
        this.messaging = messaging;
        this.links = links;
        this.node = links.node();
        links.whenLinkChanges(memberId -> {
            untold.add(memberId);
            lookAtLinks();
        });
        links.loop().scheduleTick(this::tick, TICK_MILLIS);
    }

    /** Whether this node would publish an expiry of the key now. */
    boolean reports(Key key) {
        return messaging.audiences.hearsExpiries() && messaging.expiries().reporter(key, returning) == node.selfId();
    }

    void expired(Key key, Expiry expiry) {
        if (!messaging.audiences.hearsExpiries()) {
            return;
        }
        long reporter = messaging.expiries().reporter(key, returning);
        if (reporter == node.selfId()) {
            publish(key, expiry);
        } else if (unreached.contains(reporter) && keptBytes.get() < KEPT_BYTES_MAX) {
            Kept waiting = new Kept(new Key().set(key.database(), key.userKey()), expiry, System.nanoTime());
            keptBytes.addAndGet(waiting.bytes());
            kept.add(waiting);
        }
    }

    private void publish(Key key, Expiry expiry) {
        StagedMessages staged = new StagedMessages();
        staged.begin(messaging.eventFlags());
        for (KeyEvent event : eventsOf(expiry.kind())) {
            if (staged.wants(event)) {
                staged.add(event, key.database(), key.userKey());
            }
        }
        staged.addOfFields(KeyEvent.HEXPIRED, key.database(), key.userKey(), expiry.fields());
        if (staged.count() > 0) {
            messaging.expiries().send(staged.take());
        }
    }

    private static List<KeyEvent> eventsOf(Expiry.Kind kind) {
        return switch (kind) {
            case KEY -> List.of(KeyEvent.EXPIRED);
            case FIELDS -> List.of(KeyEvent.HEXPIRED);
            case LAST_FIELDS -> List.of(KeyEvent.HEXPIRED, KeyEvent.DEL);
            case OTHER -> List.of();
        };
    }

    /** A member has learned who listens here. On the loop. */
    void told(long memberId) {
        untold.remove(memberId);
        returning.remove(memberId);
    }

    private void lookAtLinks() {
        untold.stream().filter(node.liveness()::isDown).forEach(returning::add);
        unreached = node.ring().topology().members().stream()
                .map(Member::id)
                .filter(id -> id != node.selfId() && !links.reaches(id))
                .collect(Collectors.toUnmodifiableSet());
    }

    private void tick() {
        lookAtLinks();
        links.loop().scheduleTick(this::tick, release() ? 1 : TICK_MILLIS);
    }

    /** Publishes or drops the kept expiries that wait no longer, oldest first. Returns whether more may be ready. */
    private boolean release() {
        for (int i = 0; i < RELEASED_AT_ONCE_MAX; i++) {
            Kept first = kept.peek();
            if (first == null) {
                return false;
            }
            long reporter = messaging.expiries().reporter(first.key, returning);
            if (reporter == node.selfId()) {
                publish(first.key, first.expiry);
            } else if (unreached.contains(reporter) && System.nanoTime() - first.sinceNanos < KEPT_NANOS_MAX) {
                return false;
            }
            keptBytes.addAndGet(-kept.remove().bytes());
        }
        return true;
    }
}
