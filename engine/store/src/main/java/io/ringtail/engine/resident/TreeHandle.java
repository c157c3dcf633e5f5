package io.ringtail.engine.resident;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.Tree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A command's hold on one resident tree. It is valid until its session {@linkplain ResidentSession#end ends}. Reused.
 */
public final class TreeHandle {
    /** What a command does of a sweep before it gives way: about a millisecond. */
    private static final int SWEEP_BYTES = 1 << 20;
    /** What others get between two steps, however many commands wait for the tree. */
    private static final long SWEEP_PAUSE_NANOS = 250_000;

    private final ResidentSession session;
    private final StoredPages pages;
    private final ResidentCursor<Resident> cursor;
    private @Nullable ResidentStripe stripe;
    private long endMillis;

    public TreeHandle(ResidentSession session) {
        this.session = session;
        this.pages = new StoredPages(session.records, session.patience, session);
        this.cursor = new ResidentCursor<>(session.journal, pages, session);
    }

    private ResidentStripe residents() {
        return Objects.requireNonNull(stripe);
    }

    private KeptTree kept() {
        return Objects.requireNonNull(pages.of);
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
        pages.of = kept;
    }

    /** When the collection expires; 0 is never. */
    public long endMillis() {
        return endMillis;
    }

    /** A change has to be later than this. */
    public long latestHlc() {
        return Long.compareUnsigned(kept().headerHlc, kept().tree.hlc()) > 0
                ? kept().headerHlc
                : kept().tree.hlc();
    }

    /** Whether an actor may change the tree in place. An actor's first change has to make it known to the header. */
    public boolean takesChangesBy(long actor) {
        return residents().all.takesChanges() && kept().tree.actor() == actor;
    }

    public Tree read() {
        checkBudget();
        checkSwept();
        cursor.open(kept(), kept().tree, kept().tree.hlc());
        return cursor;
    }

    /** @param hlc the version of the changes */
    public Tree change(long hlc) {
        checkBudget();
        checkSwept();
        if (kept().isAwaited || kept().fate == KeptTree.Fate.SCATTERED) {
            session.patience.checkMayWait();
        }
        cursor.open(kept(), kept().tree, hlc);
        return cursor;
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
