package io.ringtail.engine.resident;

import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.EntryListing;
import io.ringtail.engine.tree.ResidentTree;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares residents with the records of their store. The caller holds the resident's stripe. Stateless. */
final class ResidentWitness {
    /** Listing a larger tree for each command would hold up an event loop. */
    private static final int LISTED_COUNT_MAX = 4096;

    private ResidentWitness() {}

    /** The last changes of a dirty tree are in no record, so only its header is compared. */
    static void checkTree(ResidentHost store, KeptTree kept) {
        Key key = kept.key(new Key());
        Record header = new Record();
        boolean ignored = store.tryRead(key, header, true);
        Shortcut.KEPT_TREE.check(
                kept.continues(header) && kept.endMillis == TreeHeader.endMillis(header),
                () -> "the resident of " + key + " does not continue " + header);
        if (kept.continues(header) && kept.tree.hlc() == kept.storedHlc) {
            checkEntries(Shortcut.KEPT_TREE, store, key, header, kept.tree);
        }
    }

    static void checkEntries(Shortcut shortcut, ResidentHost store, Key key, Record original, ResidentTree tree) {
        if (tree.hasRemovals() || tree.count() > LISTED_COUNT_MAX) {
            return;
        }
        Record header = new Record().copyOf(original);
        StoredPages pages = new StoredPages(store, key, header.causal().type());
        try {
            Map<ByteBuffer, Long> plain =
                    EntryListing.of(TreeHeader.root(header), deltas(pages, TreeHeader.chain(header)), pages);
            shortcut.check(
                    tree.count() == plain.size() && EntryListing.of(tree, pages).equals(plain),
                    () -> "the " + tree.count() + " entries of " + key + " are not the " + plain.size() + " of "
                            + header);
        } catch (UncheckedIOException notStoredHere) {
            // A page or a delta is only staged, or only other replicas have it.
            return;
        }
    }

    private static List<ByteBuffer> deltas(StoredPages pages, Chain chain) {
        List<ByteBuffer> deltas = new ArrayList<>();
        for (Chain.Link link = chain.tip(); link.isAfter(chain.mark()); ) {
            Delta delta = new Delta(
                    link, pages.read(Delta.key(new Key(), pages.tree(), link)).array());
            deltas.add(delta.entries());
            link = delta.previous();
        }
        return deltas.reversed();
    }

    static void checkElements(Key key, SortedElements kept, SortedElements scanned) {
        Shortcut.KEPT_ELEMENTS.check(
                kept.count() == scanned.count() && namesAndValues(kept).equals(namesAndValues(scanned)),
                () -> "the " + kept.count() + " elements of " + key + " are not the " + scanned.count()
                        + " stored ones");
    }

    private static List<Object> namesAndValues(SortedElements elements) {
        List<Object> all = new ArrayList<>();
        while (elements.next()) {
            all.add(elements.endMillis());
            all.add(ByteBuffer.wrap(
                    elements.array(), elements.nameOffset(), elements.nameSize() + elements.valueSize()));
        }
        return all;
    }
}
