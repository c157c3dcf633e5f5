package io.ringtail.server.waiting;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The lines of the clients that wait for keys whose leader or primary this node is, wherever the clients are connected.
 *
 * <p>When a key changes, the first of its line gets an offer and runs its command again. If that takes something, the
 * next one gets an offer. The queues hand out no elements, so nothing is lost with them or with a client.
 *
 * <p>One for each node. Safe for concurrent use: guarded by its monitor, which is taken under the store's write lock.
 */
public final class WaitQueues implements KeyListener {
    /** A place in a line: earlier arrivals first, by the clocks of their nodes. */
    record Ticket(long arrivalMillis, long number, long memberId) {
        static final Comparator<Ticket> ORDER = Comparator.comparingLong(Ticket::arrivalMillis)
                .thenComparingLong(Ticket::number)
                .thenComparingLong(Ticket::memberId);
    }

    /** The event loop that a waiter is called on. */
    interface Loop extends Executor {
        /** Whether this node's copy of the key is missing. Called on the loop. */
        default boolean seemsEmpty(Want want) {
            return false;
        }
    }

    record Guest(Waiter waiter, Loop loop) {}

    private static final class Line {
        final Want want;
        final TreeMap<Ticket, Guest> guests = new TreeMap<>(Ticket.ORDER);
        boolean isOffering;

        /** Since the offer was made. */
        boolean hasChanged;
        /** Whether the next offer is made even if this node's copy of the key is empty. That copy may be behind. */
        boolean doubtsCopy;

        Line(Want want) {
            this.want = want;
        }
    }

    public final BlockingKeys blockingKeys = new BlockingKeys();

    /** This node's own clients that stand in lines of other nodes. */
    final Map<Ticket, Guest> abroad = new ConcurrentHashMap<>();

    private final Map<ByteBuffer, Map<Want, Line>> lines = new HashMap<>();

    /** Spares writers the monitor. */
    private final AtomicIntegerArray linesOfSlot = new AtomicIntegerArray(HashSlot.COUNT);

    private final AtomicLong numbers = new AtomicLong();
    private volatile int lineCount;
    private boolean listens;

    /** A store where nobody has ever waited pays nothing. */
    synchronized void listenTo(Execution execution) {
        if (!listens) {
            listens = true;
            execution.listen(this);
        }
    }

    long nextNumber() {
        return numbers.incrementAndGet();
    }

    /**
     * Also makes an offer, because the key may have changed since the client looked.
     *
     * @param isRenewal whether the client has asked for its place before
     */
    synchronized void enter(Want want, Ticket ticket, Guest guest, boolean isRenewal) {
        Line line = lines.computeIfAbsent(want.key(), _ -> new LinkedHashMap<>()).computeIfAbsent(want, _ -> {
            countLine(want, 1);
            return new Line(want);
        });
        line.guests.put(ticket, guest);
        line.doubtsCopy |= isRenewal;
        wake(line);
    }

    /** Only the first in the line of a stream minds its expiry. So the next one gets an offer when the first leaves. */
    synchronized void leave(Want want, Ticket ticket) {
        Line line = lines.getOrDefault(want.key(), Map.of()).get(want);
        boolean isFirst = line != null && line.guests.firstKey().equals(ticket);
        remove(want, ticket);
        if (line != null && isFirst && !line.isOffering && want.type() == CollectionType.STREAM) {
            wake(line);
        }
    }

    private void remove(Want want, Ticket ticket) {
        Map<Want, Line> ofKey = lines.getOrDefault(want.key(), Map.of());
        Line line = ofKey.get(want);
        if (line != null && line.guests.remove(ticket) != null && line.guests.isEmpty()) {
            countLine(want, -1);
            ofKey.remove(want);
            if (ofKey.isEmpty()) {
                lines.remove(want.key());
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // the caller holds the monitor
    private void countLine(Want want, int by) {
        linesOfSlot.addAndGet(want.toKey().slot(), by);
        lineCount += by;
    }

    public boolean isEmpty() {
        return lineCount == 0;
    }

    /** Lets the first waiters of a key's lines {@linkplain Waiter#takeAtOnce take at once}, if they are on a loop. */
    synchronized void serveAtOnce(ByteBuffer key, Loop loop) {
        for (Line line : List.copyOf(lines.getOrDefault(key, Map.of()).values())) {
            Map.Entry<Ticket, Guest> first = line.guests.firstEntry();
            while (first != null && !line.isOffering && first.getValue().loop == loop
                    && first.getValue().waiter.takeAtOnce()) {
                remove(line.want, first.getKey());
                first = line.guests.firstEntry();
            }
        }
    }

    public boolean hasLines(int slot) {
        return lineCount > 0 && linesOfSlot.get(slot) > 0;
    }

    /** How many places in lines are taken. */
    public synchronized int placeCount() {
        return lines.values().stream().flatMap(ofKey -> ofKey.values().stream()).mapToInt(line -> line.guests.size())
                .sum();
    }

    @Override
    public void changed(Key key, Record written) {
        wakeLines(key);
    }

    @Override
    public void changedInPlace(Key key, long hlc, long actor) {
        wakeLines(key);
    }

    private void wakeLines(Key key) {
        if (hasLines(key.slot()) && !key.hasSubkey()) {
            synchronized (this) {
                lines.getOrDefault(ByteBuffer.wrap(key.bytes(), 0, key.size()), Map.of()).values().forEach(this::wake);
            }
        }
    }

    /** Readers of a group are told that their stream is gone. */
    @Override
    public synchronized void cleared(int database) {
        for (Map<Want, Line> ofKey : lines.values()) {
            ofKey.values().stream().filter(line -> line.want.type() == CollectionType.STREAM).forEach(this::wake);
        }
    }

    private void wake(Line line) {
        line.hasChanged = line.isOffering;
        Map.Entry<Ticket, Guest> first = line.guests.firstEntry();
        if (!line.isOffering && first != null) {
            line.isOffering = true;
            Guest guest = first.getValue();
            // Readers of a stream are also told that it is gone.
            boolean mayBeNeedless = !line.doubtsCopy && line.want.type() != CollectionType.STREAM;
            line.doubtsCopy = false;
            guest.loop.execute(() -> {
                if (mayBeNeedless && guest.loop.seemsEmpty(line.want)) {
                    answered(line, first.getKey(), false);
                } else {
                    guest.waiter.offer(leaves -> answered(line, first.getKey(), leaves));
                }
            });
        }
    }

    private synchronized void answered(Line line, Ticket ticket, boolean leaves) {
        line.isOffering = false;
        if (leaves) {
            remove(line.want, ticket);
        }
        if (leaves || line.hasChanged || !line.guests.containsKey(ticket)) {
            wake(line);
        }
    }
}
