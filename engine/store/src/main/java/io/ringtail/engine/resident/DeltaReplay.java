package io.ringtail.engine.resident;

import io.ringtail.engine.io.BlockPool;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.TreeDelta;
import io.ringtail.engine.tree.TreeJournal;
import io.ringtail.engine.tree.WriteBack;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The deltas of trees in one replay of a log. They are only collected, outside the heap, and dropped when a header
 * comes that has them. {@link #apply} makes those again that are left. So it does not matter what tables hold, and most
 * deltas cost a copy. Confined to the thread that replays.
 */
public final class DeltaReplay implements AutoCloseable {
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    /** A tree is large if its changed leaves take this part of the budget. */
    private static final int LARGE_SHARE = 16;

    /** When the large trees of a replay are written back. */
    public enum LargeTrees {
        WRITTEN_BACK,
        /** They stay resident, so the store must be read through its residents. The log keeps their deltas. */
        LEFT_DIRTY
    }

    /** Deltas in a block, each behind its size. */
    private static final class Chunk {
        final long block;
        final int capacity;
        int size;
        long lastHlc;

        Chunk(long block, int capacity) {
            this.block = block;
            this.capacity = capacity;
        }
    }

    /** The deltas of one key, and the pages that have come since. Pages without their header are orphans. */
    private record Pending(ArrayDeque<Chunk> chunks, List<PageId> pages) {}

    /** Hears how many bytes of deltas have been applied. */
    public interface Progress {
        void applied(long doneBytes, long totalBytes);
    }

    private final BlockPool blocks = new BlockPool();
    private final Map<ByteBuffer, Pending> pending = new LinkedHashMap<>();

    private Progress progress = (_, _) -> {};
    private long totalBytes;

    public void tell(Progress told) {
        progress = told;
    }

    private static ByteBuffer nameOf(Key key) {
        return ByteBuffer.wrap(key.bytes(), 0, key.subkeyOffset());
    }

    /** @param delta has {@linkplain TreeDelta#hasVersions versions} */
    public void add(Key key, ByteBuffer delta) {
        Pending of = pending.get(nameOf(key));
        if (of == null) {
            of = new Pending(new ArrayDeque<>(1), new ArrayList<>());
            pending.put(ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.subkeyOffset())), of);
        }
        int size = Integer.BYTES + delta.remaining();
        Chunk last = of.chunks.peekLast();
        if (last == null || last.size + size > last.capacity) {
            int wanted = Math.max(size, last == null ? 0 : Math.min(2 * last.capacity, CHUNK_BYTES_MAX));
            last = new Chunk(blocks.allocate(wanted), BlockPool.capacityFor(wanted));
            of.chunks.add(last);
        }
        long at = (long) BlockPool.offset(last.block) + last.size;
        blocks.region(last.block).putInt(at, delta.remaining());
        blocks.region(last.block)
                .write(at + Integer.BYTES, delta.array(), delta.arrayOffset() + delta.position(), delta.remaining());
        last.size += size;
        last.lastHlc = TreeDelta.hlc(delta);
    }

    /** The log has brought a record. */
    public void met(Key key, Record record) {
        Pending of = pending.isEmpty() ? null : pending.get(nameOf(key));
        if (of == null) {
            return;
        }
        if (key.hasSubkey()) {
            if (isPage(key) && record.isLive(0)) {
                ByteBuffer id = ByteBuffer.wrap(key.bytes(), MemberKeys.memberOffset(key), PageId.SIZE);
                of.pages.add(new PageId(id.getLong(), id.getInt(), id.getInt()));
            }
            return;
        }
        long knownHlc = TreeHeader.hasSoleRoot(record) ? TreeHeader.rootHlc(record) : record.maxHlc();
        while (!of.chunks.isEmpty() && of.chunks.getFirst().lastHlc <= knownHlc) {
            blocks.free(of.chunks.removeFirst().block);
        }
        if (of.chunks.isEmpty()) {
            pending.remove(nameOf(key));
        } else if (!of.pages.isEmpty() && of.pages.getLast().hlc() <= knownHlc) {
            of.pages.removeIf(id -> id.hlc() <= knownHlc);
        }
    }

    /** The tombstone of a replaced page may be in the log long before a memtable gets it. */
    public static boolean mayBeLoggedAhead(Key key, Record record) {
        return key.hasSubkey() && isPage(key) && !record.isLive(0);
    }

    private static boolean isPage(Key key) {
        CollectionType type = CollectionType.of(key.bytes()[key.subkeyOffset()]);
        return type != null && type.isTree() && MemberKeys.memberSize(key) == PageId.SIZE;
    }

    /**
     * Makes the changes that no header has, and writes them back.
     *
     * @param beforeWriteBack runs before each tree is written, without a lock
     * @return the keys whose last changes are left out, because the log has lost a delta before them
     */
    public List<Key> apply(Residents all, LargeTrees large, Runnable beforeWriteBack) {
        // A write-back may begin a new memtable, and the deltas lie before that.
        KeptTree.Since begun = all.at(0).dirty.now();
        totalBytes = blocks.usedBytes();
        List<Key> damaged = new ArrayList<>();
        Record header = new Record();
        for (Map.Entry<ByteBuffer, Pending> entry : largestLast()) {
            Key key = new Key()
                    .setEncoded(entry.getKey().array(), 0, entry.getKey().limit());
            ResidentStripe residents = all.of(key);
            KeptTree kept = null;
            residents.lock();
            try {
                long lastHlc = entry.getValue().chunks.getLast().lastHlc;
                boolean isBehind = residents.host.tryRead(key, header, true) && TreeHeader.isBehind(header, lastHlc);
                if (isBehind && !TreeHeader.hasSoleRoot(header)) {
                    dropEarlierLife(residents.host, key, header);
                }
                if (TreeHeader.hasSoleRoot(header)) {
                    kept = new KeptTree(key, header, residents.memory);
                    residents.add(kept);
                    if (!apply(residents, kept, entry.getValue())) {
                        damaged.add(key);
                    }
                } else if (isBehind) {
                    damaged.add(key);
                }
            } catch (UncheckedIOException e) {
                // A damaged table fails the commands on its keys, and does not stop a start.
                requireDamage(e);
                damaged.add(key);
            } finally {
                residents.unlock();
            }
            if (kept != null) {
                if (kept.isDirty()) {
                    beforeWriteBack.run();
                }
                if (large == LargeTrees.WRITTEN_BACK || !damaged.isEmpty() || !tryLeaveDirty(residents, kept, begun)) {
                    evict(residents, kept);
                }
            }
        }
        pending.clear();
        return damaged;
    }

    /**
     * Removes what the replay has brought back of the key's earlier life. The store had purged a tombstone or an
     * expired value before the tree began, so the tree's header does not supersede that record. A replay may meet the
     * record again, in the log or in a table of a backup, and merges it in as a sibling. Only a header with a sole root
     * takes deltas. So a delta that is later than the root proves that the store no longer had the sibling.
     */
    private static void dropEarlierLife(ResidentHost host, Key key, Record header) {
        TreeHeader.dropOlderSiblings(header);
        if (TreeHeader.hasSoleRoot(header)) {
            // The tree's write-back reads the header again.
            host.writeBack(key, header);
        }
    }

    private List<Map.Entry<ByteBuffer, Pending>> largestLast() {
        return pending.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> entry.getValue().chunks.size()))
                .toList();
    }

    /** The clients of all other keys need not wait for the write-back of a large tree. */
    private static boolean tryLeaveDirty(ResidentStripe residents, KeptTree kept, KeptTree.Since begun) {
        residents.lock();
        try {
            residents.grown();
            boolean stays = kept.since != null
                    && kept.fate == KeptTree.Fate.STAYS
                    && kept.tree.changedBytes() >= residents.all.budgetBytes / LARGE_SHARE
                    && !residents.needsEviction();
            if (stays) {
                kept.since = begun;
            }
            return stays;
        } finally {
            residents.unlock();
        }
    }

    /** Any other failure of the disk may pass. It stops the start, so that the deltas stay in the log. */
    private static void requireDamage(RuntimeException failure) {
        if (failure instanceof UncheckedIOException io
                && !(io.getCause() instanceof CorruptionException || io.getCause() instanceof StoredPages.Missing)) {
            throw failure;
        }
    }

    private static void evict(ResidentStripe residents, KeptTree kept) {
        residents.dirty.writeBackAll();
        residents.lock();
        try {
            // A scattered tree has ended with its write-back.
            if (residents.find(kept.key(new Key())) == kept) {
                residents.remove(kept);
            }
            residents.freeRetired();
        } finally {
            residents.unlock();
        }
    }

    /** Returns false if a delta does not continue the tree. */
    private boolean apply(ResidentStripe residents, KeptTree kept, Pending of) {
        StoredPages pages = new StoredPages(residents.host, kept.key(new Key()), kept.type);
        TreeJournal<KeptTree> journal = new TreeJournal<>();
        ResidentCursor<KeptTree> cursor = new ResidentCursor<>(journal, pages, _ -> {});
        boolean isWhole = true;
        for (Chunk chunk : of.chunks) {
            byte[] bytes = new byte[chunk.size];
            blocks.region(chunk.block).read(BlockPool.offset(chunk.block), bytes, 0, chunk.size);
            blocks.free(chunk.block);
            progress.applied(totalBytes - blocks.usedBytes(), totalBytes);
            for (int at = 0; isWhole && at < bytes.length; at += Integer.BYTES + EntryBytes.intAt(bytes, at)) {
                ByteBuffer delta = ByteBuffer.wrap(bytes, at + Integer.BYTES, EntryBytes.intAt(bytes, at));
                if (TreeDelta.hlc(delta) > kept.storedHlc) {
                    isWhole = TreeDelta.baseHlc(delta) == kept.tree.hlc() && apply(delta, kept, cursor, journal);
                    journal.commit((changed, _, _, size) -> residents.dirty.changed(changed, size));
                }
            }
        }
        List<PageId> orphans =
                of.pages.stream().filter(id -> id.hlc() > kept.storedHlc).toList();
        if (kept.isDirty()) {
            WriteBack.adoptOrphans(kept.tree, orphans);
        }
        return isWhole;
    }

    private static boolean apply(
            ByteBuffer delta, KeptTree kept, ResidentCursor<KeptTree> cursor, TreeJournal<KeptTree> journal) {
        cursor.open(kept, kept.tree, TreeDelta.hlc(delta));
        try {
            TreeDelta.apply(delta, cursor);
            return true;
        } catch (RuntimeException e) {
            // A page is lost or damaged. That must not keep all other keys from being served.
            requireDamage(e);
            journal.rollBack(0);
            return false;
        }
    }

    @Override
    public void close() {
        blocks.close();
    }
}
