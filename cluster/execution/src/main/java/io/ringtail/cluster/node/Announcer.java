package io.ringtail.cluster.node;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps every other member informed of a table that this node has, such as its subscriptions.
 *
 * <p>A member gets the whole table when its link comes up, and after a message has failed. From then on it gets the
 * items that change. One message is under way to a member at a time, and tells items as they are when it is sent. So a
 * slow member costs at most one entry for each item. Layout in {@code docs/formats/node-protocol.md}.
 *
 * <p>Confined to one event loop, except {@link #changed} and {@link #whenTold}.
 *
 * @param <K> what names an item
 */
public final class Announcer<K> {
    /** Flags of a message: the whole table begins with it, or ends with it. */
    public static final int FIRST = 1;

    public static final int LAST = 2;

    private static final int MESSAGE_BYTES = 256 << 10;
    private static final int TICK_MILLIS = 100;

    /** The table that is announced. Called on the loop. */
    public interface Table<K> {
        Collection<K> names();

        /** Members that speak an older version of the protocol are told nothing. */
        default int sinceVersion() {
            return ProtocolVersion.MESSAGES;
        }

        /** Writes an item as it is now, also if it is gone. */
        void write(K name, MessageWriter out);

        /** A member has got the whole table. */
        default void told(long memberId) {}
    }

    private record Waiter(long change, long deadlineNanos, Consumer<Boolean> told) {}

    private final DataLoop links;
    private final ClusterNode node;
    private final MessageType type;
    private final Table<K> table;
    private final int timeoutMillis;
    private final Map<Long, Recipient> recipients = new HashMap<>();
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private @Nullable Ring ring;
    private long changes;
    private boolean sendsSoon;

    public Announcer(DataLoop links, MessageType type, Table<K> table) {
        this.links = links;
        this.node = links.node();
        this.type = type;
        this.table = table;
        timeoutMillis = node.options().quorums().writeTimeoutMillis();
        links.whenLinkChanges(memberId -> {
            recipients.computeIfPresent(memberId, (id, _) -> new Recipient(id));
            sendSoon();
        });
        links.loop().scheduleTick(this::tick, TICK_MILLIS);
    }

    public void changed(K name) {
        links.loop().execute(() -> {
            changes++;
            for (Recipient recipient : recipients.values()) {
                if (!recipient.needsAll) {
                    recipient.untold.putIfAbsent(name, changes);
                }
            }
            sendSoon();
        });
    }

    /**
     * Calls back on the announcer's loop when the members that can be reached know all that this thread has changed.
     * The argument is false if one of them has not answered within the time of a write.
     */
    public void whenTold(Consumer<Boolean> told) {
        links.loop().execute(() -> {
            waiters.add(new Waiter(changes, links.loop().nanoTime() + timeoutMillis * 1_000_000L, told));
            sendSoon();
        });
    }

    private void tick() {
        links.loop().scheduleTick(this::tick, TICK_MILLIS);
        send();
    }

    private void sendSoon() {
        if (!sendsSoon) {
            sendsSoon = true;
            links.loop().execute(this::send);
        }
    }

    private void send() {
        sendsSoon = false;
        followRing();
        long toldThrough = Long.MAX_VALUE;
        for (Recipient recipient : recipients.values()) {
            recipient.send();
            toldThrough = recipient.isAwaited() ? Math.min(toldThrough, recipient.toldThrough()) : toldThrough;
        }
        Waiter first;
        while ((first = waiters.peek()) != null
                && (first.change <= toldThrough || links.loop().nanoTime() - first.deadlineNanos > 0)) {
            waiters.remove().told.accept(first.change <= toldThrough);
        }
    }

    private void followRing() {
        Ring now = node.ring();
        if (now != ring) {
            ring = now;
            recipients.keySet().removeIf(id -> now.topology().indexOf(id) < 0);
            for (Member member : now.topology().members()) {
                if (member.id() != node.selfId()) {
                    recipients.computeIfAbsent(member.id(), Recipient::new);
                }
            }
        }
    }

    private final class Recipient implements Calls.Callback {
        final long id;

        /** Each with the number of its first change that is not told; 0 as a part of the whole table. */
        final LinkedHashMap<K, Long> untold = new LinkedHashMap<>();

        boolean needsAll = true;
        boolean hasAll;
        boolean sentLast;

        /** The first change in the message under way; negative when there is none. */
        long underWay = -1;

        Recipient(long id) {
            this.id = id;
        }

        /** A member that has just joined is waited for, although it has no link yet. */
        boolean isAwaited() {
            int version = links.calls().version(id);
            return version == 0
                    ? !node.liveness().isDown(id)
                    : version >= table.sinceVersion() && links.reaches(id);
        }

        long toldThrough() {
            return !hasAll ? -1 : (underWay >= 0 ? underWay : firstUntold()) - 1;
        }

        long firstUntold() {
            return untold.isEmpty() ? Long.MAX_VALUE : untold.firstEntry().getValue();
        }

        void send() {
            boolean begins = needsAll && links.calls().version(id) >= table.sinceVersion() && links.reaches(id);
            if (underWay >= 0 || (!begins && untold.isEmpty())) {
                return;
            }
            if (begins) {
                needsAll = false;
                table.names().forEach(name -> untold.put(name, 0L));
            }
            underWay = firstUntold();
            MessageWriter out = Calls.begin(new MessageWriter(), type);
            int flagsAt = out.size();
            out.writeByte(0);
            while (!untold.isEmpty() && out.size() < MESSAGE_BYTES) {
                table.write(untold.pollFirstEntry().getKey(), out);
            }
            sentLast = !hasAll && firstUntold() > 0;
            out.bytes()[flagsAt] = (byte) ((begins ? FIRST : 0) | (sentLast ? LAST : 0));
            if (!links.calls().send(id, out, timeoutMillis, this)) {
                failed(id, false);
            }
        }

        @Override
        public void replied(long memberId, MessageType answer, MessageReader body) {
            underWay = -1;
            if (sentLast) {
                hasAll = true;
                table.told(id);
            }
            sendSoon();
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            underWay = -1;
            needsAll = true;
            hasAll = false;
            untold.clear();
        }
    }
}
