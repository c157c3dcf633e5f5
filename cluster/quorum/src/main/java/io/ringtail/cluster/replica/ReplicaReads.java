package io.ringtail.cluster.replica;

import static io.ringtail.cluster.replica.ReplicaFormat.ANSWER_AMNESIA;
import static io.ringtail.cluster.replica.ReplicaFormat.ANSWER_COLD;
import static io.ringtail.cluster.replica.ReplicaFormat.ANSWER_DIGEST;
import static io.ringtail.cluster.replica.ReplicaFormat.ANSWER_HEADER;
import static io.ringtail.cluster.replica.ReplicaFormat.ANSWER_RECORD;
import static io.ringtail.cluster.replica.ReplicaFormat.ANSWER_UNREADABLE;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_DIGEST;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_LEAVES_VALUE;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_MAY_BLOCK;
import static io.ringtail.cluster.replica.ReplicaFormat.ENTRY_STRICT;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.ReplicaReplies.Reply;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves READ, CONFIRM and SCAN for a {@link Replica}. For a key that is only on the disk, the coordinator is told that
 * it may ask again; that read is made on another thread. Confined to the loop.
 */
final class ReplicaReads {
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

    /** An entry of a request that waits for the disk. */
    private record ColdRead(Key key, int flags) {}

    final Confirmer confirmer;
    private final ReplicaContext node;
    private final ReplicaData data;
    private final ReplicaReplies replies;
    private final ValuePart beginning = new ValuePart().bytes(0, LARGE_VALUE_BYTES - 1);
    private final Digest digest = new Digest();
    /** A few entries of a request ahead, so that their keys come from memory side by side. */
    private final Key[] keys = new Key[ReplicaData.PREFETCH_MAX];

    private final int[] entryFlags = new int[ReplicaData.PREFETCH_MAX];
    private final long[] sinceTicks = new long[ReplicaData.PREFETCH_MAX];
    private Record record = new Record();

    ReplicaReads(ReplicaContext node, ReplicaReplies replies) {
        this.node = node;
        data = node.data();
        this.replies = replies;
        Arrays.setAll(keys, _ -> new Key());
        confirmer = new Confirmer(data);
    }

    /** Begins the answer to a request; null if the request has been refused. A wrong clock hinders no read. */
    private @Nullable Reply admit(ReplyPath from, MessageType type, long id, long epoch, long hlc) {
        ReplyStatus refusal = replies.refusal(from, epoch, hlc);
        if (refusal != null && refusal != ReplyStatus.CLOCK) {
            replies.refuse(from, type, id, refusal, "");
            return null;
        }
        node.clock().observe(hlc);
        return replies.begin(from, type, id);
    }

    void read(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        Reply reply = admit(from, MessageType.READ_REPLY, id, epoch, body.readLong());
        if (reply == null) {
            return;
        }
        MessageWriter out = reply.message;
        out.writeByte(ReplyStatus.DONE.ordinal());
        int count = ReplicaFormat.count(body);
        List<ColdRead> waiting = null;
        long waitingBytes = 0;
        boolean wantsTick = false;
        out.writeInt(count);
        for (int first = 0; first < count; first += ReplicaData.PREFETCH_MAX) {
            int ahead = Math.min(ReplicaData.PREFETCH_MAX, count - first);
            readReads(body, ahead);
            for (int i = 0; i < ahead; i++) {
                int flags = entryFlags[i];
                boolean asksSince = (flags & ReplicaFormat.ENTRY_SINCE) != 0;
                wantsTick |= asksSince;
                if (hasAmnesia(from, keys[i].token(), keys[i].token())) {
                    out.writeByte(ANSWER_AMNESIA);
                }
                if (out.size() > MAX_ANSWER_BYTES
                        && (flags & (ENTRY_DIGEST | ENTRY_MAY_BLOCK | ENTRY_LEAVES_VALUE)) == 0) {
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
                    waiting.add(new ColdRead(new Key().setEncoded(keys[i].bytes(), 0, keys[i].size()), flags));
                    waitingBytes = record.isPart() ? record.wholeValueSize() : 0;
                    continue;
                }
                if (waiting != null) {
                    throw new MalformedMessageException("a read that may wait is not the last of its request");
                }
                if (asksSince && data.stamps().isUnchangedSince(keys[i], sinceTicks[i])) {
                    out.writeByte(ReplicaFormat.ANSWER_UNCHANGED);
                }
                answer(out, flags, record, digest);
            }
        }
        body.finish();
        if (record.size() > KEPT_RECORD_BYTES) {
            record = new Record();
        }
        if (waiting == null) {
            if (wantsTick) {
                out.writeLong(data.stamps().tick());
            }
            replies.atTurnEnd(reply);
        } else {
            readLater(reply, waiting, waitingBytes);
        }
    }

    /** An older coordinator cannot count such answers, so it gets plain ones. */
    private boolean hasAmnesia(ReplyPath asker, long fromToken, long throughToken) {
        return node.ringView().amnesia().covers(node.ringView().ring(), fromToken, throughToken)
                && asker.version() >= ProtocolVersion.AMNESIA;
    }

    private void readLater(Reply reply, List<ColdRead> cold, long bytes) {
        ColdRead first = cold.getFirst();
        Runnable read = () -> readCold(reply, cold, bytes, MEMORY_LOOKS);
        if ((first.flags & ENTRY_STRICT) != 0) {
            whenApplied(reply, first.key.token(), first.key.token(), read);
        } else {
            read.run();
        }
    }

    private void whenApplied(Reply reply, long fromToken, long throughToken, Runnable read) {
        if (!data.unapplied().mayHave(fromToken, throughToken)) {
            read.run();
            return;
        }
        data.unapplied().await(fromToken, throughToken, node.loop(), isSettled -> {
            if (isSettled) {
                read.run();
            } else {
                replies.refuse(reply, new Refusal(ReplyStatus.REFUSED, UnappliedKeys.UNSETTLED));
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
            sinceTicks[i] = (entryFlags[i] & ReplicaFormat.ENTRY_SINCE) == 0 ? 0 : body.readLong();
            body.readKey(keys[i]);
        }
        data.prefetch(keys, count, true);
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

    private void readCold(Reply reply, List<ColdRead> cold, long bytes, int looks) {
        if (looks > 0 && !node.memory().hasRoomFor(bytes)) {
            node.loop().schedule(() -> readCold(reply, cold, bytes, looks - 1), MEMORY_LOOK_MILLIS);
            return;
        }
        node.memory().add(bytes);
        reply.countedBytes = bytes;
        replies.completeWaiting(reply, () -> {
            Record found = new Record();
            Digest itsDigest = new Digest();
            for (ColdRead read : cold) {
                int at = reply.message.size();
                try {
                    boolean leavesValue = (read.flags & (ENTRY_DIGEST | ENTRY_LEAVES_VALUE)) != 0;
                    data.readWaiting(read.key, found, leavesValue ? ValuePart.NONE : ValuePart.ALL);
                    if (isSmallPart(read.flags, found)) {
                        data.readWaiting(read.key, found, ValuePart.ALL);
                    }
                    answer(reply.message, read.flags, found, itsDigest);
                } catch (IOException | OutOfMemoryError e) {
                    reply.message.truncate(at);
                    reply.message.writeByte(ANSWER_UNREADABLE);
                }
            }
            return null;
        });
    }

    /**
     * Names the keys of which this node does not hold just the versions that the coordinator holds, or cannot tell
     * without waiting for the disk.
     */
    void confirm(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        Reply reply = admit(from, MessageType.CONFIRM_REPLY, id, epoch, body.readLong());
        if (reply == null) {
            return;
        }
        MessageWriter out = reply.message;
        out.writeByte(ReplyStatus.DONE.ordinal());
        StampLayout layout = data.stamps().layout();
        confirmer.answer(
                body,
                ReplicaFormat.count(body),
                layout.ring.epoch() == epoch ? layout : new StampLayout(layout.ring),
                token -> hasAmnesia(from, token, token),
                out);
        replies.atTurnEnd(reply);
    }

    /** A page of a stretch of keys: always on a thread that may wait, because a walk meets whatever is on the disk. */
    void scan(ReplyPath from, MessageReader body) {
        long id = body.readLong();
        long epoch = body.readLong();
        long hlc = body.readLong();
        ReplicaScan.Request request = ReplicaScan.Request.read(body);
        body.finish();
        Reply reply = admit(from, MessageType.SCAN_REPLY, id, epoch, hlc);
        if (reply != null) {
            whenApplied(reply, request.fromToken(), request.throughToken(), () -> page(reply, request));
        }
    }

    private void page(Reply reply, ReplicaScan.Request request) {
        boolean isUnsure = hasAmnesia(reply.path, request.fromToken(), request.throughToken());
        reply.message.writeByte((isUnsure ? ReplyStatus.DONE_WITH_AMNESIA : ReplyStatus.DONE).ordinal());
        replies.completeWaiting(reply, () -> {
            try {
                data.page(request, reply.message);
                return null;
            } catch (UncheckedIOException e) {
                return Refusal.UNREADABLE;
            }
        });
    }
}
