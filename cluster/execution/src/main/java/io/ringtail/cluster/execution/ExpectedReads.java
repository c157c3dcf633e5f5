package io.ringtail.cluster.execution;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The keys that a worker's command has announced. The first read of one fetches it together with the next ones, so
 * that many keys share one round trip. Confined to the worker.
 *
 * <p>Invariant: a fetched record is given out once, and only if it was fetched after the key's last announcement. So a
 * command that reads a key again, to check its version, gets a new answer.
 */
final class ExpectedReads {
    static final int BATCH_KEYS = 128;

    /** A command may announce keys that it never reads. */
    private static final int UNREAD_MAX = 8 * BATCH_KEYS;

    private final Function<List<Key>, List<Record>> fetch;
    private LinkedHashSet<ByteBuffer> announced = new LinkedHashSet<>();
    private final Map<ByteBuffer, Record> unread = new HashMap<>();

    /** @param fetch reads keys at the same time, and answers their records in their order */
    ExpectedReads(Function<List<Key>, List<Record>> fetch) {
        this.fetch = fetch;
    }

    void expect(Key key) {
        ByteBuffer name = nameOf(key);
        unread.remove(name);
        announced.add(name);
    }

    Record read(Key key) {
        ByteBuffer name = nameOf(key);
        Record found = unread.remove(name);
        if (found != null) {
            return found;
        }
        List<ByteBuffer> names = new ArrayList<>(List.of(name));
        boolean wasAnnounced = announced.remove(name);
        while (wasAnnounced && names.size() < BATCH_KEYS && !announced.isEmpty()) {
            names.add(announced.removeFirst());
        }
        List<Record> records = fetch.apply(names.stream()
                .map(each -> new Key().setEncoded(each.array(), 0, each.capacity()))
                .toList());
        if (unread.size() > UNREAD_MAX) {
            unread.clear();
        }
        for (int i = 1; i < names.size(); i++) {
            unread.put(names.get(i), records.get(i));
        }
        return records.getFirst();
    }

    /** The command has ended. */
    void clear() {
        announced = new LinkedHashSet<>();
        unread.clear();
    }

    private static ByteBuffer nameOf(Key key) {
        return ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size()));
    }
}
