package io.ringtail.engine.memtable;

import static io.ringtail.engine.memtable.Memtable.nestNameOffset;
import static io.ringtail.engine.memtable.Memtable.nestNameSize;
import static io.ringtail.engine.memtable.Memtable.tableNameSize;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.record.Key;

/**
 * Finds and makes the nodes of keys for a {@link MemtableWriter}: that of a key in the table, and that of a member in
 * its collection's nest. Confined as its writer is.
 */
final class KeyNodes {
    /** See {@link Memtable#deepEntryCount}. */
    int deepEntryCount;

    private final Region region;
    private final NodeIndex index;
    private final NodeWriter nodes;
    private long nestFound;

    KeyNodes(Region region, NodeIndex index, NodeWriter nodes) {
        this.region = region;
        this.index = index;
        this.nodes = nodes;
    }

    /** The node of a key; 0 if it has none. */
    long find(Key key) {
        long node = nodes.find(
                index.tableSlot(key.token()),
                index.tableBits(),
                key.token(),
                key.bytes(),
                Key.DATABASE_OFFSET,
                tableNameSize(key));
        nestFound = node;
        return node != 0 && key.hasSubkey() ? findInNest(node, key) : node;
    }

    private long findInNest(long nest, Key key) {
        return nodes.find(
                nest + NodeIndex.RECORD,
                NodeIndex.NEST_BITS,
                key.subkeyPlace(),
                key.bytes(),
                nestNameOffset(key),
                nestNameSize(key));
    }

    /** Makes the node of the key that was just looked for in vain, and its nest if that is missing too. */
    long make(Key key) {
        long place = key.token();
        int offset = Key.DATABASE_OFFSET;
        int size = tableNameSize(key);
        if (key.hasSubkey()) {
            if (nestFound == 0) {
                long nest = nodes.make(place, key.bytes(), offset, size, true);
                region.putInt(nest + NodeIndex.RECORD, 0);
                nodes.link(nest);
                long none = findInNest(nest, key);
                assert none == 0 : none;
            }
            deepEntryCount += nodes.wasDeep() ? 1 : 0;
            place = key.subkeyPlace();
            offset = nestNameOffset(key);
            size = nestNameSize(key);
        }
        return nodes.make(place, key.bytes(), offset, size, false);
    }

    /** Has readers find the node that was made last. */
    void link(long node) {
        nodes.link(node);
    }
}
