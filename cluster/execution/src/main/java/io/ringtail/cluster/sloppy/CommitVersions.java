package io.ringtail.cluster.sloppy;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The versions of one commit without a leader. Such a commit has no entry that would keep its records together. So if
 * they are of several milliseconds, a hidden record names them, and a restore takes all of them or none. That record
 * goes to the replicas of the commit's first key. Only their logs need it, so it expires soon.
 *
 * <p>One for each event loop, reused; confined to it.
 *
 * <pre>
 *   subkey = 7F · last HLC (8) · actor (8)
 *   value  = HLC (8)…, ascending
 * </pre>
 */
public final class CommitVersions {
    /** That of chunks, whose subkeys are longer. Older replicas take no such record for an element. */
    private static final byte SUBKEY_TAG = 0x7F;

    private static final int SUBKEY_SIZE = 1 + 2 * Long.BYTES;
    private static final long KEPT_MILLIS = 60_000;
    private static final int USUAL_COUNT = 64;

    private final Key firstKey = new Key();
    private long[] hlcs = new long[USUAL_COUNT];
    private int count;
    private boolean hasKey;
    private boolean spansMillis;

    /** A version that the hidden record names. */
    public record Version(long hlc, long actor) {}

    CommitVersions() {}

    /** Whether a key is that of such a hidden record. */
    public static boolean isKey(Key key) {
        return key.database() == Key.HIDDEN_DATABASE
                && key.size() - key.subkeyOffset() == SUBKEY_SIZE
                && key.bytes()[key.subkeyOffset()] == SUBKEY_TAG;
    }

    /** The versions in a hidden record, the oldest first. */
    public static List<Version> read(Record record) {
        List<Version> versions = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(record.value()); in.hasRemaining(); ) {
            versions.add(new Version(in.getLong(), record.actor()));
        }
        return versions;
    }

    void add(Key key, long hlc) {
        if (!hasKey) {
            firstKey.setEncoded(key.bytes(), 0, key.subkeyOffset());
            hasKey = true;
        }
        add(hlc);
    }

    void add(long hlc) {
        if (count == 0 || hlcs[count - 1] != hlc) {
            hlcs = count < hlcs.length ? hlcs : Arrays.copyOf(hlcs, 2 * count);
            hlcs[count++] = hlc;
            spansMillis |= HybridLogicalClock.millis(hlc) != HybridLogicalClock.millis(hlcs[0]);
        }
    }

    /** Whether the moment of a restore could fall between the versions. */
    boolean needRecord() {
        return spansMillis && hasKey;
    }

    void writeRecord(long actor, BiConsumer<Key, Record> to) {
        Arrays.sort(hlcs, 0, count);
        long lastHlc = hlcs[count - 1];
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES * count);
        value.asLongBuffer().put(hlcs, 0, count);
        ByteBuffer subkey = ByteBuffer.allocate(SUBKEY_SIZE)
                .put(SUBKEY_TAG)
                .putLong(lastHlc)
                .putLong(actor);
        long expiryMillis = HybridLogicalClock.millis(lastHlc) + KEPT_MILLIS;
        to.accept(
                new Key().set(Key.HIDDEN_DATABASE, firstKey.userKey()).setSubkey(subkey.array(), 0, SUBKEY_SIZE),
                new Record().setValue(lastHlc, actor, expiryMillis, value.array(), 0, value.capacity()));
    }

    void clear() {
        if (count > 0) {
            hlcs = hlcs.length > USUAL_COUNT ? new long[USUAL_COUNT] : hlcs;
            count = 0;
            hasKey = false;
            spansMillis = false;
        }
    }
}
