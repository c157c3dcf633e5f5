package io.ringtail.cluster.view;

import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A scan over the keys of a source as the staged changes leave them. Confined to its thread. */
final class StagedScan implements PausingCursor {
    private final BiPredicate<Key, Record> reader;
    private final Overlay overlay;
    private final PausingCursor stored;
    private final TreeSet<Key> staged = new TreeSet<>(StagedScan::compare);
    private final Record record = new Record();

    /** The staged key that it stands at; null at a stored one. */
    private @Nullable Key current;

    private boolean isStoredAhead;
    private boolean isStoredOver;

    /** @param reader reads a key without its value, and tells whether a command sees it */
    StagedScan(BiPredicate<Key, Record> reader, Overlay overlay, int database, long fromToken, long throughToken) {
        this.reader = reader;
        this.overlay = overlay;
        overlay.changes()
                .writtenKeys(database)
                .filter(key -> Long.compareUnsigned(key.token() - fromToken, throughToken - fromToken) <= 0)
                .forEach(staged::add);
        stored = overlay.source().scan(database, fromToken, throughToken);
    }

    private static int compare(Key a, Key b) {
        return Key.compare(a.bytes(), 0, a.size(), b.bytes(), 0, b.size());
    }

    @Override
    public boolean next() {
        overlay.bulk.checkAlive();
        while (!isStoredAhead && !isStoredOver) {
            isStoredOver = !stored.next();
            isStoredAhead = !isStoredOver && !overlay.changes().touch(stored.key());
        }
        while (!staged.isEmpty() && (isStoredOver || compare(staged.first(), stored.key()) < 0)) {
            current = staged.removeFirst();
            if (reader.test(current, record)) {
                return true;
            }
        }
        current = null;
        isStoredAhead = false;
        return !isStoredOver;
    }

    @Override
    public Key key() {
        return current == null ? stored.key() : current;
    }

    @Override
    public Record record() {
        return current == null ? stored.record() : record;
    }

    @Override
    public void close() {
        stored.close();
    }
}
