package io.ringtail.engine.resident;

import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.ChainReplay;
import io.ringtail.engine.tree.ResidentTree;
import org.jspecify.annotations.Nullable;

/**
 * A resident tree of a cluster. It is only a cache of the tree's pages and its {@link Chain}, so it may end at any time.
 * Guarded by the store's write lock.
 *
 * <p>Invariant: unless it is being replayed, it has exactly the entries that a header with its mark and its {@link #tip}
 * names. No two changes have one version, so a command can tell from its header whether the resident is right. Nobody
 * has to tell it that an entry was void, or that the leader has changed.
 */
public final class KeptChain extends Resident {
    final ResidentTree tree;

    Link mark;

    /** The last link that was replayed, or is being replayed. This node's own changes may follow it. */
    Link replayed;

    @Nullable
    ChainReplay replay;

    @Nullable
    TreeCheckpoint checkpoint;

    /** Of the chain, when a command last saw it. */
    int chainBytes;

    /** How often it has been used under the lock since its chain last grew. */
    int readCount;

    long usedNanos;

    /** The last wish for a checkpoint; null if there was none since the last checkpoint. */
    WantedCheckpoints.@Nullable Wanted wish;

    long wishNanos;

    KeptChain(Key key, ResidentTree tree, Link mark) {
        super(key);
        this.tree = tree;
        this.mark = mark;
        this.replayed = mark;
    }

    /** See {@link Chain#tip}. */
    Link tip() {
        Link head = replay != null || tree.hlc() == replayed.hlc() ? replayed : new Link(tree.hlc(), tree.actor());
        return head.isAfter(mark) ? head : mark;
    }

    /** Only gives the memory back early. A command would find out by itself that the resident is of no use. */
    @Override
    boolean follow(Key changed, Record written) {
        if (changed.hasSubkey()) {
            return true;
        }
        return written.isCollection() && !written.isTombstone()
                ? !hasOtherPages(written)
                : Long.compareUnsigned(written.maxHlc(), tree.hlc()) < 0;
    }

    /** Whether a header names later pages, which this resident's checkpoint has not written. */
    private boolean hasOtherPages(Record header) {
        if (!TreeHeader.hasSoleRoot(header)) {
            return false;
        }
        Link stored = TreeHeader.chain(header).mark();
        return stored.isAfter(mark) && (checkpoint == null || !checkpoint.mark().equals(stored));
    }

    @Override
    boolean isClearedBy(long floorHlc) {
        return Long.compareUnsigned(mark.hlc(), floorHlc) <= 0;
    }

    @Override
    ResidentTree tree() {
        return tree;
    }

    @Override
    void free() {
        tree.free();
    }
}
