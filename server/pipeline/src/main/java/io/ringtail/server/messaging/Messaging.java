package io.ringtail.server.messaging;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.session.Topic;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One server's subscriptions, notifications and tracking, as commands use them. Safe for concurrent use.
 *
 * <p>Every node knows the {@link Audiences} of the whole cluster. So a message goes straight to the nodes that have
 * listeners, whichever node it is published at. No node owns a channel, and nothing moves when the ring changes.
 */
public final class Messaging {
    /** What each table may take of the heap: subscriptions, tracked keys, deadlines. */
    static final long TABLE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 12;

    final MemoryBudget budget;
    final Audiences audiences = new Audiences(2 * TABLE_BYTES_MAX);
    final List<PostOffice> offices = new CopyOnWriteArrayList<>();
    final AtomicLong backlogBytes = new AtomicLong();
    final LongAdder dropped = new LongAdder();
    final LongAdder received = new LongAdder();

    private final Sessions sessions;
    private final Tracking tracking;
    private final AtomicLong subscribedBytes = new AtomicLong();

    /** Guarded by this. */
    private String ownFlags = "";

    /** These are there from the first loop on, if the data are those of a node. */
    private volatile @Nullable OtherNodes others;

    private volatile @Nullable KeyChanges changes;
    private volatile @Nullable ExpiryEvents expiries;

    public Messaging(Configuration configuration, Sessions sessions, MemoryBudget budget) {
        this.budget = budget;
        this.sessions = sessions;
        tracking = new Tracking(this, sessions);
        configuration.whenChanged(
                Settings.TRACKING_TABLE_MAX_KEYS, now -> tracking.limit(now.integer(Settings.TRACKING_TABLE_MAX_KEYS)));
        configuration.whenChanged(
                Settings.NOTIFY_KEYSPACE_EVENTS, now -> notifyOf(now.text(Settings.NOTIFY_KEYSPACE_EVENTS)));
    }

    private synchronized void notifyOf(String flags) {
        if (!flags.isEmpty()) {
            listen(new Topic(Topic.Kind.EVENT_FLAGS, flags), 1);
        }
        if (!ownFlags.isEmpty()) {
            listen(new Topic(Topic.Kind.EVENT_FLAGS, ownFlags), -1);
        }
        ownFlags = flags;
    }

    /** Called once for each event loop, before the node starts. */
    public PostOffice openLoop(EventLoop loop, Runnable beginTurn, @Nullable DataLoop links) {
        PostOffice office = new PostOffice(this, offices.size(), loop, beginTurn, links);
        offices.add(office);
        if (links != null) {
            if (others == null) {
                expiries = new ExpiryEvents(this, office, links);
                changes = new KeyChanges(this, links);
                others = new OtherNodes(this, sessions, links);
            }
            links.serve(MessageType.LISTEN, others::heard);
        }
        return office;
    }

    public void close() {
        if (changes != null) {
            changes.close();
        }
    }

    public Tracking tracking() {
        return tracking;
    }

    KeyChanges changes() {
        return Objects.requireNonNull(changes);
    }

    ExpiryEvents expiries() {
        return Objects.requireNonNull(expiries);
    }

    long latestHlc() {
        return others == null ? 0 : others.node.clock().nowHlc();
    }

    void reading() {
        if (changes != null) {
            changes.reading();
        }
    }

    /** {@code DEBUG SET-ACTIVE-EXPIRE}: without it, expiries are reported when a tracking client reads. */
    public void expireActively(boolean isSo) {
        if (changes != null) {
            changes.pauseExpiry(!isSo);
        }
    }

    void endTurn(PostOffice office) {
        tracking.flush();
        if (changes != null) {
            changes.endTurn(office);
        }
    }

    boolean areAllUpgraded() {
        return others == null || others.tooOld() == null;
    }

    /** Throws while a member is up that knows neither messages nor scripts. */
    public void checkAllUpgraded(String feature) {
        String tooOld = others == null ? null : others.tooOld();
        if (tooOld != null) {
            throw new CommandException("ERR " + feature + " needs version " + ProtocolVersion.MESSAGES
                    + " of the protocol between nodes, and " + tooOld + ": upgrade it first");
        }
    }

    // ---- listening

    /** Throws unless these can be listened to as well. */
    public void checkRoom(Collection<Topic> topics) {
        long bytes = topics.stream().mapToLong(Topic::heapBytes).sum();
        if (subscribedBytes.get() + bytes > TABLE_BYTES_MAX) {
            throw new CommandException("OOM the subscriptions of this node's clients may take " + TABLE_BYTES_MAX
                    + " bytes (see memory-limit)");
        }
        if (!hasRoomFor(bytes)) {
            throw new CommandException(budget.refusal(bytes));
        }
    }

    /** Subscriptions and tracked keys leave some of the budget to new connections. */
    boolean hasRoomFor(long bytes) {
        return budget.hasLastingRoomFor(bytes + budget.limitBytes() / 32);
    }

    public void subscribe(Session client, Topic topic) {
        if (client.subscriptions().add(topic)) {
            offices.get(client.loopIndex()).subscribers.add(topic, client);
            listen(topic, 1);
        }
    }

    public void unsubscribe(Session client, Topic topic) {
        if (client.subscriptions().remove(topic)) {
            offices.get(client.loopIndex()).subscribers.remove(topic, client);
            listen(topic, -1);
        }
    }

    /** The client is gone, or has sent {@code RESET}. */
    public void forget(Session client) {
        if (client.isSubscribed()) {
            client.subscriptions().all().forEach(topic -> unsubscribe(client, topic));
        }
        tracking.stop(client);
    }

    void listen(Topic topic, int delta) {
        subscribedBytes.addAndGet((long) delta * topic.heapBytes());
        budget.addLasting((long) delta * topic.heapBytes());
        audiences.addHere(topic, delta);
        if (others != null) {
            changes().followAudiences();
            others.announcer.changed(topic);
        }
    }

    void whenAnnounced(Runnable then) {
        if (others == null || others.node.isAlone()) {
            then.run();
        } else {
            others.announcer.whenTold(_ -> then.run());
        }
    }

    /** Has the reply to a command wait until the other nodes know what it has changed. */
    public void replyWhenAnnounced(Call call) {
        if (others != null && !others.node.isAlone() && !call.execution().mayBlock()) {
            whenAnnounced(call.job().holdReply());
        }
    }

    // ---- publishing

    /** See {@link StagedMessages#begin}. */
    public String eventFlags() {
        return audiences.eventFlags();
    }

    /** Whether the client should wait before it publishes. On its loop. */
    public boolean isCongested(int loopIndex) {
        return offices.get(loopIndex).isCongested();
    }

    /** Whether a client of any node tracks keys. */
    public boolean isTracked() {
        return !audiences.of(Topic.Kind.KEY_PREFIX).isEmpty();
    }

    /** False if it is certain that nobody hears an event of any command. */
    public boolean mayHearCommands() {
        return audiences.mayHearCommands();
    }

    /** False if it is certain that nobody hears the events of commands on a key. */
    public boolean mayHearCommands(Key key) {
        return audiences.mayHearCommands(key);
    }

    /** How many clients of the cluster get a message on a channel. */
    public long receivers(Topic channel) {
        long count = 0;
        for (Audience audience : audiences.reached(channel)) {
            count += count(audience, true);
        }
        return count;
    }

    /** How many clients have subscribed to just this topic. */
    public int subscribers(Topic topic, boolean everywhere) {
        Audience audience = audiences.of(topic.kind()).get(topic.name());
        return audience == null ? 0 : count(audience, everywhere);
    }

    /** The names that have subscribers. */
    public Stream<String> subscribed(Topic.Kind kind, boolean everywhere) {
        return audiences.of(kind).values().stream()
                .filter(audience -> count(audience, everywhere) > 0)
                .map(audience -> audience.topic.name());
    }

    private int count(Audience audience, boolean everywhere) {
        return audience.count(id -> id == Audiences.HERE || (everywhere && others != null && others.isUp(id)));
    }

    /** Messages that could not be passed on to a node or a loop. */
    public long droppedCount() {
        return dropped.sum();
    }

    /** Messages and changed keys that other nodes have sent. */
    public long receivedCount() {
        return received.sum();
    }
}
