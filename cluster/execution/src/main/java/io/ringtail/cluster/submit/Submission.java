package io.ringtail.cluster.submit;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replication.Proposer;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Routes;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BlindWrite}s of one client in one turn. Each leader gets its part in one message. The client's pipeline
 * does not wait meanwhile, and writes of one slot keep their order.
 *
 * <p>A write is never repeated on a guess. If its leader is lost, it waits until the term is over, so that it cannot
 * take effect any more, and reads its key. If the key has not changed since, the write is submitted again. If the key
 * has the value, the write is done. Otherwise its outcome stays unknown. Confined to its loop.
 */
public final class Submission {

    /** The largest record that is submitted. For a larger one the command borrows the lock. */
    public static final int RECORD_BYTES_MAX = 256 << 10;

    private static final long RETRY_MILLIS = 5;
    private static final BlindWrite.State[] STATES = BlindWrite.State.values();

    /** What {@code WAIT} has to know. */
    public interface Client {
        long name();

        void carriedBy(long memberId, int copies);
    }

    private final ShardLoop at;
    private final Proposer proposer;
    private final LocalShards node;
    private final WriteGroup group;
    private final @Nullable ConsistencyLevel level;
    private final Client client;
    private final List<BlindWrite> gathered = new ArrayList<>();
    private boolean isPlain = true;
    private boolean hasBegun;
    private long deadlineNanos;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int prefetched;

    public Submission(ShardLoop at, Proposer proposer, WriteGroup group, @Nullable ConsistencyLevel level, Client client) {
        this.at = at;
        this.proposer = proposer;
        this.node = at.node;
        this.group = group;
        this.level = level;
        this.client = client;
    }

    public boolean isOpen() {
        return !hasBegun;
    }

    public int size() {
        return gathered.size();
    }

    public void add(Key key, Record record, int replyIndex) {
        BlindWrite write = new BlindWrite(at.message.beginBare().writeKey(key).writeRecord(record).toByteArray());
        write.slot = key.slot();
        write.replyIndex = replyIndex;
        isPlain &= node.shards().isPlain(key, level, true);
        gathered.add(write);
        at.countOwnCommand(write.slot);
        group.began();
        at.memory.add(write.memoryBytes());
    }

    public void begin() {
        hasBegun = true;
        deadlineNanos = at.nanosIn(at.patienceMillis());
        if (isPlain) {
            send(gathered);
        } else {
            // Writes that went past the leader may have later versions. A read moves this node's clock above them.
            List<BlindWrite> all = List.copyOf(gathered);
            Set<BlindWrite> unread = new HashSet<>(all);
            WrittenKeys.read(at, level, all, true, (write, _) -> unread.remove(write), () -> {
                Part failed = new Part(0);
                failed.failure = new Failure.Refused("too few replicas have answered");
                all.stream().filter(unread::contains).forEach(failed::end);
                send(all.stream().filter(write -> !unread.contains(write)).toList());
            });
        }
        gathered.clear();
    }

    private void send(List<BlindWrite> writes) {
        Routes routes = node.routes();
        Shards shards = node.shards();
        List<Part> parts = new ArrayList<>(3);
        int touched = 0;
        for (int i = 0; i < writes.size(); i++) {
            touched += node.locks.prefetch(writes.get(i).slot);
        }
        prefetched = touched;
        for (int i = 0; i < writes.size(); i++) {
            BlindWrite write = writes.get(i);
            Shards.Table table = shards.soleTable() instanceof Shards.Table sole ? sole : shards.table(write.key(at.key));
            int partition = write.slot / shards.slotsEach();
            write.term = table.servingTerm(partition);
            long leaderId = node.selfId;
            if (write.term == 0) {
                Claim claim = routes.of(table.seats[partition].shard());
                write.term = claim == null ? 0 : claim.term();
                leaderId = claim == null || !claim.isServing() ? 0 : claim.memberId();
            }
            Part part = partFor(parts, leaderId);
            part.writes.add(write);
            part.copies = Math.min(part.copies, table.councils[partition].majority());
        }
        parts.forEach(Part::send);
    }

    private Part partFor(List<Part> parts, long leaderId) {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).leaderId == leaderId) {
                return parts.get(i);
            }
        }
        parts.add(new Part(leaderId));
        return parts.getLast();
    }

    /** The writes for one leader, or those that have none. */
    private final class Part implements Calls.Callback {
        final long leaderId;
        final List<BlindWrite> writes = new ArrayList<>();
        int copies = Integer.MAX_VALUE;

        /** The leader's versions are later. */
        private final long sentHlc = node.clock.nowHlc();

        private @Nullable Failure failure;

        Part(long leaderId) {
            this.leaderId = leaderId;
        }

        void send() {
            RequestTrace trace = group.trace();
            if (trace != null) {
                Claim.trace(trace, node.routes().of(node.shards().of(writes.getFirst().key(at.key))));
            }
            if (leaderId == node.selfId) {
                new SubmittedWrites(at, proposer, writes, level, group, this::answered).begin();
            } else if (leaderId == 0 || !at.speaksWith(leaderId) || !sendAway()) {
                answered(null);
            }
        }

        private boolean sendAway() {
            try {
                MessageWriter out = Calls.begin(at.message, MessageType.SUBMIT);
                out.writeLong(sentHlc).writeLong(client.name()).writeText(level == null ? "" : level.name());
                writes.forEach(write -> out.writeBytes(write.bytes, 0, write.bytes.length).writeLong(write.term));
                return at.calls.send(leaderId, out, at.patienceMillis(), this);
            } catch (OutOfMemoryError e) {
                return false;
            }
        }

        @Override
        public boolean asksLeader() {
            return true;
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader in) {
            long hlc = in.readLong();
            String told = in.readText(SubmittedWrites.MAX_TEXT_SIZE);
            writes.forEach(write -> write.state = STATES[in.readVarint(STATES.length - 1)]);
            if (hlc > node.clock.nowHlc()) {
                node.clock.observe(hlc);
            }
            answered(told.isEmpty() ? null : FailureTexts.parse(told));
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            boolean repeats = node.has(Flaw.UNKNOWN_WRITE_REPEATED);
            writes.forEach(write -> write.state = repeats ? BlindWrite.State.UNDONE : BlindWrite.State.UNKNOWN);
            answered(null);
        }

        private void answered(@Nullable Failure told) {
            failure = told;
            int done = 0;
            for (int i = 0; i < writes.size(); i++) {
                done += writes.get(i).state == BlindWrite.State.DONE ? 1 : 0;
            }
            if (done > 0 && leaderId != node.selfId) {
                client.carriedBy(leaderId, copies);
            }
            if (done == writes.size()) {
                writes.forEach(this::end);
            } else {
                endAllBut(write -> write.state != BlindWrite.State.DONE);
                at.later(RETRY_MILLIS, this::retry);
            }
        }

        /** Ends writes as they stand. One that is kept ends too if a later one of its slot may have had its effect. */
        private void endAllBut(Predicate<BlindWrite> keeps) {
            BitSet passed = new BitSet();
            List<BlindWrite> kept = new ArrayList<>();
            for (BlindWrite write : writes.reversed()) {
                int slot = write.slot;
                if (!passed.get(slot) && keeps.test(write)) {
                    kept.add(write);
                } else {
                    passed.set(slot, passed.get(slot) || write.state != BlindWrite.State.UNDONE);
                    end(write);
                }
            }
            writes.clear();
            writes.addAll(kept.reversed());
        }

        private void retry() {
            boolean isRefused = failure != null && !failure.isOutcomeUnknown();
            boolean goesOn = !isRefused && node.isActive() && !at.isPast(deadlineNanos);
            endAllBut(write -> goesOn && canSucceed(write));
            List<BlindWrite> unknown =
                    writes.stream().filter(write -> write.state == BlindWrite.State.UNKNOWN).toList();
            Map<Shard, Long> open = new LinkedHashMap<>();
            unknown.forEach(write -> open.put(node.shards().of(write.key(at.key)), write.term));
            open.entrySet().removeIf(each -> each.getKey().established() > each.getValue());
            if (!open.isEmpty()) {
                at.askToRenew(open);
                at.later(RETRY_MILLIS, this::retry);
                return;
            }
            WrittenKeys.read(at, level, unknown, false, this::judge, () -> {
                acceptOverwritten();
                if (writes.stream().anyMatch(write -> write.state == BlindWrite.State.DONE)) {
                    client.carriedBy(leaderId, copies);
                }
                endAllBut(write -> write.state == BlindWrite.State.UNDONE);
                Submission.this.send(writes);
            });
        }

        private boolean canSucceed(BlindWrite write) {
            Shards shards = node.shards();
            Shards.Seat seat = shards.seat(write.key(at.key));
            ConsistencyLevel asked = shards.level(at.key, level, true);
            // A read tells only whether a majority has it.
            boolean isJudged = asked.scope() != ConsistencyLevel.Scope.EACH
                    && seat.replicas().required(asked) <= seat.council().majority();
            return seat.council().hasMajority(at::reaches) && (write.state == BlindWrite.State.UNDONE || isJudged);
        }

        private void judge(BlindWrite write, Record found) {
            Record own = new Record();
            write.read(new Key(), own);
            if (found.maxHlc() <= sentHlc && sentHlc > at.data.closedThrough()) {
                write.state = BlindWrite.State.UNDONE;
            } else if (!found.isCausal() && found.hasValue() && found.isTombstone() == own.isTombstone()
                    && found.expireAtMillis() == own.expireAtMillis() && Arrays.equals(found.value(), own.value())) {
                write.state = BlindWrite.State.DONE;
            }
        }

        /** A write counts as done if a later write of its key is done. No reader can tell that it was left out. */
        private void acceptOverwritten() {
            Set<ByteBuffer> written = new HashSet<>();
            for (BlindWrite write : writes.reversed()) {
                Key key = write.key(new Key());
                ByteBuffer name = ByteBuffer.wrap(key.bytes(), 0, key.size());
                if (write.state == BlindWrite.State.DONE) {
                    written.add(name);
                } else if (write.state == BlindWrite.State.UNKNOWN && written.contains(name)) {
                    write.state = BlindWrite.State.DONE;
                }
            }
        }

        private void end(BlindWrite write) {
            at.memory.add(-write.memoryBytes());
            // The leader tells one failure for all writes. It may not fit this write's state.
            Failure ifUndone = failure != null && !failure.isOutcomeUnknown() ? failure : Failure.NO_LEADER;
            Failure ifUnknown = failure != null && failure.isOutcomeUnknown() ? failure : Failure.LEADER_LOST;
            switch (write.state) {
                case DONE -> group.ended();
                case UNDONE -> group.failed(write.replyIndex, ifUndone);
                case UNKNOWN -> group.failed(write.replyIndex, ifUnknown);
            }
        }
    }
}
