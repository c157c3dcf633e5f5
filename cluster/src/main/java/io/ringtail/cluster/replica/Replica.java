package io.ringtail.cluster.replica;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves one loop's share of what other coordinators ask of this node as a replica: {@code WRITE}, {@code READ},
 * {@code CONFIRM}, {@code CLEAR} and {@code SCAN}.
 *
 * <p>Called by the loop for each request, and at the end of its turn: what a turn's requests wrote is handed to the
 * commit log in one piece, and only then, and when the log is as durable as its policy asks for, do the answers go.
 * With {@code appendfsync always} reads wait with them: nobody is shown what may yet be lost in a power cut.
 *
 * <p>A request of another epoch than this node's is refused as a whole, and whichever node is behind gets to know. What
 * cannot be told without waiting for the disk is done on another thread; for a write the whole answer waits for it, for
 * a read the coordinator is told which keys it may ask for again.
 *
 * <p>Layouts: {@code docs/formats/node-protocol.md}. Confined to the loop.
 *
 * <p>Long because what all its requests have in common, epochs, the turn's end and the wait for the disk, is easier to
 * check side by side than apart.
 */
public final class Replica implements AutoCloseable {
    /** Entries of one request. */
    public static final int MAX_ENTRIES = 1 << 16;

    /** Of a write's entry: it is kept for a member that cannot be reached, whose id follows. */
    public static final int ENTRY_STANDS_IN = 1;
    /**
     * Of a write's entry: a client writes it just now, and it may be given another version. Without it, it is a copy of
     * what others have had.
     */
    public static final int ENTRY_NEW = 2;
    /**
     * Of a write's entry: in place of the record there is a change of a part of the value that the replica is to hold.
     * From {@link ProtocolVersion#PATCHES} on.
     */
    public static final int ENTRY_PATCH = 4;
    /** Of a write's entry: the two bits from this one on are its {@link WriteKind}. Older replicas ignore them. */
    public static final int ENTRY_KIND_SHIFT = 3;
    /** Of a read's entry: only the versions are wanted. */
    public static final int ENTRY_DIGEST = 1;
    /** Of a read's entry: the answer may wait for the disk. */
    public static final int ENTRY_MAY_BLOCK = 2;
    /**
     * Of a read's entry: of a value that is large only the size is wanted. A replica that does not know this flag sends
     * the value.
     */
    public static final int ENTRY_LEAVES_VALUE = 4;

    /** Of a read's entry: it is part of a majority, and waits for {@link UnappliedKeys}. */
    public static final int ENTRY_STRICT = 8;

    /**
     * In a read's answer: the versions; the record; to be asked again with {@link #ENTRY_MAY_BLOCK}; the disk failed;
     * the record without its value.
     */
    public static final int ANSWER_DIGEST = 0;
    public static final int ANSWER_RECORD = 1;
    public static final int ANSWER_COLD = 2;
    public static final int ANSWER_UNREADABLE = 3;
    public static final int ANSWER_HEADER = 4;

    /** Stands before one of those: the replica may have forgotten writes of the key. */
    public static final int ANSWER_AMNESIA = 5;

    /**
     * In a write's answer, in place of the hybrid time that hides an entry: it is too far ahead of this node's clock;
     * this node has no room for the hint, or for a write of this kind.
     */
    public static final long REFUSED_FOR_CLOCK = -1;
    public static final long REFUSED_WITHOUT_HINT = -2;
    /**
     * Likewise: this node does not hold, or not in memory, the value that the entry changes a part of, and wants the
     * whole record.
     */
    public static final long REFUSED_WITHOUT_BASE = -3;

    /**
     * Bytes of one answer to a read, the last record not counted. What is left of the keys the coordinator asks for one
     * by one, as if it were on the disk only.
     */
    private static final int MAX_ANSWER_BYTES = 4 << 20;

    /** Values up to this are sent to who could do without. */
    private static final int SMALL_VALUE_BYTES = 4096;

    /** An own array that a record may keep after an answer. */
    private static final int KEPT_RECORD_BYTES = 1 << 20;

    /** Larger values are read for others beside the loop, one after the other, as there is memory for them. */
    private static final int LARGE_VALUE_BYTES = 1 << 20;

    private static final int MEMORY_LOOK_MILLIS = 10;
    /** How often it is looked for before a large value is read all the same. */
    private static final int MEMORY_LOOKS = 200;

    /** Answers that wait for the log's sync; beyond, the loop answers that it takes no more. */
    private static final int MAX_HELD = 1 << 16;

    private static final int SPARES_MAX = 64;
    private static final int LARGE_SPARES_MAX = 2;
    private static final int SMALL_REPLY_BYTES = 16 << 10;

    /** An answer on its way, once the turn that it belongs to is durable. */
    private static final class Reply {
        final MessageWriter message = new MessageWriter();
        ReplyPath path;
        long id;
        MessageType type = MessageType.READ_REPLY;
        long position;
        /** Whether it says of a record that this node keeps a hint for another. */
        boolean standsIn;
        /** That the log of the hints must be durable up to. */
        long hintPosition;
        /** What it is counted for as part of what clients may take: it brings a large value. */
        long countedBytes;

        Reply(ReplyPath path) {
            this.path = path;
        }

        boolean isOfRead() {
            return type != MessageType.WRITE_REPLY && type != MessageType.CLEAR_REPLY;
        }
    }

    /** A request that waits for values to be copied before parts of them are changed. */
    private static final class Unfinished {
        final Reply reply;
        final long epoch;
        final int countAt;
        int refused;
        /** Changes that have not been made; one more until the whole request has been read. */
        int awaited = 1;
        boolean isOfOldEpoch;
        @Nullable List<ColdWrite> cold;

        Unfinished(Reply reply, long epoch, int countAt) {
            this.reply = reply;
            this.epoch = epoch;
            this.countAt = countAt;
        }
    }

    /** Writes of one request whose outcome only the disk can tell. */
    private record ColdWrite(int index, Key key, Record record, long standsFor, boolean isNew) {}

    private final ReplicaData data;
    private final RingView ringView;
    private final ReplicaClock clock;
    private final HintSink hints;
    private final MemoryBudget memory;
    private final ValuePart beginning = new ValuePart().bytes(0, LARGE_VALUE_BYTES - 1);
    private final Loop loop;
    private final Runnable beginTurn;
    /**
     * A few entries of a request ahead: the memory that their keys lie in is asked for at once, not one key after the
     * other.
     */
    private final Key[] keys = new Key[ReplicaData.PREFETCH_MAX];

    private final Record[] records = new Record[ReplicaData.PREFETCH_MAX];
    private final ValuePatch[] patches = new ValuePatch[ReplicaData.PREFETCH_MAX];
    private final Digest[] digests = new Digest[ReplicaData.PREFETCH_MAX];
    private final int[] entryFlags = new int[ReplicaData.PREFETCH_MAX];
    private final long[] standsFor = new long[ReplicaData.PREFETCH_MAX];
    private Record record = new Record();
    private final Digest digest = new Digest();
    private final PatchesBehindCopies behindCopies;
    private List<Reply> replies = new ArrayList<>();
    private final ArrayDeque<Reply> held = new ArrayDeque<>();
    private final ArrayDeque<Reply> spare = new ArrayDeque<>();
    private long durablePosition;
    private long durableHintPosition;
    /** What came of handing this turn's hints to their log. */
    private long turnHintPosition;

    private @Nullable String turnHintFailure;

    /** One whose memory nobody bounds. */
    public Replica(ReplicaData data, RingView ringView, ReplicaClock clock, HintSink hints, Loop loop, Runnable beginTurn) {
        this(data, ringView, clock, hints, MemoryBudget.UNLIMITED, loop, beginTurn);
    }

    /** @param beginTurn called when there is something for the end of the turn, so that there will be one */
    public Replica(
            ReplicaData data, RingView ringView, ReplicaClock clock, HintSink hints, MemoryBudget memory, Loop loop, Runnable beginTurn) {
        this.memory = memory;
        this.data = data;
        this.ringView = ringView;
        this.clock = clock;
        this.hints = hints;
        this.loop = loop;
        this.beginTurn = beginTurn;
        this.behindCopies = new PatchesBehindCopies(data, loop);
        Arrays.setAll(keys, i -> new Key());
        Arrays.setAll(records, i -> new Record());
        Arrays.setAll(patches, i -> new ValuePatch());
        Arrays.setAll(digests, i -> new Digest());
    }

    /** Serves a request; false when it is of a type that is not a replica's. {@code body} stands behind the type. */
    public boolean request(ReplyPath from, MessageType type, MessageReader body) {
        switch (type) {
            case WRITE -> write(from, body);
            case READ -> read(from, body);
            case CONFIRM -> confirm(from, body);
            case CLEAR -> clear(from, body);
            case SCAN -> scan(from, body);
            default -> {
                return false;
            }
        }
        return true;
    }

    private Reply reply(ReplyPath from, MessageType type, long id) {
        Reply reply = spare.poll();
        if (reply == null) {
            reply = new Reply(from);
        }
        reply.path = from;
        reply.id = id;
        reply.type = type;
        reply.position = 0;
        reply.standsIn = false;
        reply.hintPosition = 0;
        Calls.beginReply(reply.message, type, id);
        return reply;
    }

    private void atTurnEnd(Reply reply) {
        beginTurn.run();
        replies.add(reply);
    }

    /** Why a request is refused as a whole; null when it is not. */
    @Nullable ReplyStatus refusal(ReplyPath from, long epoch, long hlc) {
        ReplyStatus refusal = refusalOfEpoch(ringView, from, epoch);
        return refusal == null && clock.isTooFarAhead(hlc) ? ReplyStatus.CLOCK : refusal;
    }

    /** Why a request that was planned on the ring of {@code epoch} is refused; null when it is not. */
    public static @Nullable ReplyStatus refusalOfEpoch(RingView ringView, ReplyPath from, long epoch) {
        // Frozen before the ring is read: so no epoch can come about unseen in between.
        boolean frozen = ringView.isFrozen();
        long own = ringView.ring().epoch();
        if (epoch < own) {
            return ReplyStatus.STALE_EPOCH;
        }
        if (epoch > own) {
            ringView.heardOfEpoch(from.memberId(), epoch);
            return ReplyStatus.BEHIND;
        }
        return frozen ? ReplyStatus.FROZEN : null;
    }

    void refuse(ReplyPath from, MessageType type, long id, ReplyStatus status, String why) {
        Reply reply = reply(from, type, id);
        writeRefusal(reply.message, status, why);
        atTurnEnd(reply);
    }

    private void writeRefusal(MessageWriter out, ReplyStatus status, String why) {
        out.writeByte(status.ordinal()).writeLong(ringView.ring().epoch()).writeText(why);
    }

    // ---- writes

    private void write(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        write(from, id, epoch, body.readLong(), body);
    }

    /**
     * Merges entries, as those of a {@code WRITE}.
     *
     * @param id of the answer
     * @param body stands at the number of entries
     */
    void write(ReplyPath from, long id, long epoch, long hlc, MessageReader body) {
        // Under the lock under which this node would look whether it is empty: a write is refused, or seen there.
        data.lock(stripesOfWrites(body));
        try {
            ReplyStatus refusal = refusal(from, epoch, hlc);
            if (refusal != null) {
                refuse(from, MessageType.WRITE_REPLY, id, refusal, "");
                return;
            }
            merge(from, id, epoch, hlc, body);
        } finally {
            data.unlock();
        }
    }

    private void merge(ReplyPath from, long id, long epoch, long hlc, MessageReader body) {
        int bytes = body.remaining();
        String ofDisk = data.refusal(WriteKind.ADDS, bytes);
        boolean takesSome = ofDisk != null && hasWriteWithRoom(body);
        String why = held.size() + behindCopies.count() > MAX_HELD
                ? "too many writes wait for the disk"
                : takesSome ? null : ofDisk;
        if (why != null) {
            refuse(from, MessageType.WRITE_REPLY, id, ReplyStatus.REFUSED, why);
            return;
        }
        Reply reply = reply(from, MessageType.WRITE_REPLY, id);
        MessageWriter out = reply.message;
        out.writeByte(ReplyStatus.DONE.ordinal());
        int countAt = out.size();
        out.writeInt(0);
        int refused = 0;
        List<ColdWrite> cold = null;
        Unfinished unfinished = null;
        int count = count(body);
        clock.observe(hlc);
        long greatestTaken = clock.greatestTaken();
        for (int first = 0; first < count; first += ReplicaData.PREFETCH_MAX) {
            int ahead = Math.min(ReplicaData.PREFETCH_MAX, count - first);
            readWrites(body, ahead);
            for (int i = 0; i < ahead; i++) {
                Key key = keys[i];
                Record version = records[i];
                boolean isPatch = (entryFlags[i] & ENTRY_PATCH) != 0;
                if (Long.compareUnsigned(isPatch ? patches[i].hlc() : version.maxHlc(), greatestTaken) > 0) {
                    // From a clock that is far ahead; taken once, it would hide every later write.
                    writeRefused(out, first + i, REFUSED_FOR_CLOCK, -1);
                    refused++;
                    continue;
                }
                if (takesSome && !hasRoom(entryFlags[i], bytes)) {
                    writeRefused(out, first + i, REFUSED_WITHOUT_HINT, -1);
                    refused++;
                    continue;
                }
                if (isPatch && behindCopies.mustWait(key, patches[i])) {
                    unfinished = unfinished == null ? new Unfinished(reply, epoch, countAt) : unfinished;
                    patchLater(unfinished, first + i, copy(key), PatchesBehindCopies.copyOf(patches[i]));
                    continue;
                }
                if (isPatch) {
                    refused += patch(key, patches[i], out, first + i) ? 0 : 1;
                    continue;
                }
                boolean isNew = (entryFlags[i] & ENTRY_NEW) != 0;
                switch (data.accept(key, version, isNew)) {
                    case ACCEPTED -> {
                        if (standsFor[i] != 0 && !standIn(reply, standsFor[i], key, version)) {
                            writeRefused(out, first + i, REFUSED_WITHOUT_HINT, -1);
                            refused++;
                        }
                    }
                    case REFUSED -> {
                        writeRefused(out, first + i, data.refusedHlc(), data.refusedActor());
                        refused++;
                    }
                    case COLD -> {
                        cold = cold == null ? new ArrayList<>() : cold;
                        cold.add(new ColdWrite(first + i, copy(key), new Record().copyOf(version), standsFor[i], isNew));
                    }
                }
            }
        }
        body.finish();
        if (unfinished == null) {
            finish(reply, epoch, countAt, refused, cold);
        } else {
            unfinished.refused += refused;
            unfinished.cold = cold;
            finishIfDone(unfinished);
        }
    }

    /** Whether a full disk takes any entry of a request. Leaves the body where it stands. */
    private boolean hasWriteWithRoom(MessageReader body) {
        int bytes = body.remaining();
        MessageReader ahead = new MessageReader().wrap(body.array(), body.skip(0), bytes);
        for (int left = count(ahead); left > 0; left--) {
            readWrites(ahead, 1);
            if (hasRoom(entryFlags[0], bytes)) {
                return true;
            }
        }
        return false;
    }

    private long stripesOfWrites(MessageReader body) {
        if (!data.isStriped() || body.remaining() > Stripes.BYTES_MAX) {
            return Stripes.ALL;
        }
        MessageReader ahead = new MessageReader().wrap(body.array(), body.skip(0), body.remaining());
        long stripes = Stripes.ANY;
        for (int left = count(ahead); left > 0 && stripes != Stripes.ALL; left--) {
            readWrites(ahead, 1);
            stripes |= Stripes.of(keys[0]);
        }
        return stripes;
    }

    private boolean hasRoom(int flags, int requestBytes) {
        WriteKind kind = WriteKind.ofBits(flags >> ENTRY_KIND_SHIFT);
        return kind != WriteKind.ADDS && data.refusal(kind, requestBytes) == null;
    }

    private void finish(Reply reply, long epoch, int countAt, int refused, @Nullable List<ColdWrite> cold) {
        reply.message.setInt(countAt, refused);
        if (cold == null) {
            atTurnEnd(reply);
        } else {
            acceptCold(reply, epoch, countAt, refused, cold);
        }
    }

    private void finishIfDone(Unfinished unfinished) {
        if (--unfinished.awaited > 0) {
            return;
        }
        Reply reply = unfinished.reply;
        if (unfinished.isOfOldEpoch) {
            refuse(reply.path, MessageType.WRITE_REPLY, reply.id, ReplyStatus.STALE_EPOCH, "");
        } else {
            finish(reply, unfinished.epoch, unfinished.countAt, unfinished.refused, unfinished.cold);
        }
    }

    /** Changes a part of a value once that has been copied, if the request is still of this node's epoch. */
    private void patchLater(Unfinished unfinished, int index, Key key, ValuePatch patch) {
        unfinished.awaited++;
        memory.add(patch.size());
        behindCopies.add(key, patch, () -> {
            memory.add(-patch.size());
            data.lock(Stripes.of(key));
            try {
                if (ringView.isFrozen() || ringView.ring().epoch() != unfinished.epoch) {
                    unfinished.isOfOldEpoch = true;
                } else if (!patch(key, patch, unfinished.reply.message, index)) {
                    unfinished.refused++;
                }
            } finally {
                data.unlock();
            }
            finishIfDone(unfinished);
        });
    }

    /** Changes a part of a value; false when that is refused. */
    private boolean patch(Key key, ValuePatch patch, MessageWriter out, int index) {
        switch (data.patch(key, patch)) {
            case ACCEPTED -> {
                return true;
            }
            case REFUSED -> writeRefused(out, index, data.refusedHlc(), data.refusedActor());
            case COLD -> writeRefused(out, index, REFUSED_WITHOUT_BASE, -1);
        }
        return false;
    }

    /**
     * Keeps a hint for the member that this node stands in for. Without one a record would never come to whom it is
     * for: then it is refused.
     */
    private boolean standIn(Reply reply, long target, Key key, Record version) {
        if (!hints.add(target, key, version)) {
            return false;
        }
        reply.standsIn = true;
        return true;
    }

    private void readWrites(MessageReader body, int count) {
        for (int i = 0; i < count; i++) {
            entryFlags[i] = body.readByte();
            standsFor[i] = (entryFlags[i] & ENTRY_STANDS_IN) != 0 ? body.readLong() : 0;
            body.readKey(keys[i]);
            if ((entryFlags[i] & ENTRY_PATCH) == 0) {
                body.readRecord(records[i]);
            } else if (standsFor[i] == 0) {
                body.readPatch(patches[i]);
            } else {
                throw new MalformedMessageException("a part of a value for one who stands in");
            }
        }
        prefetch(count, true);
    }

    private void prefetch(int count, boolean values) {
        if (count > 1) {
            data.prefetch(keys, count, values);
        }
    }

    private static int count(MessageReader body) {
        int count = body.readInt();
        if (count < 0 || count > MAX_ENTRIES) {
            throw new MalformedMessageException(count + " entries, the limit is " + MAX_ENTRIES);
        }
        return count;
    }

    /**
     * Throws unless it is what a {@code WRITE} of so many entries can be answered.
     *
     * @throws MalformedMessageException when it is not
     */
    static void checkWriteReply(MessageReader body, int entries) {
        if (ReplyStatus.of(body.readByte()) != ReplyStatus.DONE) {
            long ignored = body.readLong();
            int text = body.skip(body.readVarint(body.remaining()));
        } else {
            int refused = body.readInt();
            if (refused < 0 || refused > entries) {
                throw new MalformedMessageException(refused + " refusals of " + entries + " writes");
            }
            for (int i = 0; i < refused; i++) {
                int index = body.readVarint(entries - 1);
                int times = body.skip(2 * Long.BYTES);
            }
        }
        body.finish();
    }

    private static void writeRefused(MessageWriter out, int index, long hlc, long actor) {
        out.writeVarint(index).writeLong(hlc).writeLong(actor);
    }

    private static Key copy(Key key) {
        return new Key().setEncoded(key.bytes(), 0, key.size());
    }

    /**
     * Finishes a request's cold writes on a thread that may wait; reads first, without the lock that everybody else
     * needs.
     */
    private void acceptCold(Reply reply, long epoch, int countAt, int refusedSoFar, List<ColdWrite> cold) {
        boolean taken = loop.offload(() -> {
            String failure = null;
            ReplyStatus status = ReplyStatus.REFUSED;
            int refused = refusedSoFar;
            for (ColdWrite write : cold) {
                ReplicaData.Settled settled =
                        data.acceptWaiting(write.key, write.record, write.isNew, () -> ringView.ring().epoch() == epoch);
                if (settled == null) {
                    failure = "";
                    status = ReplyStatus.STALE_EPOCH;
                    break;
                }
                if (settled.acceptance() == Acceptance.REFUSED) {
                    writeRefused(reply.message, write.index, settled.refusedHlc(), settled.refusedActor());
                    refused++;
                } else if (settled.acceptance() == Acceptance.COLD) {
                    failure = "the replica cannot read its data";
                } else if (write.standsFor != 0 && !standIn(reply, write.standsFor, write.key, write.record)) {
                    writeRefused(reply.message, write.index, REFUSED_WITHOUT_HINT, -1);
                    refused++;
                }
            }
            String failed = failure;
            ReplyStatus failedWith = status;
            int refusedInAll = refused;
            loop.execute(() -> {
                if (failed == null) {
                    reply.message.setInt(countAt, refusedInAll);
                    atTurnEnd(reply);
                } else {
                    refuse(reply.path, MessageType.WRITE_REPLY, reply.id, failedWith, failed);
                }
            });
        });
        if (!taken) {
            refuse(reply.path, MessageType.WRITE_REPLY, reply.id, ReplyStatus.REFUSED, "too many requests wait for the disk");
        }
    }

    /** A database made void: all of it, whosever it is. */
    private void clear(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        int database = body.readByte();
        body.finish();
        long latest;
        data.lock(Stripes.ALL);
        try {
            ReplyStatus refusal = refusal(from, epoch, hlc);
            String why = data.refusal(WriteKind.URGENT, 0);
            if (refusal != null || why != null) {
                refuse(from, MessageType.CLEAR_REPLY, id, refusal == null ? ReplyStatus.REFUSED : refusal, why == null ? "" : why);
                return;
            }
            latest = clock.nowHlc();
            clock.observe(hlc);
            data.clear(database, hlc);
        } finally {
            data.unlock();
        }
        Reply reply = reply(from, MessageType.CLEAR_REPLY, id);
        reply.message.writeByte(ReplyStatus.DONE.ordinal()).writeLong(latest);
        atTurnEnd(reply);
    }

    // ---- reads

    private void read(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        ReplyStatus refusal = refusal(from, epoch, hlc);
        if (refusal != null && refusal != ReplyStatus.CLOCK) {
            refuse(from, MessageType.READ_REPLY, id, refusal, "");
            return;
        }
        clock.observe(hlc);
        Reply reply = reply(from, MessageType.READ_REPLY, id);
        MessageWriter out = reply.message;
        out.writeByte(ReplyStatus.DONE.ordinal());
        int count = count(body);
        List<Integer> waiting = null;
        List<Key> waitingKeys = null;
        long waitingBytes = 0;
        out.writeInt(count);
        for (int first = 0; first < count; first += ReplicaData.PREFETCH_MAX) {
            int ahead = Math.min(ReplicaData.PREFETCH_MAX, count - first);
            readReads(body, ahead);
            for (int i = 0; i < ahead; i++) {
                int flags = entryFlags[i];
                if (hasAmnesia(from, keys[i].token(), keys[i].token())) {
                    out.writeByte(ANSWER_AMNESIA);
                }
                if (out.size() > MAX_ANSWER_BYTES && (flags & (ENTRY_DIGEST | ENTRY_MAY_BLOCK | ENTRY_LEAVES_VALUE)) == 0) {
                    out.writeByte(ANSWER_COLD);
                    continue;
                }
                if (!read(keys[i], flags)) {
                    if ((flags & ENTRY_MAY_BLOCK) == 0) {
                        out.writeByte(ANSWER_COLD);
                        continue;
                    }
                    // A request that may wait is about one key.
                    waiting = waiting == null ? new ArrayList<>() : waiting;
                    waitingKeys = waitingKeys == null ? new ArrayList<>() : waitingKeys;
                    waiting.add(flags);
                    waitingKeys.add(copy(keys[i]));
                    waitingBytes = record.isPart() ? record.wholeValueSize() : 0;
                    continue;
                }
                if (waiting != null) {
                    throw new MalformedMessageException("a read that may wait is not the last of its request");
                }
                answer(out, flags, record, digest);
            }
        }
        body.finish();
        if (record.size() > KEPT_RECORD_BYTES) {
            record = new Record();
        }
        if (waiting == null || waitingKeys == null) {
            atTurnEnd(reply);
        } else {
            readLater(reply, waiting, waitingKeys, waitingBytes);
        }
    }

    /** An older coordinator cannot count such answers, so it gets plain ones. */
    private boolean hasAmnesia(ReplyPath asker, long fromToken, long throughToken) {
        return ringView.amnesia().covers(ringView.ring(), fromToken, throughToken)
                && asker.version() >= ProtocolVersion.AMNESIA;
    }

    private void readLater(Reply reply, List<Integer> flags, List<Key> keys, long bytes) {
        boolean isStrict = (flags.getFirst() & ENTRY_STRICT) != 0;
        whenApplied(reply, isStrict, keys.getFirst().token(), () -> readCold(reply, flags, keys, bytes, MEMORY_LOOKS));
    }

    private void whenApplied(Reply reply, boolean waits, long token, Runnable read) {
        if (!waits || !data.unapplied().mayHave(token)) {
            read.run();
            return;
        }
        data.unapplied().await(token, loop, isSettled -> {
            if (isSettled) {
                read.run();
            } else {
                refuse(reply.path, reply.type, reply.id, ReplyStatus.REFUSED, UnappliedKeys.UNSETTLED);
            }
        });
    }

    /** Reads what an entry asks for; false when that would have to wait for the disk. */
    private boolean read(Key key, int flags) {
        Record ignored = record.clear();
        if ((flags & ENTRY_STRICT) != 0 && data.unapplied().mayHave(key.token())) {
            return false;
        }
        if ((flags & (ENTRY_DIGEST | ENTRY_LEAVES_VALUE)) == 0) {
            return data.read(key, record, beginning) && !record.isPart();
        }
        return data.readVersions(key, record) && (!isSmallPart(flags, record) || data.read(key, record));
    }

    /** Whether a value was not read that is to be sent. */
    private static boolean isSmallPart(int flags, Record read) {
        return (flags & ENTRY_DIGEST) == 0 && read.isPart() && read.wholeValueSize() <= SMALL_VALUE_BYTES;
    }

    private void readReads(MessageReader body, int count) {
        for (int i = 0; i < count; i++) {
            entryFlags[i] = body.readByte();
            body.readKey(keys[i]);
        }
        prefetch(count, true);
    }

    private static void answer(MessageWriter out, int flags, Record record, Digest digest) {
        if ((flags & ENTRY_DIGEST) != 0) {
            out.writeByte(ANSWER_DIGEST);
            digest.set(record).write(out);
        } else if (record.isPart()) {
            out.writeByte(ANSWER_HEADER);
            out.writeHeader(record);
        } else {
            out.writeByte(ANSWER_RECORD);
            out.writeRecord(record);
        }
    }

    private void readCold(Reply reply, List<Integer> flags, List<Key> keys, long bytes, int looks) {
        if (looks > 0 && !memory.hasRoomFor(bytes)) {
            loop.schedule(() -> readCold(reply, flags, keys, bytes, looks - 1), MEMORY_LOOK_MILLIS);
            return;
        }
        memory.add(bytes);
        reply.countedBytes = bytes;
        boolean taken = loop.offload(() -> {
            Record found = new Record();
            Digest itsDigest = new Digest();
            for (int i = 0; i < keys.size(); i++) {
                int at = reply.message.size();
                try {
                    boolean leavesValue = (flags.get(i) & (ENTRY_DIGEST | ENTRY_LEAVES_VALUE)) != 0;
                    data.readWaiting(keys.get(i), found, leavesValue ? ValuePart.NONE : ValuePart.ALL);
                    if (isSmallPart(flags.get(i), found)) {
                        data.readWaiting(keys.get(i), found);
                    }
                    answer(reply.message, flags.get(i), found, itsDigest);
                } catch (IOException | OutOfMemoryError e) {
                    reply.message.truncate(at);
                    reply.message.writeByte(ANSWER_UNREADABLE);
                }
            }
            loop.execute(() -> atTurnEnd(reply));
        });
        if (!taken) {
            uncount(reply);
            refuse(reply.path, MessageType.READ_REPLY, reply.id, ReplyStatus.REFUSED, "too many requests wait for the disk");
        }
    }

    private void uncount(Reply reply) {
        memory.add(-reply.countedBytes);
        reply.countedBytes = 0;
    }

    /**
     * Names the keys of which this node does not hold just the versions that the coordinator holds, or cannot tell
     * without waiting for the disk.
     */
    private void confirm(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        ReplyStatus refusal = refusal(from, epoch, hlc);
        if (refusal != null && refusal != ReplyStatus.CLOCK) {
            refuse(from, MessageType.CONFIRM_REPLY, id, refusal, "");
            return;
        }
        clock.observe(hlc);
        Reply reply = reply(from, MessageType.CONFIRM_REPLY, id);
        MessageWriter out = reply.message;
        out.writeByte(ReplyStatus.DONE.ordinal());
        int count = count(body);
        int differingAt = out.size();
        out.writeInt(0);
        int differing = 0;
        for (int first = 0; first < count; first += ReplicaData.PREFETCH_MAX) {
            int ahead = Math.min(ReplicaData.PREFETCH_MAX, count - first);
            for (int i = 0; i < ahead; i++) {
                body.readKey(keys[i]);
                digests[i].read(body);
            }
            prefetch(ahead, false);
            for (int i = 0; i < ahead; i++) {
                long token = keys[i].token();
                if (data.unapplied().mayHave(token) || hasAmnesia(from, token, token) || !holds(keys[i], digests[i])) {
                    out.writeVarint(first + i);
                    differing++;
                }
            }
        }
        body.finish();
        out.setInt(differingAt, differing);
        atTurnEnd(reply);
    }

    private boolean holds(Key key, Digest versions) {
        // Most keys have a value and nothing else.
        return (versions.isOfValue() && data.holds(key, versions.hlc(), versions.actor()))
                || (data.readVersions(key, record) && digest.set(record).isSameAs(versions));
    }

    /** A page of a stretch of keys: always on a thread that may wait, because a walk meets whatever is on the disk. */
    private void scan(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        ReplicaScan.Request request = ReplicaScan.Request.read(body);
        body.finish();
        ReplyStatus refusal = refusal(from, epoch, hlc);
        if (refusal != null && refusal != ReplyStatus.CLOCK) {
            refuse(from, MessageType.SCAN_REPLY, id, refusal, "");
            return;
        }
        clock.observe(hlc);
        Reply reply = reply(from, MessageType.SCAN_REPLY, id);
        whenApplied(reply, request.fromToken() == request.throughToken(), request.fromToken(), () ->
                page(reply, request));
    }

    private void page(Reply reply, ReplicaScan.Request request) {
        boolean isUnsure = hasAmnesia(reply.path, request.fromToken(), request.throughToken());
        boolean tellsHeader = reply.path.version() >= ProtocolVersion.HEADERS_ABOVE;
        boolean taken = loop.offload(() -> {
            String failure = null;
            try {
                reply.message.writeByte((isUnsure ? ReplyStatus.DONE_WITH_AMNESIA : ReplyStatus.DONE).ordinal());
                data.page(request, tellsHeader, reply.message);
            } catch (UncheckedIOException e) {
                failure = "the replica cannot read its data";
            }
            String failed = failure;
            loop.execute(() -> {
                if (failed == null) {
                    atTurnEnd(reply);
                } else {
                    refuse(reply.path, MessageType.SCAN_REPLY, reply.id, ReplyStatus.REFUSED, failed);
                }
            });
        });
        if (!taken) {
            refuse(reply.path, reply.type, reply.id, ReplyStatus.REFUSED, "too many requests wait for the disk");
        }
    }

    // ---- the turn

    /** Whether an answer of this turn counts on hints that were left in it. */
    public boolean awaitsHints() {
        for (int i = 0; i < replies.size(); i++) {
            if (replies.get(i).standsIn) {
                return true;
            }
        }
        return false;
    }

    /**
     * The log of the hints was given what the turn left. Called before {@link #endTurn}.
     *
     * @param position that must be durable before an answer that counts on them may go, 0 when it may as it is
     * @param failure why the log did not take them; null when it did
     */
    public void hintsLogged(long position, @Nullable String failure) {
        turnHintPosition = position;
        turnHintFailure = failure;
    }

    /**
     * Sends the turn's answers, or keeps them until the log is durable up to {@code position} (0: as it is).
     *
     * @param failure why the log did not take what the turn wrote; null when it did
     */
    public void endTurn(long position, @Nullable String failure) {
        data.release();
        if (replies.isEmpty()) {
            return;
        }
        for (int i = 0; i < replies.size(); i++) {
            Reply reply = replies.get(i);
            if (failure != null) {
                takeBack(reply, failure);
            } else if (reply.standsIn && turnHintFailure != null) {
                takeBack(reply, turnHintFailure);
            } else if (reply.standsIn) {
                reply.hintPosition = turnHintPosition;
            }
            reply.position = position;
            if ((held.isEmpty() && isDurable(reply)) || (reply.isOfRead() && !data.readsAwaitSync())) {
                send(reply);
            } else {
                held.add(reply);
            }
        }
        replies.clear();
    }

    private boolean isDurable(Reply reply) {
        return reply.position <= durablePosition && reply.hintPosition <= durableHintPosition;
    }

    /** The log is durable up to {@code position}. Called on the loop. */
    public void durable(long position) {
        durablePosition = Math.max(durablePosition, position);
        sendDurable();
    }

    /** The log of the hints is. */
    public void hintsDurable(long position) {
        durableHintPosition = Math.max(durableHintPosition, position);
        sendDurable();
    }

    private void sendDurable() {
        Reply reply;
        while ((reply = held.peek()) != null && isDurable(reply)) {
            held.poll();
            send(reply);
        }
    }

    /** The log of the hints will not become durable any more: what counts on hints is not acknowledged. */
    public void hintsDurableNoMore(String failure) {
        for (Reply reply : held) {
            if (reply.hintPosition > durableHintPosition) {
                takeBack(reply, failure);
                reply.hintPosition = 0;
            }
        }
        sendDurable();
    }

    /** The log will not become durable any more: writes that wait for it are not acknowledged. */
    public void durableNoMore(String failure) {
        Reply reply;
        while ((reply = held.poll()) != null) {
            takeBack(reply, failure);
            send(reply);
        }
    }

    /** The log did not take what was written: it is not acknowledged. */
    private void takeBack(Reply reply, String failure) {
        if (!reply.isOfRead()) {
            Calls.beginReply(reply.message, reply.type, reply.id);
            writeRefusal(reply.message, ReplyStatus.REFUSED, failure);
        }
    }

    private void send(Reply reply) {
        long millis = reply.type == MessageType.WRITE_REPLY ? data.throttleMillis() : 0;
        if (millis == 0) {
            sendNow(reply);
            return;
        }
        loop.schedule(
                () -> {
                    beginTurn.run();
                    sendNow(reply);
                },
                millis);
    }

    private void sendNow(Reply reply) {
        reply.path.send(reply.message.bytes(), 0, reply.message.size());
        reply.message.sent();
        uncount(reply);
        // Each spare keeps its buffer, so only the first few may be large.
        if (spare.size() < (reply.message.bytes().length > SMALL_REPLY_BYTES ? LARGE_SPARES_MAX : SPARES_MAX)) {
            spare.add(reply);
        }
    }

    /** Answers that wait for the disk. */
    public int heldCount() {
        return held.size();
    }

    @Override
    public void close() {
        data.close();
    }
}
