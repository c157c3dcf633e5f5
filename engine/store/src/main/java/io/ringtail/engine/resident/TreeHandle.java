package io.ringtail.engine.resident;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.DeltaDraft;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.ResidentTree;
import io.ringtail.engine.tree.Tree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command's hold on one resident tree. A single node finds the tree here. In a cluster a {@link ChainHandle} first
 * brings it to the command's header. The hold is valid until its session {@linkplain ResidentSession#end ends}. Reused;
 * confined to its thread.
 */
public final class TreeHandle {
    /** What a command does of a sweep before it gives way: about a millisecond. */
    private static final int SWEEP_BYTES = 1 << 20;
    /** What others get between two steps, however many commands wait for the tree. */
    private static final long SWEEP_PAUSE_NANOS = 250_000;

    private final ResidentSession session;
    private final ResidentCursor<KeptTree> cursor;
    private @Nullable ResidentStripe stripe;
    private @Nullable ResidentTree tree;
    /** Null unless the tree's deltas go to the log. */
    private @Nullable KeptTree logged;

    private long endMillis;

    public TreeHandle(ResidentSession session, PageReader pages, ResidentCursor.Meter meter) {
        this.session = session;
        this.cursor = new ResidentCursor<>(session.journal, pages, meter);
    }

    private ResidentStripe residents() {
        return Objects.requireNonNull(stripe);
    }

    private KeptTree kept() {
        return Objects.requireNonNull(logged);
    }

    private ResidentTree tree() {
        return Objects.requireNonNull(tree);
    }

    /**
     * Takes hold of the resident tree of a key. Returns false if it has none of that type.
     *
     * @param staged the record that the command has in place of the stored header, if any
     */
    public boolean find(Key key, CollectionType type, @Nullable Record staged) {
        stripe = session.lock(key);
        if (!(residents().find(key) instanceof KeptTree kept)
                || kept.type != type.id()
                || (staged != null && !kept.continues(staged))) {
            return false;
        }
        hold(kept);
        endMillis = staged == null ? kept.endMillis : TreeHeader.endMillis(staged);
        return true;
    }

    /**
     * Makes the tree of a stored header resident, and takes hold of it. Returns false if it cannot be now.
     *
     * @param header read after {@link #find} has failed
     */
    public boolean admit(Key key, Record header) {
        if (residents().find(key) instanceof KeptChain ofCluster) {
            residents().remove(ofCluster);
        }
        if (!residents().all.takesChanges()
                || !residents().hasRoom()
                || !TreeHeader.hasSoleRoot(header)
                || residents().find(key) != null
                || residents().scattered.has(key.token(), TreeHeader.root(header))) {
            return false;
        }
        KeptTree kept = new KeptTree(key, header, residents().memory);
        residents().add(kept);
        hold(kept);
        endMillis = kept.endMillis;
        return true;
    }

    /** Compares a tree that has not expired with its records. */
    public void witness() {
        ResidentWitness.checkTree(residents().host, kept());
    }

    private void hold(KeptTree kept) {
        kept.isUsed = true;
        logged = kept;
        tree = kept.tree;
    }

    /** Takes hold of the resident of a cluster, whose collection expires at a time. */
    public void hold(KeptChain kept, long atMillis) {
        logged = null;
        tree = kept.tree;
        endMillis = atMillis;
    }

    /** When the collection expires; 0 is never. */
    public long endMillis() {
        return endMillis;
    }

    /** A change has to be later than this. */
    public long latestHlc() {
        long hlc = tree().hlc();
        return logged != null && Long.compareUnsigned(logged.headerHlc, hlc) > 0 ? logged.headerHlc : hlc;
    }

    /** Whether an actor may change the tree in place. An actor's first change has to make it known to the header. */
    public boolean takesChangesBy(long actor) {
        return residents().all.takesChanges() && kept().tree.actor() == actor;
    }

    public Tree read() {
        return open(tree().hlc());
    }

    /** @param hlc the version of the changes */
    public Tree change(long hlc) {
        Tree opened = open(hlc);
        if (logged != null && (logged.isAwaited || logged.fate == KeptTree.Fate.SCATTERED)) {
            session.patience.checkMayWait();
        }
        return opened;
    }

    private Tree open(long hlc) {
        if (logged != null) {
            checkBudget();
            checkSwept();
        }
        cursor.open(logged, tree(), hlc);
        return cursor;
    }

    public boolean isChangedAt(long hlc) {
        return tree().hlc() == hlc;
    }

    /** What the command has changed. On a single node the session takes it to the log. */
    public DeltaDraft draft() {
        return cursor.draft();
    }

    public long[] summary() {
        return tree().copySummary();
    }

    /** The commands that wait for a sweep carry it out, a step with each attempt. */
    private void checkSwept() {
        KeptTree kept = kept();
        if (!kept.tree.isSweeping()) {
            return;
        }
        if (Math.abs(residents().host.nanos() - kept.sweptNanos) >= SWEEP_PAUSE_NANOS) {
            kept.tree.sweep(SWEEP_BYTES);
            kept.sweptNanos = residents().host.nanos();
        }
        if (kept.tree.isSweeping()) {
            session.patience.postpone();
        }
    }

    private void checkBudget() {
        if (residents().isOverdrawn()) {
            session.patience.checkMayWait();
        }
    }
}
