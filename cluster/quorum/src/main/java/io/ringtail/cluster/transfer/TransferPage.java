package io.ringtail.cluster.transfer;

import io.ringtail.cluster.message.Pager;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some of the records that a member is to have of a partition, deleted and expired ones among them, in the order of
 * their keys. Immutable once read; read by a thread that may wait for the disk.
 */
public final class TransferPage {
    /** Records of a page. */
    public static final int MAX_RECORDS = 1024;

    /** Bytes at which a page ends; a record alone may be larger. */
    static final int MAX_BYTES = 256 << 10;

    /** Keys looked at for a page, those of other replicas among them. */
    private static final int MAX_LOOKED_AT = 1 << 16;

    private static final byte[] FROM_THE_BEGINNING = {};

    public static final TransferPage EMPTY = new TransferPage();

    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> records = new ArrayList<>();
    private final Pager pager = new Pager(MAX_RECORDS, MAX_BYTES, MAX_LOOKED_AT);

    private TransferPage() {}

    /**
     * Reads the next page.
     *
     * @param target the member it is for, as an index into the ring's members: it gets that of which it is to be sent
     * what others hold
     * @param stretches of the partition that are to be read
     * @param after the internal key to go on behind; null to begin
     */
    static TransferPage read(Store store, Ring ring, int partition, int target, TokenRanges stretches, byte @Nullable [] after)
            throws IOException {
        TransferPage page = new TransferPage();
        byte[] behind = after == null ? FROM_THE_BEGINNING : after;
        try (StoreSession session = store.session()) {
            for (int i = 0; i < stretches.count() && page.last() == null; i++) {
                boolean isPast = behind.length > 0 && Long.compareUnsigned(Key.token(behind, 0), stretches.last(i)) > 0;
                if (!isPast) {
                    try (RecordCursor cursor = session.scanBehind(behind, stretches.first(i), stretches.last(i))) {
                        page.pager.read(cursor, (key, record) ->
                                isReceiver(ring, key, partition, target) ? page.add(key, record) : 0);
                    }
                }
            }
        }
        return page;
    }

    private static boolean isReceiver(Ring ring, Key key, int partition, int target) {
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicas = ring.replicasOf(keyspace, partition);
        return replicas.isReceiver(target);
    }

    private int add(Key key, Record record) {
        byte[] encoded = new byte[record.size()];
        record.encode(encoded, 0);
        keys.add(Arrays.copyOf(key.bytes(), key.size()));
        records.add(encoded);
        return key.size() + encoded.length;
    }

    public int count() {
        return keys.size();
    }

    /** How many of the records have no version later than {@code hlc}. */
    int countThrough(long hlc) {
        Record record = new Record();
        int count = 0;
        for (int i = 0; i < count(); i++) {
            count += Long.compareUnsigned(record(i, record).maxHlc(), hlc) <= 0 ? 1 : 0;
        }
        return count;
    }

    /** Of keys and records. */
    public long bytes() {
        return pager.bytes();
    }

    /** Bytes of one key and its record. */
    public long bytes(int index) {
        return keys.get(index).length + records.get(index).length;
    }

    /** A key, as a copy in {@code into}. */
    public Key key(int index, Key into) {
        byte[] key = keys.get(index);
        return into.setEncoded(key, 0, key.length);
    }

    /** A record; its value is a slice of this page. */
    public Record record(int index, Record into) {
        byte[] record = records.get(index);
        return into.wrap(record, 0, record.length);
    }

    /** The key to go on behind; null when this was the last page. */
    byte @Nullable [] last() {
        return pager.last();
    }
}
