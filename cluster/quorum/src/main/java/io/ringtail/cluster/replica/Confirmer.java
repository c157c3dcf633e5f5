package io.ringtail.cluster.replica;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * Answers the questions of a {@code CONFIRM}. A reader that is in sync asks about a stamp, which costs no look into the
 * store. Any other reader asks about the versions of a key. Confined to its loop.
 */
public final class Confirmer {

    /** Stands in place of a key's size, which is never 0: a token and a stamp follow. */
    public static final int OF_STAMP = 0;

    private final ReplicaData data;
    private final Key[] keys = new Key[ReplicaData.PREFETCH_MAX];
    private final Digest[] digests = new Digest[keys.length];
    private final Digest digest = new Digest();
    private final Record record = new Record();

    // Of the request that is being answered.
    private int differing;
    private int unknownBases;

    /** Keys that were looked up in the store. Written by the loop, read by anyone as of about now. */
    long lookups;

    Confirmer(ReplicaData data) {
        this.data = data;
        Arrays.setAll(keys, _ -> new Key());
        Arrays.setAll(digests, _ -> new Digest());
    }

    /**
     * Names the questions that this node does not confirm, also those that would have to wait for the disk.
     *
     * @param isForgotten whether this node may have forgotten writes of a token
     */
    void answer(MessageReader in, int count, StampLayout layout, LongPredicate isForgotten, MessageWriter out) {
        int differingAt = out.size();
        out.writeInt(0);
        differing = 0;
        unknownBases = 0;
        for (int index = 0; index < count; ) {
            if (isOfStamp(in)) {
                note(confirmsStamp(in, layout), index++, out);
            } else {
                index += answerKeys(in, index, count, isForgotten, out);
            }
        }
        in.finish();
        out.setInt(differingAt, differing);
        if (unknownBases > 0) {
            out.writeVarint(unknownBases);
        }
    }

    private static boolean isOfStamp(MessageReader in) {
        return in.remaining() > 0 && in.array()[in.skip(0)] == OF_STAMP;
    }

    private void note(boolean isConfirmed, int index, MessageWriter out) {
        if (!isConfirmed) {
            out.writeVarint(index);
            differing++;
        }
    }

    private boolean confirmsStamp(MessageReader in, StampLayout layout) {
        int ignored = in.readByte();
        long token = in.readLong();
        long position = (long) in.readVarint(Integer.MAX_VALUE) * HashSlot.COUNT + HashSlot.ofToken(token);
        long base = in.readLong();
        int count = in.readVarint(Integer.MAX_VALUE);
        if (position >= layout.size()) {
            // The layout is empty if another ring has come just now.
            return false;
        }
        SlotStamp slot = layout.at((int) position);
        if (data.confirms(token, slot, base, count)) {
            return true;
        }
        if (!slot.knows(base)) {
            slot.doubt();
            unknownBases++;
        }
        return false;
    }

    /** Returns how many keys in a row it has answered. */
    private int answerKeys(MessageReader in, int first, int count, LongPredicate isForgotten, MessageWriter out) {
        int ahead = 0;
        do {
            in.readKey(keys[ahead]);
            digests[ahead++].read(in);
        } while (ahead < keys.length && first + ahead < count && !isOfStamp(in));
        data.prefetch(keys, ahead, false);
        for (int i = 0; i < ahead; i++) {
            long token = keys[i].token();
            boolean mayCount = !data.unapplied().mayHave(token) && !isForgotten.test(token);
            note(mayCount && holds(keys[i], digests[i]), first + i, out);
        }
        lookups += ahead;
        return ahead;
    }

    private boolean holds(Key key, Digest versions) {
        // Most keys have a value and nothing else.
        return (versions.isOfValue() && data.holds(key, versions.hlc(), versions.actor()))
                || (data.readVersions(key, record) && digest.set(record).isSameAs(versions));
    }
}
