package io.ringtail.cluster.replica;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.engine.record.WriteKind;
import org.jspecify.annotations.Nullable;

/** The fields of WRITE and READ, and of their answers. Layouts: {@code docs/formats/node-protocol.md}. Pure. */
public final class ReplicaFormat {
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
    /** Of a read's entry: a tick of the replica follows, and the reply ends with a new one. */
    public static final int ENTRY_SINCE = 16;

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
    /** Stands before a digest or a record: the key has not changed since the tick of its entry. */
    public static final int ANSWER_UNCHANGED = 6;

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

    /** The version that hides an entry. */
    public record Hider(long hlc, long actor) {}

    private ReplicaFormat() {}

    static int count(MessageReader body) {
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
        if (ReplyStatus.of(body.readByte()) == ReplyStatus.DONE) {
            Hider[] ignored = readHiders(body, entries);
            return;
        }
        long ignored = body.readLong();
        int text = body.skip(body.readVarint(body.remaining()));
        body.finish();
    }

    /**
     * Reads why each entry of a {@code WRITE} was refused; null when all were accepted. The answer is read to its end
     * before anything is counted: entries that had to wait for the replica's disk come last, whatever their index.
     */
    public static Hider @Nullable [] readHiders(MessageReader body, int entries) {
        int count = body.readInt();
        if (count < 0 || count > entries) {
            throw new MalformedMessageException(count + " refusals of " + entries + " writes");
        }
        Hider[] hiders = count == 0 ? null : new Hider[entries];
        for (int i = 0; hiders != null && i < count; i++) {
            int index = body.readVarint(entries - 1);
            Hider hider = new Hider(body.readLong(), body.readLong());
            if (hiders[index] != null || hider.hlc == 0) {
                throw new MalformedMessageException("write " + index + " refused for time " + hider.hlc + ", or twice");
            }
            hiders[index] = hider;
        }
        body.finish();
        return hiders;
    }
}
