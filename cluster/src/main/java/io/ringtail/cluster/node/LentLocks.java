package io.ringtail.cluster.node;

import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.leader.Shard;
import io.ringtail.cluster.leader.SlotLocks;
import io.ringtail.cluster.leader.SlotLocks.Grant;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Slot locks that commands borrow from leaders and primaries, this node included: both sides of LOCK. A leader lends
 * its term with them, and the borrower proposes its entry in that term.
 *
 * <p>A grant ends when the borrower says so. If the borrower is lost, the terms end before the locks are free. One for
 * each event loop; confined to it.
 */
final class LentLocks {

    private static final int TRY = 0;
    private static final int WAIT = 1;
    private static final int END = 2;
    private static final int END_IN_DOUBT = 3;
    private static final int GRANTS_MAX = 1 << 18;
    private static final int LOOK_MILLIS = 50;

    private record Name(ReplyPath link, long number) {}

    private final DataLoop links;
    private final ClusterNode node;
    private final Leadership leadership;
    private final int timeoutMillis;
    private final Map<Name, Lent> grants = new LinkedHashMap<>();
    private final MessageWriter message = new MessageWriter();
    private long borrowed;
    private boolean looksSoon;

    LentLocks(DataLoop links, ClusterNode node, int timeoutMillis) {
        this.links = links;
        this.node = node;
        this.leadership = node.leadership();
        this.timeoutMillis = timeoutMillis;
        links.serve(MessageType.LOCK, this::request);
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
            Shard shard = request.shard();
            out.writeVarint(request.slot()).writeBoolean(shard != null).writeLong(shard == null ? 0 : shard.id);
        }
        grant.isSent = links.calls().version(memberId) >= ProtocolVersion.MESSAGES
                && links.calls().send(memberId, out, timeoutMillis, grant);
        if (!grant.isSent) {
            links.loop().execute(() -> told.accept(false));
        }
        return grant;
    }

    private final class Borrowed implements LockGrant, Calls.Callback {
        private final long number = ++borrowed;
        private final long memberId;
        private final long[] terms;
        private final Consumer<Boolean> told;
        private boolean isSent;

        Borrowed(long memberId, int requests, Consumer<Boolean> told) {
            this.memberId = memberId;
            this.terms = new long[requests];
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

        @Override
        public long term(int request) {
            return terms[request];
        }

        /** The link's queue may be full. */
        @Override
        public void end(boolean isSettled) {
            if (isSent && !links.calls().tell(memberId, begin(isSettled ? END : END_IN_DOUBT))
                    && node.ring().topology().indexOf(memberId) >= 0) {
                links.loop().schedule(() -> end(isSettled), LOOK_MILLIS);
            }
        }
    }

    /** The next holder of a lock has to write above all earlier holders. */
    private boolean followsClock(long hlc) {
        node.clock().observe(hlc);
        return node.clock().nowHlc() >= hlc;
    }

    // ---- the lender

    private void request(ReplyPath from, long id, MessageReader in) {
        int operation = in.readVarint(END_IN_DOUBT);
        Name name = new Name(from, in.readLong());
        boolean isSound = followsClock(in.readLong());
        if (operation >= END) {
            end(name, operation == END && isSound);
            return;
        }
        List<LockGrant.Request> requests = new ArrayList<>();
        while (in.remaining() > 0) {
            int slot = in.readVarint(HashSlot.COUNT - 1);
            boolean isLed = in.readBoolean();
            Shard shard = leadership.shards().of(in.readLong());
            isSound &= (!isLed || shard != null) && (requests.isEmpty() || requests.getLast().slot() <= slot);
            requests.add(new LockGrant.Request(slot, isLed ? shard : null));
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

    private void answer(ReplyPath to, long id, Lent grant, boolean isGranted) {
        Calls.beginReply(message, MessageType.LOCK_REPLY, id).writeLong(node.clock().nowHlc()).writeBoolean(isGranted);
        Arrays.stream(grant.terms).forEach(message::writeLong);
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

    private final class Lent implements LockGrant {
        private final List<Request> requests;
        private final long[] terms;
        private final boolean waits;
        private final BiConsumer<Lent, Boolean> told;

        /** So many requests, from the first on, have their locks. */
        private int taken;

        private boolean isEnded;
        private boolean isTold;

        Lent(List<Request> requests, boolean waits, BiConsumer<Lent, Boolean> told) {
            this.requests = requests;
            this.terms = new long[requests.size()];
            this.waits = waits;
            this.told = told;
        }

        boolean isLed() {
            return requests.isEmpty() || requests.getFirst().shard() != null;
        }

        private boolean repeatsSlot(int request) {
            return request > 0 && requests.get(request - 1).slot() == requests.get(request).slot();
        }

        void goOn() {
            SlotLocks locks = leadership.locks;
            for (; taken < requests.size(); taken++) {
                int slot = requests.get(taken).slot();
                if (repeatsSlot(taken) || locks.tryAcquire(slot)) {
                    continue;
                }
                Grant grant = waits ? locks.acquire(slot, links.loop(), () -> granted(slot)) : Grant.REFUSED;
                if (grant == Grant.REFUSED) {
                    end(true);
                }
                if (grant != Grant.NOW) {
                    return;
                }
            }
            for (int i = 0; i < terms.length; i++) {
                Shard shard = requests.get(i).shard();
                terms[i] = shard == null ? 0 : shard.term();
                if (shard != null && terms[i] == 0) {
                    end(true);
                    return;
                }
            }
            isTold = true;
            told.accept(this, true);
        }

        private void granted(int slot) {
            if (isEnded) {
                leadership.locks.release(slot);
            } else {
                taken++;
                goOn();
            }
        }

        @Override
        public long term(int request) {
            return terms[request];
        }

        @Override
        public void end(boolean isSettled) {
            isEnded = true;
            while (taken > 0) {
                Request request = requests.get(--taken);
                if (request.shard() != null) {
                    leadership.currentKeys().forget(request.slot());
                    leadership.doubt(request.shard(), isSettled ? 0 : terms[taken]);
                }
                if (!repeatsSlot(taken)) {
                    leadership.locks.release(request.slot());
                }
            }
            if (!isTold) {
                isTold = true;
                told.accept(this, false);
            }
        }
    }

    private void end(Name name, boolean isSettled) {
        Lent lent = grants.remove(name);
        if (lent != null) {
            lent.end(isSettled);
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
                end(name, false);
            }
        });
        looksSoon = false;
        lookSoon();
    }
}
