package io.ringtail.cluster.collection;

import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.WriteBack;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The ids of the pages that a checkpoint has replaced, as records of their tree. Thousands of tombstones in one
 * entry would stall every replica. So the new root comes with these lists, and each later step frees one list. The
 * header counts the lists that are left, so any leader can go on. Pure.
 */
final class FreeLists {
    private FreeLists() {}

    /** @param version of the step, which no other page has in its id */
    static Chain.Checkpoint write(List<PageId> freed, int idsPerList, Link version, BiConsumer<PageId, byte[]> sink) {
        int count = Math.ceilDiv(freed.size(), idsPerList);
        for (int index = 0; index < count; index++) {
            List<PageId> ids = freed.subList(index * idsPerList, Math.min(freed.size(), (index + 1) * idsPerList));
            ByteBuffer bytes = ByteBuffer.allocate(ids.size() * PageId.SIZE);
            ids.forEach(id -> bytes.putLong(id.hlc()).putInt(id.writer()).putInt(id.number()));
            sink.accept(WriteBack.idOf(version.hlc(), version.actor(), index), bytes.array());
        }
        return Chain.Checkpoint.freeing(version, count);
    }

    /** The ids in the lists from an index on, and those of these lists themselves. */
    static List<PageId> read(Chain.Checkpoint freeing, int fromIndex, PageReader pages) {
        List<PageId> ids = new ArrayList<>();
        for (int index = fromIndex; index < freeing.pageCount(); index++) {
            ids.add(WriteBack.idOf(freeing.mark().hlc(), freeing.mark().actor(), index));
            for (ByteBuffer bytes = pages.read(ids.getLast()); bytes.remaining() >= PageId.SIZE; ) {
                ids.add(new PageId(bytes.getLong(), bytes.getInt(), bytes.getInt()));
            }
        }
        return ids;
    }
}
