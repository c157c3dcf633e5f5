package io.ringtail.cluster.replica;

import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_KIND_SHIFT;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_NEW;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_PATCH;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_STANDS_IN;
import static io.ringtail.cluster.replica.ReplicaFormat.REFUSED_FOR_CLOCK;
import static io.ringtail.cluster.replica.ReplicaFormat.REFUSED_WITHOUT_BASE;
import static io.ringtail.cluster.replica.ReplicaFormat.REFUSED_WITHOUT_HINT;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.ReplicaReplies.Reply;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves WRITE and CLEAR for a {@link Replica}. A write whose outcome only the disk can tell is made on another thread,
 * and the whole answer waits for it. Confined to the loop.
 */
final class ReplicaWrites {
    /** Answers that wait for the log's sync; beyond, the loop answers that it takes no more. */
    private static final int MAX_HELD = 1 << 16;

    /** A request that waits for values to be copied before parts of them are changed. */
    private static final class Unfinished {
        final Reply reply;
        final long epoch;
        /** Changes that have not been made; one more until the whole request has been read. */
        int awaited = 1;

        boolean isOfOldEpoch;

        @Nullable
        List<ColdWrite> cold;

        Unfinished(Reply reply, long epoch) {
            this.reply = reply;
            this.epoch = epoch;
        }
    }

    /** Writes of one request whose outcome only the disk can tell. */
    private record ColdWrite(int index, Key key, Record record, long standsFor, boolean isNew) {}

    private final ReplicaContext node;
    private final ReplicaData data;
    private final ReplicaReplies replies;
    private final HintSink hints;
    private final PatchesBehindCopies behindCopies;
    /** A few entries of a request ahead, so that their keys come from memory side by side. */
    private final Key[] keys = new Key[ReplicaData.PREFETCH_MAX];

    private final int[] entryFlags = new int[ReplicaData.PREFETCH_MAX];
    private final Record[] records = new Record[ReplicaData.PREFETCH_MAX];
    private final ValuePatch[] patches = new ValuePatch[ReplicaData.PREFETCH_MAX];
    private final long[] standsFor = new long[ReplicaData.PREFETCH_MAX];

    ReplicaWrites(ReplicaContext node, HintSink hints, ReplicaReplies replies) {
        this.node = node;
        data = node.data();
        this.replies = replies;
        Arrays.setAll(keys, _ -> new Key());
        Arrays.setAll(records, _ -> new Record());
        Arrays.setAll(patches, _ -> new ValuePatch());
        this.hints = hints;
        behindCopies = new PatchesBehindCopies(data, node.loop());
    }

    void write(ReplyPath from, MessageReader body) {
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
            ReplyStatus refusal = replies.refusal(from, epoch, hlc);
            if (refusal != null) {
                replies.refuse(from, MessageType.WRITE_REPLY, id, refusal, "");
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
        String why = replies.heldCount() + behindCopies.count() > MAX_HELD
                ? "too many writes wait for the disk"
                : takesSome ? null : ofDisk;
        if (why != null) {
            replies.refuse(from, MessageType.WRITE_REPLY, id, ReplyStatus.REFUSED, why);
            return;
        }
        Reply reply = replies.begin(from, MessageType.WRITE_REPLY, id);
        reply.message.writeByte(ReplyStatus.DONE.ordinal()).writeInt(0);
        List<ColdWrite> cold = null;
        Unfinished unfinished = null;
        int count = ReplicaFormat.count(body);
        node.clock().observe(hlc);
        long greatestTaken = node.clock().greatestTaken();
        for (int first = 0; first < count; first += ReplicaData.PREFETCH_MAX) {
            int ahead = Math.min(ReplicaData.PREFETCH_MAX, count - first);
            readWrites(body, ahead);
            for (int i = 0; i < ahead; i++) {
                int index = first + i;
                Key key = keys[i];
                Record version = records[i];
                boolean isPatch = (entryFlags[i] & ENTRY_PATCH) != 0;
                if (Long.compareUnsigned(isPatch ? patches[i].hlc() : version.maxHlc(), greatestTaken) > 0) {
                    // From a clock that is far ahead; taken once, it would hide every later write.
                    reply.refuseEntry(index, REFUSED_FOR_CLOCK, -1);
                } else if (takesSome && !hasRoom(entryFlags[i], bytes)) {
                    reply.refuseEntry(index, REFUSED_WITHOUT_HINT, -1);
                } else if (isPatch && behindCopies.mustWait(key, patches[i])) {
                    unfinished = unfinished == null ? new Unfinished(reply, epoch) : unfinished;
                    patchLater(unfinished, index, copyOf(key), PatchesBehindCopies.copyOf(patches[i]));
                } else if (isPatch) {
                    patch(reply, index, key, patches[i]);
                } else {
                    boolean isNew = (entryFlags[i] & ENTRY_NEW) != 0;
                    switch (data.accept(key, version, isNew)) {
                        case ACCEPTED -> maybeStandIn(reply, index, standsFor[i], key, version);
                        case REFUSED -> reply.refuseEntry(index, data.refusedHlc(), data.refusedActor());
                        case COLD -> {
                            cold = cold == null ? new ArrayList<>() : cold;
                            cold.add(new ColdWrite(
                                    index, copyOf(key), new Record().copyOf(version), standsFor[i], isNew));
                        }
                    }
                }
            }
        }
        body.finish();
        if (unfinished == null) {
            finish(reply, epoch, cold);
        } else {
            unfinished.cold = cold;
            finishIfDone(unfinished);
        }
    }

    private static Key copyOf(Key key) {
        return new Key().setEncoded(key.bytes(), 0, key.size());
    }

    /** Whether a full disk takes any entry of a request. Leaves the body where it stands. */
    private boolean hasWriteWithRoom(MessageReader body) {
        int bytes = body.remaining();
        MessageReader ahead = new MessageReader().wrap(body.array(), body.skip(0), bytes);
        for (int left = ReplicaFormat.count(ahead); left > 0; left--) {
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
        for (int left = ReplicaFormat.count(ahead); left > 0 && stripes != Stripes.ALL; left--) {
            readWrites(ahead, 1);
            stripes |= Stripes.of(keys[0]);
        }
        return stripes;
    }

    private boolean hasRoom(int flags, int requestBytes) {
        WriteKind kind = WriteKind.ofBits(flags >> ENTRY_KIND_SHIFT);
        return kind != WriteKind.ADDS && data.refusal(kind, requestBytes) == null;
    }

    private void finish(Reply reply, long epoch, @Nullable List<ColdWrite> cold) {
        if (cold == null) {
            replies.atTurnEnd(reply);
        } else {
            replies.completeWaiting(reply, () -> acceptCold(reply, epoch, cold));
        }
    }

    private void finishIfDone(Unfinished unfinished) {
        if (--unfinished.awaited > 0) {
            return;
        }
        Reply reply = unfinished.reply;
        if (unfinished.isOfOldEpoch) {
            replies.refuse(reply, Refusal.OF_OLD_EPOCH);
        } else {
            finish(reply, unfinished.epoch, unfinished.cold);
        }
    }

    /** Changes a part of a value once that has been copied, if the request is still of this node's epoch. */
    private void patchLater(Unfinished unfinished, int index, Key key, ValuePatch patch) {
        unfinished.awaited++;
        node.memory().add(patch.size());
        behindCopies.add(key, patch, () -> {
            node.memory().add(-patch.size());
            data.lock(Stripes.of(key));
            try {
                if (node.ringView().isFrozen() || node.ringView().ring().epoch() != unfinished.epoch) {
                    unfinished.isOfOldEpoch = true;
                } else {
                    patch(unfinished.reply, index, key, patch);
                }
            } finally {
                data.unlock();
            }
            finishIfDone(unfinished);
        });
    }

    /** Changes a part of a value, or refuses the entry. */
    private void patch(Reply reply, int index, Key key, ValuePatch patch) {
        switch (data.patch(key, patch)) {
            case ACCEPTED -> {}
            case REFUSED -> reply.refuseEntry(index, data.refusedHlc(), data.refusedActor());
            case COLD -> reply.refuseEntry(index, REFUSED_WITHOUT_BASE, -1);
        }
    }

    /**
     * Keeps a hint for the member that this node stands in for, if any. Without one a record would never come to whom
     * it is for: then it is refused.
     */
    private void maybeStandIn(Reply reply, int index, long target, Key key, Record version) {
        if (target == 0) {
            return;
        }
        if (hints.add(target, key, version)) {
            reply.standsIn = true;
        } else {
            reply.refuseEntry(index, REFUSED_WITHOUT_HINT, -1);
        }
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
        data.prefetchToAccept(keys, count);
    }

    /**
     * Finishes a request's cold writes on a thread that may wait; reads first, without the lock that everybody else
     * needs. Returns null unless the request is refused as a whole.
     */
    private @Nullable Refusal acceptCold(Reply reply, long epoch, List<ColdWrite> cold) {
        Refusal refusal = null;
        for (ColdWrite write : cold) {
            ReplicaData.Settled settled = data.acceptWaiting(
                    write.key,
                    write.record,
                    write.isNew,
                    () -> node.ringView().ring().epoch() == epoch);
            if (settled == null) {
                return Refusal.OF_OLD_EPOCH;
            }
            switch (settled.acceptance()) {
                case ACCEPTED -> maybeStandIn(reply, write.index, write.standsFor, write.key, write.record);
                case REFUSED -> reply.refuseEntry(write.index, settled.refusedHlc(), settled.refusedActor());
                case COLD -> refusal = Refusal.UNREADABLE;
            }
        }
        return refusal;
    }

    /** A database made void: all of it, whosever it is. */
    void clear(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        int database = body.readByte();
        body.finish();
        long latest;
        data.lock(Stripes.ALL);
        try {
            ReplyStatus refusal = replies.refusal(from, epoch, hlc);
            String why = data.refusal(WriteKind.URGENT, 0);
            if (refusal != null || why != null) {
                replies.refuse(
                        from,
                        MessageType.CLEAR_REPLY,
                        id,
                        refusal == null ? ReplyStatus.REFUSED : refusal,
                        why == null ? "" : why);
                return;
            }
            latest = node.clock().nowHlc();
            node.clock().observe(hlc);
            data.clear(database, hlc);
        } finally {
            data.unlock();
        }
        Reply reply = replies.begin(from, MessageType.CLEAR_REPLY, id);
        reply.message.writeByte(ReplyStatus.DONE.ordinal()).writeLong(latest);
        replies.atTurnEnd(reply);
    }
}
