package io.ringtail.cluster.execution;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.tree.Page;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageStore;
import io.ringtail.engine.tree.TreeShape;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pages of an {@link OpenTree} as members of its collection, each named by its id.
 *
 * <p>A page never changes, so it needs no quorum: it is taken from the node's cache, else from the node's store, and
 * only else from other replicas. A page that is nowhere has usually just been freed, and the command starts again with
 * the newer root. If that goes on, the command keeps writers out, then asks more replicas, and then fails.
 *
 * <p>Confined to its thread.
 */
final class PageRecords implements PageStore {
    static final int MISSED_UNTIL_LOCKED = 2;
    private static final int MISSED_UNTIL_QUORUM = 3;
    private static final int MISSED_UNTIL_ALL = 5;
    private static final int MISSED_MAX = 6;

    /** Of the heap. */
    private static final int CACHE_SHARE = 16;

    /** What a command reads of one tree before it leaves the event loop. */
    private static final int LOOP_BYTES_MAX = 1 << 20;

    /** A command that has waited for more pages is a walk. It fetches them in batches, and keeps the section. */
    private static final int FETCHED_SINGLY_MAX = 12;

    private static final int KEPT_BYTES_MAX = 64 << 10;

    private final Execution execution;
    private final Overlay overlay;
    private final Cache<PageId, Page> cache;
    private final int type;
    private final long actor;
    private final Key key;
    private final Record header;
    private final Key pageKey = new Key();
    private final ArrayList<PageId> freed = new ArrayList<>();
    private Record record = new Record();
    private RecordSink sink;
    private long readBytes;

    /** @param key and {@code header} are those of the collection that is open */
    PageRecords(Execution execution, CollectionType type, Key key, Record header) {
        this.execution = execution;
        this.overlay = execution.overlay;
        this.sink = overlay;
        this.cache = execution.node.pages();
        this.type = type.id();
        this.actor = execution.node.store().actor();
        this.key = key;
        this.header = header;
    }

    static Cache<PageId, Page> newCache() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(Runtime.getRuntime().maxMemory() / CACHE_SHARE)
                .weigher((PageId id, Page page) -> page.heapBytes())
                .build();
    }

    static boolean isPage(Key key) {
        return FreedPages.isPage(key);
    }

    /** The level at which the client's command fetches records now. */
    static @Nullable ConsistencyLevel readLevel(ClientState client) {
        int missed = client.attempt.missedPages;
        if (missed < MISSED_UNTIL_QUORUM || Objects.equals(client.fetchLevel(), ConsistencyLevel.ALL)) {
            return client.fetchLevel();
        }
        return missed < MISSED_UNTIL_ALL ? ConsistencyLevel.QUORUM : ConsistencyLevel.ALL;
    }

    void begin() {
        readBytes = 0;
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
            cache.put(id, page);
        }
        count(TreeShape.USUAL.pageBytes());
        return page;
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
        ClientState client = execution.client;
        if (readBytes > LOOP_BYTES_MAX && !client.attempt.writes && !client.staysOnLoop
                && !execution.section.isHeld()) {
            execution.section.checkMayWait();
        }
        readBytes += bytes;
    }

    private boolean read(PageId id) {
        Key of = keyOf(id);
        Attempt attempt = execution.client.attempt;
        Section section = execution.section;
        if (overlay.changes.touch(of)) {
            overlay.read(of, record, ValuePart.ALL);
        } else if (overlay.isAlone) {
            boolean othersWait = section.mayBlock && section.isHeld();
            if (othersWait && attempt.fetchedPages < FETCHED_SINGLY_MAX && !readHere(of, false)) {
                attempt.fetchedPages++;
                section.doOutside(of, cold -> readHere(cold, true));
            }
            overlay.read(of, record, ValuePart.ALL);
        } else if (!readHere(of, section.mayBlock)) {
            boolean isWalk = section.mayBlock || attempt.fetchedPages > FETCHED_SINGLY_MAX;
            if (isWalk && !attempt.writes && !attempt.isOvertaken() && !execution.isReplicaOf(key)) {
                // It goes to the primary, as a read does that writers overtake.
                attempt.missedPages = MISSED_UNTIL_LOCKED;
                throw Restart.Reason.LATER.restart();
            }
            if (!section.mayBlock && !(attempt.isPlaced && overlay.expect(of))) {
                attempt.fetchedPages++;
                attempt.wanted = ValuePart.ALL;
                throw Restart.Reason.FETCH.restart();
            }
            overlay.read(of, record, ValuePart.ALL);
        }
        return record.isLive(0);
    }

    private boolean readHere(Key of, boolean mayWait) {
        try {
            return execution.storeSource.tryRead(of, record, ValuePart.ALL, mayWait) && record.isLive(0);
        } catch (UncheckedIOException e) {
            // The read that follows asks other replicas, or reports the damage.
            return false;
        }
    }

    @Override
    public void expect(List<PageId> ids) {
        if (!overlay.isAlone && execution.client.attempt.fetchedPages > FETCHED_SINGLY_MAX) {
            for (PageId id : ids) {
                boolean ignored = cache.getIfPresent(id) != null || overlay.expect(keyOf(id));
            }
        }
    }

    @Override
    public RuntimeException missing() {
        if (++execution.client.attempt.missedPages < MISSED_MAX && !(overlay.isAlone && execution.section.isHeld())) {
            return Restart.Reason.LATER.restart();
        }
        return new QuorumException(overlay.isAlone
                ? "ERR a part of this key's value is missing from the store"
                : "NOREPLICAS none of the replicas that answer has a part of this key's value");
    }

    @Override
    public boolean isVoid(long hlc, long byActor) {
        return header.causal().voidsChange(hlc, byActor, execution.section.nowMillis())
                || Long.compareUnsigned(hlc, execution.store.floor(key.database())) <= 0;
    }

    // ---- writing

    void beginSave(RecordSink to) {
        sink = to;
        freed.clear();
    }

    @Override
    public void write(PageId id, byte[] bytes, int size, @Nullable Page page) {
        sink.write(keyOf(id), record.clear().addSibling(id.hlc(), actor, null, bytes, 0, size, 0), true);
        record = size > KEPT_BYTES_MAX ? new Record() : record;
        if (page != null) {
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
