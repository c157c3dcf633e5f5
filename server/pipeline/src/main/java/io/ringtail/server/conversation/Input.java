package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.ProtocolLimits;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.session.Session;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The bytes that one client has sent and that have not been run, and their memory. Confined to the event loop. */
final class Input implements BufferMemory {

    /** Bytes of requests behind one that waits, before the connection is no longer read. */
    private static final int BEHIND_BYTES_MAX = 256 << 10;

    /** Requests that need more than this wait when there is no memory. */
    private static final int WAITING_BYTES = 256 << 10;

    private static final long MEMORY_WAIT_NANOS = 2_000_000_000L;
    private static final int MEMORY_LOOK_MILLIS = 10;

    final RequestDecoder decoder = new RequestDecoder(ProtocolLimits.UNAUTHENTICATED, this);

    private final EventLoopContext loop;
    private final Wire wire;
    private final Session session;
    private final Request request = new Request();
    private boolean hasAuthenticatedLimits;
    private boolean awaitsMemory;

    /** How many of the next requests are prefetched. A pipeline that has waited does not look at them again. */
    private int prefetchedCount;

    Input(EventLoopContext loop, Wire wire, Session session) {
        this.loop = loop;
        this.wire = wire;
        this.session = session;
    }

    void feed(ByteBuf in) {
        loop.dispatcher.statistics().metrics().received(in.readableBytes());
        decoder.feed(in);
    }

    /** The next request, which is valid until more is fed or asked for; null if it has not come. */
    @Nullable
    Request next() throws ProtocolException {
        if (session.isAuthenticated() != hasAuthenticatedLimits) {
            readLimits();
        }
        prefetchedCount = Math.max(0, prefetchedCount - 1);
        return decoder.next(request) ? request : null;
    }

    /** Brings the records of the next requests closer, unless that is done. */
    void maybePrefetch() {
        if (prefetchedCount == 0) {
            prefetchedCount = loop.dispatcher.ahead().look(decoder, session.database());
        }
    }

    /** Looks at the next requests. Returns the database of their keys; -1 if there are none. */
    int preview(RequestPreview into) {
        decoder.preview(into);
        return into.count() > 0 ? session.database() : -1;
    }

    void readLimits() {
        hasAuthenticatedLimits = session.isAuthenticated();
        decoder.limits(hasAuthenticatedLimits ? loop.limits.protocol() : ProtocolLimits.UNAUTHENTICATED);
    }

    /** A request in memory of its own. */
    Request keep(Request given) {
        return given == request ? decoder.take(given) : given;
    }

    int bufferedBytes() {
        return decoder.bufferedBytes();
    }

    /** Bytes that have been read, and have not reached the decoder. */
    int undecodedBytes() {
        return wire.undecodedBytes();
    }

    /** Frees the room that the buffered bytes do not need. */
    void trim() {
        decoder.trim(request);
    }

    boolean isFarBehind() {
        return bufferedBytes() > BEHIND_BYTES_MAX;
    }

    boolean awaitsMemory() {
        return awaitsMemory;
    }

    /**
     * Has a large request that has begun wait for memory, if there is none for more of it now. A request that has
     * waited in vain asks for it all the same, and may be refused.
     *
     * @param then is run when the wait is over
     * @return whether a wait has begun
     */
    boolean awaitMemory(BooleanSupplier isClosed, Runnable then) {
        int growth = decoder.growthAhead(SharedReceiveBuffer.SIZE);
        if (growth <= WAITING_BYTES || awaitsMemory || findsMemory(growth)) {
            return false;
        }
        awaitsMemory = true;
        lookForMemory(growth, System.nanoTime() + MEMORY_WAIT_NANOS, isClosed, then);
        return true;
    }

    /**
     * Takes the memory for what is read next, if clients may have it and the heap has it: large values that are flushed
     * or compacted have their moments there.
     */
    private boolean findsMemory(int growth) {
        if (!loop.clientMemory.budget().hasRoomFor(growth)) {
            return false;
        }
        try {
            decoder.makeRoomAhead(SharedReceiveBuffer.SIZE);
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    private void lookForMemory(int growth, long deadlineNanos, BooleanSupplier isClosed, Runnable then) {
        Runnable look = () -> {
            if (isClosed.getAsBoolean()) {
                return;
            }
            boolean isFound = findsMemory(growth);
            if (!isFound && System.nanoTime() - deadlineNanos <= 0) {
                lookForMemory(growth, deadlineNanos, isClosed, then);
                return;
            }
            if (!isFound && loop.clientMemory.budget().hasRoomFor(growth)) {
                decoder.refuse("OOM there is no memory for a request of this size now");
            }
            awaitsMemory = false;
            then.run();
        };
        loop.turns.schedule(look, MEMORY_LOOK_MILLIS);
    }

    @Override
    public @Nullable String refusal(long bytes) {
        return loop.clientMemory.refusal(session, session.connection().heldBytes(), bytes);
    }

    @Override
    public void add(long bytes) {
        loop.memory.add(bytes);
    }
}
