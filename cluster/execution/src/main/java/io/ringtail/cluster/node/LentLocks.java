package io.ringtail.cluster.node;

import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.LockGrant.Outcome;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.lock.SlotLocks.Grant;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.Stamp;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Slot locks that commands borrow from leaders and primaries, this node included: both sides of LOCK. A leader lends
 * its term and the next stamps with them, and the borrower proposes its entry with these.
 *
 * <p>A grant ends when the borrower says so. If the borrower is lost, the terms end before the locks are free. One for
 * each event loop; confined to it.
 */
final class LentLocks {

    private static final int TRY = 0;
    private static final int WAIT = 1;
    private static final int END = 2;
    private static final int END_IN_DOUBT = 3;
    private static final int END_STAMPED = 4;
    private static final int END_CLEARED = 5;
    private static final int GRANTS_MAX = 1 << 18;
    private static final int LOOK_MILLIS = 50;

    private record Name(ReplyPath link, long number) {}

    private final DataLoop links;
    private final ClusterNode node;
    private final LocalShards local;
    private final int timeoutMillis;
    private final Map<Name, Lent> grants = new LinkedHashMap<>();
    private final MessageWriter message = new MessageWriter();
    private long borrowed;
    private boolean looksSoon;

    LentLocks(DataLoop links, ClusterNode node, int timeoutMillis) {
        this.links = links;
        this.node = node;
        this.local = node.leadership().local;
        this.timeoutMillis = timeoutMillis;
        links.serve(MessageType.LOCK, this::request);
    }

    /** What both sides keep of a grant, by the index of a request. */
    private abstract static class Granted implements LockGrant {
        final long[] terms;
        final Stamp[] stamps;
        final BitSet used = new BitSet();

        Granted(int requests) {
            terms = new long[requests];
            stamps = new Stamp[requests];
            Arrays.fill(stamps, Stamp.NONE);
        }

        @Override
        public final long term(int request) {
            return terms[request];
        }

        @Override
        public final Stamp stamp(int request) {
            return stamps[request];
        }

        @Override
        public final Stamp takeStamp(int request) {
            used.set(request);
            return stamps[request];
        }
    }

    // ---- the borrower

    /** See {@link io.ringtail.cluster.fetch.PeerRequests#borrow}. */
    LockGrant borrow(long memberId, List<LockGrant.Request> requests, boolean waits, Consumer<Boolean> told) {
        if (memberId == node.selfId()) {
            Lent lent = new Lent(requests, waits, (_, isGranted) -> links.loop().execute(() -> told.accept(isGranted)));
            lent.goOn();
            return lent;
        }
        Borrowed grant = new Borrowed(memberId, requests.size(), told);
        MessageWriter out = grant.begin(waits ? WAIT : TRY);
        for (LockGrant.Request request : requests) {
            boolean isLed = request.shard() != null;
            Shard shard = isLed ? request.shard() : request.primaryOf();
            out.writeVarint(request.slot()).writeBoolean(isLed).writeLong(shard == null ? 0 : shard.id);
        }
        grant.isSent = links.calls().version(memberId) >= ProtocolVersion.MESSAGES
                && links.calls().send(memberId, out, timeoutMillis, grant);
        if (!grant.isSent) {
            links.loop().execute(() -> told.accept(false));
        }
        return grant;
    }

    private final class Borrowed extends Granted implements Calls.Callback {
        private final long number = ++borrowed;
        private final long memberId;
        private final Consumer<Boolean> told;
        private boolean isSent;

        Borrowed(long memberId, int requests, Consumer<Boolean> told) {
            super(requests);
            this.memberId = memberId;
            this.told = told;
        }

        MessageWriter begin(int operation) {
            return Calls.begin(message, MessageType.LOCK)
                    .writeByte(operation).writeLong(number).writeLong(node.clock().nowHlc());
        }

        @Override
        public void replied(long member, MessageType type, MessageReader body) {
            boolean isGranted = followsClock(body.readLong()) && body.readBoolean();
            Arrays.setAll(terms, _ -> isGranted ? body.readLong() : 0);
            Arrays.setAll(stamps, _ -> isGranted && body.remaining() > 0 ? Stamp.read(body) : Stamp.NONE);
            told.accept(isGranted);
        }

        @Override
        public void failed(long member, boolean timedOut) {
            told.accept(false);
        }

        @Override
        public boolean asksLeader() {
            return true;
        }

        /** The link's queue may be full. */
        @Override
        public void end(Outcome outcome) {
            if (isSent && !links.calls().tell(memberId, endMessage(outcome))
                    && node.ring().topology().indexOf(memberId) >= 0) {
                links.loop().schedule(() -> end(outcome), LOOK_MILLIS);
            }
        }

        @Override
        public void endCleared(List<Floor> floors) {
            MessageWriter out = begin(END_CLEARED);
            floors.forEach(floor -> out.writeByte(floor.database()).writeLong(floor.hlc()));
            if (links.calls().version(memberId) < ProtocolVersion.DERIVED_BASES || !links.calls().tell(memberId, out)) {
                end(Outcome.UNSTAMPED);
            }
        }

        private MessageWriter endMessage(Outcome outcome) {
            if (outcome == Outcome.IN_DOUBT) {
                return begin(END_IN_DOUBT);
            }
            if (outcome == Outcome.UNSTAMPED || links.calls().version(memberId) < ProtocolVersion.STAMPS) {
                return begin(END);
            }
            MessageWriter out = begin(END_STAMPED);
            if (outcome == Outcome.STAMPED) {
                used.stream().forEach(out::writeVarint);
            }
            return out;
        }
    }

    /** The next holder of a lock has to write above all earlier holders. */
    private boolean followsClock(long hlc) {
        node.clock().observe(hlc);
        return node.clock().nowHlc() >= hlc;
    }

    // ---- the lender

    private void request(ReplyPath from, long id, MessageReader in) {
        int operation = in.readVarint(END_CLEARED);
        Name name = new Name(from, in.readLong());
        boolean isSound = followsClock(in.readLong());
        if (operation >= END) {
            Lent ended = grants.get(name);
            while (operation == END_STAMPED && ended != null && in.remaining() > 0) {
                ended.used.set(in.readVarint(ended.terms.length - 1));
            }
            Outcome told = operation == END ? Outcome.UNSTAMPED : Outcome.STAMPED;
            while (operation == END_CLEARED && in.remaining() > 0) {
                told = hasStored(new LockGrant.Floor(in.readByte(), in.readLong())) ? told : Outcome.UNSTAMPED;
            }
            end(name, isSound && operation != END_IN_DOUBT ? told : Outcome.IN_DOUBT);
            return;
        }
        List<LockGrant.Request> requests = new ArrayList<>();
        while (in.remaining() > 0) {
            int slot = in.readVarint(HashSlot.COUNT - 1);
            boolean isLed = in.readBoolean();
            Shard shard = local.shards().of(in.readLong());
            isSound &= (!isLed || shard != null) && (requests.isEmpty() || requests.getLast().slot() <= slot);
            requests.add(LockGrant.Request.of(slot, shard, isLed));
        }
        Lent lent = new Lent(requests, operation == WAIT, (grant, isGranted) -> {
            List<DataLoop> earlier = grant.isLed() ? List.of() : node.dataLoops();
            afterLockedWrites(earlier.iterator(), () -> answer(from, id, grant, isGranted));
        });
        if (!isSound || grants.size() >= GRANTS_MAX || grants.putIfAbsent(name, lent) != null) {
            answer(from, id, lent, false);
        } else {
            lent.goOn();
            lookSoon();
        }
    }

    /** A clearing has no stamp, so only the store tells whether this node has missed it. */
    private boolean hasStored(LockGrant.Floor floor) {
        return Long.compareUnsigned(local.store.floor(floor.database()), floor.hlc()) >= 0
                || local.has(Flaw.MISSED_CLEARING_KEEPS_TRUST);
    }

    private void answer(ReplyPath to, long id, Lent grant, boolean isGranted) {
        Calls.beginReply(message, MessageType.LOCK_REPLY, id).writeLong(node.clock().nowHlc()).writeBoolean(isGranted);
        for (long term : grant.terms) {
            message.writeLong(term);
        }
        if (to.version() >= ProtocolVersion.STAMPS) {
            for (Stamp stamp : grant.stamps) {
                stamp.write(message);
            }
        }
        to.send(message.bytes(), 0, message.size());
    }

    /** Without leaders, holders let go when their writes are in this node's store. The borrower may read others. */
    private void afterLockedWrites(Iterator<DataLoop> loops, Runnable then) {
        if (loops.hasNext()) {
            DataLoop next = loops.next();
            Fetcher fetcher = next.execution().fetcher();
            next.loop().execute(() -> fetcher.whenLockedWritesEnd(() -> afterLockedWrites(loops, then)));
        } else {
            links.loop().execute(then);
        }
    }

    private final class Lent extends Granted {
        private final List<Request> requests;
        private final boolean waits;
        private final BiConsumer<Lent, Boolean> told;
        private final long askedNanos;

        /** So many requests, from the first on, have their locks. */
        private int taken;

        private boolean isEnded;
        private boolean isTold;

        Lent(List<Request> requests, boolean waits, BiConsumer<Lent, Boolean> told) {
            super(requests.size());
            this.requests = requests;
            this.waits = waits;
            this.askedNanos = isLed() ? 0 : links.loop().nanoTime();
            this.told = told;
        }

        boolean isLed() {
            return requests.isEmpty() || requests.getFirst().shard() != null;
        }

        private boolean repeatsSlot(int request) {
            return request > 0 && requests.get(request - 1).slot() == requests.get(request).slot();
        }

        void goOn() {
            SlotLocks locks = local.locks;
            for (; taken < requests.size(); taken++) {
                int slot = requests.get(taken).slot();
                if (repeatsSlot(taken) || locks.tryAcquire(slot)) {
                    continue;
                }
                Grant grant = waits ? locks.acquire(slot, links.loop(), () -> granted(slot)) : Grant.REFUSED;
                if (grant == Grant.REFUSED) {
                    end(Outcome.UNUSED);
                }
                if (grant != Grant.NOW) {
                    return;
                }
            }
            for (int i = 0; i < terms.length; i++) {
                if (!takeTerm(i)) {
                    end(Outcome.UNUSED);
                    return;
                }
            }
            for (int i = 0; i < stamps.length; i++) {
                stamps[i] = stampOf(i) instanceof SlotStamp slot ? slot.next(terms[i]) : Stamp.NONE;
            }
            isTold = true;
            told.accept(this, true);
        }

        /** Returns false if the lock of a request is worth nothing. */
        private boolean takeTerm(int request) {
            if (requests.get(request).primaryOf() instanceof Shard shard) {
                terms[request] = local.termAsPrimary(shard);
                return !local.holdsBackUnled(shard, askedNanos);
            }
            Shard shard = requests.get(request).shard();
            terms[request] = shard == null ? 0 : shard.term();
            return shard == null || terms[request] != 0;
        }

        private @Nullable SlotStamp stampOf(int request) {
            Shard shard = requests.get(request).shard();
            return shard == null ? null : local.shards().stamp(shard.id, requests.get(request).slot());
        }

        private void granted(int slot) {
            if (isEnded) {
                local.locks.release(slot);
            } else {
                taken++;
                goOn();
            }
        }

        @Override
        public void end(Outcome outcome) {
            isEnded = true;
            while (taken > 0) {
                Request request = requests.get(--taken);
                if (request.shard() != null) {
                    count(taken, outcome);
                    local.doubt(request.shard(), outcome == Outcome.IN_DOUBT ? terms[taken] : 0);
                }
                if (!repeatsSlot(taken)) {
                    local.locks.release(request.slot());
                }
            }
            if (!isTold) {
                isTold = true;
                told.accept(this, false);
            }
        }

        @Override
        public void endCleared(List<Floor> floors) {
            end(floors.stream().allMatch(LentLocks.this::hasStored) ? Outcome.STAMPED : Outcome.UNSTAMPED);
        }

        private void count(int request, Outcome outcome) {
            SlotStamp slot = isTold ? stampOf(request) : null;
            if (slot != null && outcome == Outcome.STAMPED && used.get(request)) {
                slot.committed(stamps[request]);
            } else if (slot != null && (outcome == Outcome.UNSTAMPED || outcome == Outcome.IN_DOUBT)) {
                slot.lose();
            }
        }
    }

    private void end(Name name, Outcome outcome) {
        Lent lent = grants.remove(name);
        if (lent != null) {
            lent.end(outcome);
        }
    }

    private void lookSoon() {
        if (!looksSoon && !grants.isEmpty()) {
            looksSoon = true;
            links.loop().schedule(this::endOrphans, LOOK_MILLIS);
        }
    }

    /** Only a term makes it safe to take a lock from a borrower that may be alive. */
    private void endOrphans() {
        new LinkedHashMap<>(grants).forEach((name, lent) -> {
            if (!name.link.isOpen() || (lent.isLed() && !links.reaches(name.link.memberId()))) {
                end(name, Outcome.IN_DOUBT);
            }
        });
        looksSoon = false;
        lookSoon();
    }
}
