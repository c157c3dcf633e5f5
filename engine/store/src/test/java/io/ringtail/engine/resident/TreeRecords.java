package io.ringtail.engine.resident;

import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Page;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.PageStore;
import io.ringtail.engine.tree.PagedTree;
import io.ringtail.engine.tree.TreeShape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The records of one list in a store, read and changed as a worker does it: through a {@link PagedTree}. */
final class TreeRecords implements PageStore {
    private static final CollectionType TYPE = CollectionType.LIST;
    private static final MergeRule ONE_NUMBER = new MergeRule() {
        @Override
        public int summarySize() {
            return 1;
        }
    };

    final Record header = new Record();
    final PagedTree tree = new PagedTree(TreeShape.TINY, ONE_NUMBER, this);

    private final StoreSession data;
    private final Key key;
    private final long actor;
    private final Set<PageId> used = new HashSet<>();
    private final List<PageId> freed = new ArrayList<>();
    private final boolean isThere;

    TreeRecords(StoreSession data, Key key, long hlc, long actor) {
        this.data = data;
        this.key = key;
        this.actor = actor;
        boolean ignored = read(data, key, header, true);
        isThere = header.isLive(0);
        tree.begin(hlc, actor);
        tree.clear();
        if (isThere) {
            ByteBuffer root = TreeHeader.root(header);
            tree.open(root.array(), root.arrayOffset() + root.position(), root.remaining());
        }
    }

    static boolean read(StoreSession data, Key key, Record into, boolean mayWait) {
        try {
            Lookup lookup = data.get(key, into, mayWait);
            if (lookup == Lookup.MISSING) {
                into.clear();
            }
            return lookup != Lookup.COLD;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A handle that reads the pages of one key from the store. */
    static TreeHandle handle(ResidentSession session, StoreSession data, Key key) {
        PageReader pages = id -> {
            Record page = new Record();
            if (!read(data, keyOf(key, id), page, true) || !page.isLive(0)) {
                throw new IllegalStateException("a page is missing");
            }
            return ByteBuffer.wrap(page.value());
        };
        return new TreeHandle(session, pages, session);
    }

    void save() {
        EntryBytes root = tree.save();
        ElementChanges change = new ElementChanges().begin(TYPE);
        change.put(new byte[0], 0, 0, root.array(), 0, root.size(), 0, isThere);
        data.replace(key, header.changeElements(tree.hlc(), actor, change, new Context().of(header), !isThere, 0));
        freed.forEach(id -> data.merge(keyOf(id), new Record().setTombstone(tree.hlc(), actor)));
    }

    /** The pages and values that the header counts and the root does not lead to. All values have been read. */
    Set<PageId> leaked() {
        Set<PageId> stored = new HashSet<>();
        if (isThere) {
            ByteBuffer root = TreeHeader.root(header);
            int writers = root.getInt(root.position() + 1);
            visit(root.position(root.position() + 5 + 24 * writers + 9));
        }
        try (RecordCursor all = data.scan(key.token(), key.token())) {
            while (all.next()) {
                if (MemberKeys.isMember(all.key(), key, TYPE.id()) && header.hasMember(all.record(), 0)) {
                    stored.add(idOf(ByteBuffer.wrap(all.key().bytes(), MemberKeys.memberOffset(all.key()), 16)));
                }
            }
        }
        stored.removeAll(used);
        return stored;
    }

    private void visit(ByteBuffer page) {
        for (int children = page.getShort() & 0xFF; children > 0; children--) {
            PageId id = idOf(page.position(page.position() + Long.BYTES));
            int lowSize = page.getInt();
            page.position(page.position() + lowSize);
            visit(ByteBuffer.wrap(Objects.requireNonNull(value(id))));
        }
    }

    private static PageId idOf(ByteBuffer in) {
        return new PageId(in.getLong(), in.getInt(), in.getInt());
    }

    private Key keyOf(PageId id) {
        return keyOf(key, id);
    }

    private static Key keyOf(Key key, PageId id) {
        return MemberKeys.set(new Key(), key, TYPE.id(), id.bytes(), 0, PageId.SIZE);
    }

    @Override
    public @Nullable Page page(PageId id) {
        byte[] bytes = value(id);
        return bytes == null ? null : Page.decode(bytes, 0, bytes.length);
    }

    @Override
    public byte @Nullable [] value(PageId id) {
        used.add(id);
        Record record = new Record();
        return read(data, keyOf(id), record, true) && record.isLive(0) ? record.value() : null;
    }

    @Override
    public RuntimeException missing() {
        return new IllegalStateException("a page is missing");
    }

    @Override
    public boolean isVoid(long hlc, long byActor) {
        return header.causal().voidsChange(hlc, byActor, 0);
    }

    @Override
    public void write(PageId id, byte[] bytes, int size, @Nullable Page page) {
        data.merge(keyOf(id), new Record().addSibling(id.hlc(), actor, null, bytes, 0, size, 0));
    }

    @Override
    public void free(PageId id) {
        freed.add(id);
    }
}
