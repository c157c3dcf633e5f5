package io.ringtail.cluster.transport;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Matches answers to the requests of one loop. Every request begins with its type and an id of eight bytes, every
 * answer with its type and the id of what it answers; the rest is the caller's.
 *
 * <p>A request ends exactly once: answered, or failed because its link broke or its time was up. An answer that comes
 * later is dropped. At most {@value #MAX_PENDING} are under way; more are not taken.
 *
 * <p>Confined to the loop.
 */
public final class Calls {
    /** Requests under way at one time. */
    public static final int MAX_PENDING = 1 << 16;

    /** Two sweeps are at least so far apart, because each looks at all requests. */
    private static final long SWEEP_MILLIS = 20;
    /**
     * So much more time has a request for each MiB of it: a large value has to be sent, and written to the member's
     * log.
     */
    private static final long MEBIBYTE_MILLIS = 100;
    /** How long a member is waited for that runs a command in the background. A silent link ends sooner. */
    public static final long LONG_COMMAND_MILLIS = 3_600_000;

    private static final int ID_OFFSET = 1;
    public static final int HEADER_SIZE = 9;
    private static final int SPARSE = 16;

    /** Told how a request ended. Called on the loop, never from within {@link #send}. */
    public interface Callback {
        /**
         * An answer that makes no sense is thrown; {@link #failed} is called then, for what has not been dealt with.
         *
         * @param body the answer behind its id, valid until this returns
         */
        void replied(long memberId, MessageType type, MessageReader body);

        /** The outcome is unknown: the link broke, or there was no answer in time. */
        void failed(long memberId, boolean timedOut);

        /** Whether the request is for a leader, so that {@link #leaderReplaced} ends it. */
        default boolean asksLeader() {
            return false;
        }
    }

    private record Pending(long id, long memberId, long deadlineNanos, Callback callback) {}

    private final Transport transport;
    private final Loop loop;
    private final Alarm sweep;
    private final MessageReader reader = new MessageReader();
    private @Nullable Pending[] table = new Pending[256];
    /** Requests that are much older than the others, such as long scripts: the table would have to span them. */
    private final Map<Long, Pending> lasting = new HashMap<>();

    private long nextId = 1;
    private int pendingCount;

    public Calls(Transport transport, Loop loop) {
        this.transport = transport;
        this.loop = loop;
        sweep = new Alarm(loop, this::sweep);
    }

    /** Starts a request: its type, and room for the id that {@link #send} gives it. */
    public static MessageWriter begin(MessageWriter writer, MessageType type) {
        return writer.begin(type).writeLong(0);
    }

    /** Starts the answer to the request of that id. */
    public static MessageWriter beginReply(MessageWriter writer, MessageType type, long id) {
        return writer.begin(type).writeLong(id);
    }

    /**
     * Sends a request that was started with {@link #begin}. A large one has more time than is said.
     *
     * @return false when it was not sent, and the callback will never be called
     */
    public boolean send(long memberId, MessageWriter request, long timeoutMillis, Callback callback) {
        return send(memberId, request, false, timeoutMillis, callback);
    }

    /** @param isUnhurried see {@link Transport#sendUnhurried} */
    public boolean send(
            long memberId, MessageWriter request, boolean isUnhurried, long timeoutMillis, Callback callback) {
        if (pendingCount >= MAX_PENDING) {
            return false;
        }
        // The heap may run out when the request has left. Its answer must not pass for that of the next request.
        long id = nextId++;
        request.setLong(ID_OFFSET, id);
        boolean isSent = isUnhurried
                ? transport.sendUnhurried(memberId, request.bytes(), 0, request.size())
                : transport.send(memberId, request.bytes(), 0, request.size());
        if (!isSent) {
            return false;
        }
        await(id, memberId, timeoutMillis + (request.size() >> 20) * MEBIBYTE_MILLIS, callback);
        return true;
    }

    /**
     * {@link #send} for a caller that needs no {@link Callback} of its own.
     *
     * @param failed told whether the time was up
     */
    public boolean ask(
            long memberId,
            MessageWriter request,
            long timeoutMillis,
            Consumer<MessageReader> replied,
            Consumer<Boolean> failed) {
        return send(memberId, request, timeoutMillis, new Callback() {
            @Override
            public void replied(long from, MessageType type, MessageReader body) {
                replied.accept(body);
            }

            @Override
            public void failed(long from, boolean timedOut) {
                failed.accept(timedOut);
            }
        });
    }

    /**
     * Makes room for one more answer to a request that is sent next, beside the request's own.
     *
     * @return the id that the answer will have, which the request has to tell; 0 when no more are taken, and the
     * callback will never be called
     */
    public long expect(long memberId, long timeoutMillis, Callback callback) {
        if (pendingCount >= MAX_PENDING) {
            return 0;
        }
        long id = nextId++;
        await(id, memberId, timeoutMillis, callback);
        return id;
    }

    /** Takes back what was {@linkplain #expect expected}: the request was not sent. The callback is not called. */
    public void cancel(long id) {
        if (find(id) != null) {
            remove(id);
        }
    }

    private @Nullable Pending find(long id) {
        Pending pending = table[(int) id & (table.length - 1)];
        return pending != null && pending.id == id ? pending : lasting.get(id);
    }

    private void remove(long id) {
        if (lasting.isEmpty() || lasting.remove(id) == null) {
            table[(int) id & (table.length - 1)] = null;
        }
        pendingCount--;
    }

    private void await(long id, long memberId, long timeoutMillis, Callback callback) {
        long deadline = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        put(new Pending(id, memberId, deadline, callback));
        pendingCount++;
        sweepAfter(deadline);
    }

    private void sweepAfter(long deadlineNanos) {
        if (!sweep.ringsBy(deadlineNanos + TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS))) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()) + 1;
            sweep.ringWithin(Math.max(SWEEP_MILLIS, leftMillis));
        }
    }

    /** Sends a request that was started with {@link #begin} and wants no answer; false when it was not sent. */
    public boolean tell(long memberId, MessageWriter request) {
        request.setLong(ID_OFFSET, 0);
        return transport.send(memberId, request.bytes(), 0, request.size());
    }

    /** {@link #tell} by {@link Transport#sendUnhurried}. */
    public boolean tellUnhurried(long memberId, MessageWriter request) {
        request.setLong(ID_OFFSET, 0);
        return transport.sendUnhurried(memberId, request.bytes(), 0, request.size());
    }

    /** Sends an answer that has nothing but its id. */
    public static void answer(ReplyPath to, MessageType type, long id) {
        MessageWriter answer = beginReply(new MessageWriter(), type, id);
        to.send(answer.bytes(), 0, answer.size());
    }

    /** {@link Transport#flush}. */
    public void flush() {
        transport.flush();
    }

    /** The version of the protocol that is spoken with a member, as {@link Transport#version} has it. */
    public int version(long memberId) {
        return transport.version(memberId);
    }

    /** {@link Transport#isRunning}. */
    public boolean isRunning(long memberId) {
        return transport.isRunning(memberId);
    }

    public int pendingCount() {
        return pendingCount;
    }

    /** Passes an answer to the caller of its request. */
    public void reply(long memberId, byte[] message, int offset, int size) {
        MessageType type = reader.begin(message, offset, size);
        long id = reader.readLong();
        Pending pending = find(id);
        if (pending == null || pending.memberId != memberId) {
            return;
        }
        remove(id);
        if (type == MessageType.STILL_RUNNING) {
            await(id, memberId, LONG_COMMAND_MILLIS, pending.callback);
            return;
        }
        // A callback may ask again, and this reader be needed: it reads on in one of its own.
        MessageReader body = new MessageReader().wrap(message, offset + HEADER_SIZE, size - HEADER_SIZE);
        try {
            pending.callback.replied(memberId, type, body);
        } catch (RuntimeException | OutOfMemoryError e) {
            // The link ends for it, and with it all else that was asked over it; this request is not among those any
            // more.
            pending.callback.failed(memberId, false);
            throw e;
        }
    }

    /** Ends what was asked of a member whose link broke. */
    public void linkDown(long memberId) {
        failWhere(pending -> pending.memberId == memberId, false);
    }

    /** Ends what was asked of a silent member as a leader. */
    public void leaderReplaced(long memberId) {
        failWhere(pending -> pending.memberId == memberId && pending.callback.asksLeader(), false);
    }

    private void sweep() {
        long now = loop.nanoTime();
        try {
            failWhere(pending -> pending.deadlineNanos - now <= 0, true);
        } finally {
            for (Pending pending : table) {
                if (pending != null) {
                    sweepAfter(pending.deadlineNanos);
                }
            }
            lasting.values().forEach(pending -> sweepAfter(pending.deadlineNanos));
        }
    }

    private void failWhere(java.util.function.Predicate<Pending> condition, boolean timedOut) {
        if (pendingCount == 0) {
            return;
        }
        java.util.List<Pending> failed = new java.util.ArrayList<>();
        if (!lasting.isEmpty()) {
            lasting.values().stream().filter(condition).forEach(failed::add);
            failed.forEach(pending -> remove(pending.id));
        }
        for (int i = 0; i < table.length; i++) {
            Pending pending = table[i];
            if (pending != null && condition.test(pending)) {
                table[i] = null;
                pendingCount--;
                failed.add(pending);
            }
        }
        // In the order they were sent, whatever the table's size.
        failed.sort(java.util.Comparator.comparingLong(pending -> pending.id));
        RuntimeException failure = null;
        OutOfMemoryError shortage = null;
        for (Pending pending : failed) {
            // Everybody else is told all the same: nobody else will tell them.
            try {
                pending.callback.failed(pending.memberId, timedOut);
            } catch (RuntimeException e) {
                failure = e;
            } catch (OutOfMemoryError e) {
                shortage = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        if (shortage != null) {
            throw shortage;
        }
    }

    private void put(Pending pending) {
        int slot = (int) pending.id & (table.length - 1);
        Pending older = table[slot];
        if (older != null && pendingCount < table.length / SPARSE) {
            lasting.put(older.id, older);
            table[slot] = null;
        }
        while (table[slot] != null) {
            grow();
            slot = (int) pending.id & (table.length - 1);
        }
        table[slot] = pending;
    }

    /**
     * Doubles the table: ids are consecutive, so that in a table as large as the oldest is old nobody shares a slot.
     */
    private void grow() {
        @Nullable Pending[] larger = new Pending[table.length * 2];
        for (Pending pending : table) {
            if (pending != null) {
                larger[(int) pending.id & (larger.length - 1)] = pending;
            }
        }
        table = larger;
    }
}
