package io.ringtail.server.messaging;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.watch.Expiry;
import io.ringtail.cluster.watch.KeyWatch;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Message;
import io.ringtail.server.session.Topic;
import io.ringtail.server.session.Tracker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns what happens in this node's store into invalidations and the events of expiries. It runs a {@link KeyWatch}
 * only while some client of the cluster wants either. Safe for concurrent use.
 *
 * <p>Every replica reports every change that it merges. A report by the coordinator alone would not do: a client could
 * read the old value again from replicas that the write has not reached, and would keep it for ever.
 */
final class KeyChanges implements KeyWatch.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(KeyChanges.class);

    /** The watch outlasts its last client by this, because its start walks the whole store. */
    private static final long LINGER_NANOS = 30_000_000_000L;

    private static final int UNSENT_BYTES_MAX = 16 << 20;

    /** Stands for all keys. Other bodies are a version, or 8 bytes of an expiry time. */
    private static final Message EVERYTHING = new Message(new Topic(Topic.Kind.KEY_PREFIX, ""), new byte[0]);

    private static final byte[] NO_VERSION = new byte[16];

    final ExpiryReporter reporter;

    private final Messaging messaging;
    private final DataLoop links;
    private final ClusterNode node;
    private final LockWaits lockWaits;
    private final Queue<Message> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicBoolean hasDropped = new AtomicBoolean();
    private volatile @Nullable KeyWatch watch;
    private volatile boolean isPaused;

    // Guarded by this.
    private long wantedNanos;
    private boolean isClosed;

    KeyChanges(Messaging messaging, DataLoop links) {
        this.messaging = messaging;
        this.links = links;
        this.node = links.node();
        this.reporter = new ExpiryReporter(messaging, links);
        this.lockWaits = new LockWaits(messaging, links);
        links.whenLinkChanges(_ -> {
            KeyWatch running = watch;
            if (running != null) {
                running.noteAbsence();
            }
        });
    }

    /** Starts or stops watching, as the audiences are now. */
    synchronized void followAudiences() {
        KeyWatch running = watch;
        if (!isClosed && (messaging.isTracked() || messaging.audiences.hearsExpiries())) {
            wantedNanos = System.nanoTime();
            if (running == null) {
                running = node.watch(links.loop(), Messaging.TABLE_BYTES_MAX, this);
                running.pause(isPaused);
                running.start();
                watch = running;
            }
        } else if (running != null && (isClosed || System.nanoTime() - wantedNanos > LINGER_NANOS)) {
            running.stop();
            watch = null;
        }
    }

    synchronized void close() {
        isClosed = true;
        followAudiences();
    }

    synchronized void pauseExpiry(boolean isSo) {
        isPaused = isSo;
        KeyWatch running = watch;
        if (running != null) {
            running.pause(isSo);
        }
    }

    /** A client reads keys. Expiries that were held back are reported now. */
    void reading() {
        KeyWatch running = watch;
        if (isPaused && running != null) {
            running.sweepSoon();
        }
    }

    @Override
    public void changed(Key key, long hlc, long actor) {
        if (messaging.isTracked()) {
            Topic topic = Topic.of(Topic.Kind.KEY_PREFIX, key.userKey());
            invalidate(topic, hlc, actor);
            send(new Message(topic, ByteBuffer.allocate(16).putLong(hlc).putLong(actor).array()));
        }
    }

    private void invalidate(Topic key, long hlc, long actor) {
        messaging.tracking().invalidate(key.name(), actor == node.actor() ? hlc : 0);
    }

    @Override
    public void cleared() {
        messaging.tracking().invalidateAll();
        send(EVERYTHING);
    }

    @Override
    public void expired(Key key, Expiry expiry) {
        if (messaging.isTracked()) {
            Topic topic = Topic.of(Topic.Kind.KEY_PREFIX, key.userKey());
            invalidate(topic, 0, 0);
            send(new Message(topic, ByteBuffer.allocate(8).putLong(expiry.millis()).array()));
        }
        reporter.expired(key, expiry);
    }

    @Override
    public boolean awaitsWriters(Key key) {
        return !node.isAlone() && reporter.reports(key);
    }

    @Override
    public void afterWriters(Key key, Runnable then) {
        links.loop().execute(() -> lockWaits.add(key, then));
    }

    @Override
    public boolean wantsFields() {
        return messaging.audiences.wantsFields();
    }

    /**
     * A command of this node has written keys. Their invalidations are ahead of all that follows its reply.
     *
     * @param author the command's client, if it has asked for {@code NOLOOP}
     * @param group waits until the nodes of tracking clients have the invalidations
     */
    void written(Set<Topic> keys, boolean hasCleared, @Nullable Tracker author, PostOffice office, WriteGroup group) {
        if (hasCleared) {
            messaging.tracking().invalidateAll();
            office.sendAbroad(EVERYTHING, messaging.audiences.reached(EVERYTHING.topic()), group);
        }
        for (Topic key : keys) {
            messaging.tracking().invalidateFor(key.name(), author);
            office.sendAbroad(new Message(key, NO_VERSION), messaging.audiences.reached(key), group);
        }
        messaging.tracking().flush();
    }

    @Override
    public void failed(IOException cause) {
        LOG.error("keys may expire unreported, because they cannot be read: {}", cause.toString());
        cleared();
    }

    private void send(Message change) {
        if (node.isAlone() && messaging.audiences.knownMembers().isEmpty()) {
            return;
        }
        if (unsentBytes.get() > UNSENT_BYTES_MAX) {
            hasDropped.set(true);
            return;
        }
        unsent.add(change);
        if (unsentBytes.getAndAdd(change.heapBytes()) <= 0) {
            messaging.offices.getFirst().wake();
        }
    }

    /** Invalidations need no order, so the loop that ends its turn first sends them. */
    void endTurn(PostOffice office) {
        Message change;
        while ((change = unsent.poll()) != null) {
            unsentBytes.addAndGet(-change.heapBytes());
            office.sendAbroad(change, messaging.audiences.reached(change.topic()), null);
        }
        if (hasDropped.get() && hasDropped.getAndSet(false)) {
            office.sendAbroad(EVERYTHING, messaging.audiences.reached(EVERYTHING.topic()), null);
        }
    }

    /** Another node has reported a change. */
    void received(Message change) {
        ByteBuffer body = ByteBuffer.wrap(change.body());
        Topic key = change.topic();
        if (body.remaining() == 16) {
            invalidate(key, body.getLong(), body.getLong());
        } else if (body.remaining() == 8 && key.name().length() <= Key.MAX_USER_KEY_SIZE) {
            long endMillis = body.getLong();
            KeyWatch running = watch;
            if (running != null && endMillis > node.clock().nowMillis()) {
                // This node's clock is behind, so its clients can still read the key.
                running.remind(new Key().set(0, Topic.bytes(key.name())), endMillis);
            }
            invalidate(key, 0, 0);
        } else {
            messaging.tracking().invalidateAll();
        }
    }
}
