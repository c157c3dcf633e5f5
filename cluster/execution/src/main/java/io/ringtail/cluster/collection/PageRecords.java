package io.ringtail.cluster.collection;

import com.github.benmanes.caffeine.cache.Cache;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.RecordSink;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.Page;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageStore;
import io.ringtail.engine.tree.TreeShape;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pages of an {@link OpenTree} as members of its collection, each named by its id.
 *
 * <p>A page never changes, so it is taken from the node's cache if it is there, and else from a {@link PageSource}.
 *
 * <p>Confined to its thread.
 */
final class PageRecords implements PageStore {
    /** What a command reads of one tree before it leaves the event loop. */
    private static final int LOOP_BYTES_MAX = 1 << 20;

    private static final int KEPT_BYTES_MAX = 64 << 10;

    private static final int MISSED_COUNT = 4093;

    /**
     * A sorted set with more entries seldom needs a low page twice. In the cache such pages would live just long enough
     * to fill the old generation of the heap.
     */
    private static final int CACHED_COUNT_MAX = 100_000;

    private static final int LOW_HEIGHT_MAX = 2;

    private final PageSource source;
    private final ChainRules chains;
    private final Overlay overlay;
    private final Cache<PageId, Page> cache;
    private final int type;
    private final long actor;
    private final Key key;
    private final Record header;
    private final LongSupplier entryCount;
    private final Key pageKey = new Key();
    private final ArrayList<PageId> freed = new ArrayList<>();
    private Record record = new Record();
    private RecordSink sink;
    private long readBytes;

    /** The hashes of pages that a command in the background has read lately. */
    private int[] missed = {};

    /** @param key and {@code header} are those of the collection that is open */
    PageRecords(CollectionView elements, CollectionType type, Key key, Record header, LongSupplier entryCount) {
        this.entryCount = entryCount;
        this.source = elements.pages;
        this.chains = elements.chains;
        this.overlay = elements.overlay;
        this.sink = overlay;
        this.cache = elements.node.pages;
        this.type = type.id();
        this.actor = elements.node.store.actor();
        this.key = key;
        this.header = header;
    }

    void begin() {
        readBytes = 0;
        sink = overlay;
    }

    private Key keyOf(PageId id) {
        return MemberKeys.set(pageKey, key, type, id.bytes(), 0, PageId.SIZE);
    }

    // ---- reading

    @Override
    public @Nullable Page page(PageId id) {
        Page page = cache.getIfPresent(id);
        if (page == null && read(id)) {
            page = Page.decode(record.valueArray(), record.valueOffset(), record.valueSize());
            if (isWorthCaching(page) && (!overlay.bulk.isInBackground() || isMissedAgain(id))) {
                cache.put(id, page);
            }
        }
        count(TreeShape.USUAL.pageBytes());
        return page;
    }

    private boolean isWorthCaching(Page page) {
        return page.height() > LOW_HEIGHT_MAX
                || type != CollectionType.SORTED_SET.id()
                || entryCount.getAsLong() <= CACHED_COUNT_MAX
                || !chains.isReplica(key);
    }

    /** A long walk reads each page once. It would fill the cache with new objects, which a young collection copies. */
    private boolean isMissedAgain(PageId id) {
        missed = missed.length == 0 ? new int[MISSED_COUNT] : missed;
        int place = Math.floorMod(id.hashCode(), MISSED_COUNT);
        boolean isAgain = missed[place] == id.hashCode();
        missed[place] = id.hashCode();
        return isAgain;
    }

    @Override
    public byte @Nullable [] value(PageId id) {
        byte[] value = read(id) ? record.value() : null;
        int size = record.valueSize();
        record = size > KEPT_BYTES_MAX ? new Record() : record;
        count(size);
        return value;
    }

    private void count(int bytes) {
        if (readBytes > LOOP_BYTES_MAX) {
            source.readsMuch();
        }
        readBytes += bytes;
    }

    private boolean read(PageId id) {
        source.read(key, keyOf(id), record);
        return record.isLive(0);
    }

    @Override
    public void expect(List<PageId> ids) {
        if (source.fetchesTogether(key)) {
            for (PageId id : ids) {
                boolean ignored = cache.getIfPresent(id) != null || overlay.expect(keyOf(id));
            }
        }
    }

    @Override
    public RuntimeException missing() {
        return source.missing();
    }

    @Override
    public boolean isVoid(long hlc, long byActor) {
        return header.causal().voidsChange(hlc, byActor, overlay.section().nowMillis())
                || Long.compareUnsigned(hlc, source.floor(key.database())) <= 0;
    }

    // ---- writing

    void beginSave(RecordSink to) {
        sink = to;
        freed.clear();
    }

    @Override
    public void write(PageId id, byte[] bytes, int size, @Nullable Page page) {
        record.clear().addSibling(id.hlc(), actor, null, bytes, 0, size, 0);
        if (sink == overlay) {
            overlay.bulk.write(keyOf(id), record, true);
        } else {
            sink.write(keyOf(id), record, true);
        }
        record = size > KEPT_BYTES_MAX ? new Record() : record;
        if (page != null && isWorthCaching(page)) {
            cache.put(id, page);
        }
    }

    @Override
    public void free(PageId id) {
        freed.add(id);
    }

    /** Writes the tombstones of what was freed. The new root has been written. */
    void endSave(long hlc) {
        if (freed.isEmpty()) {
            return;
        }
        Key collection = new Key().setEncoded(key.bytes(), 0, key.size());
        sink.bury(new FreedPages(collection, type, List.copyOf(freed), hlc, actor));
        cache.invalidateAll(freed);
        freed.clear();
        freed.trimToSize();
    }
}
