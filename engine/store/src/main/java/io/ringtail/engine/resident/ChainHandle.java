package io.ringtail.engine.resident;

import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.tree.ChainReplay;
import io.ringtail.engine.tree.PageReader;
import io.ringtail.engine.tree.ResidentTree;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link KeptChain} of a key, and brings it to the header that a command has read. The command then uses it
 * through a {@link TreeHandle}. It is valid until its session {@linkplain ResidentSession#end ends}. Reused;
 * confined to its thread.
 */
public final class ChainHandle {
    /** How a resident stands to the header that a command has read. */
    public enum Standing {
        ABSENT,
        /** It lacks deltas. It may also have one that the header's chain has not. */
        BEHIND,
        CURRENT,
        /** It has a change that is not committed yet, or never will be; or the header is not the latest. */
        AHEAD
    }

    private final ResidentSession session;
    private final PageReader pages;
    private @Nullable ResidentStripe stripe;
    private @Nullable KeptChain kept;

    public ChainHandle(ResidentSession session, PageReader pages) {
        this.session = session;
        this.pages = pages;
    }

    private ResidentStripe residents() {
        return Objects.requireNonNull(stripe);
    }

    public KeptChain kept() {
        return Objects.requireNonNull(kept);
    }

    /** Takes hold of the resident of a key, if it has one. */
    public Standing find(Key key, Chain chain) {
        stripe = session.lock(key);
        Resident found = residents().find(key);
        kept = found instanceof KeptChain ofChain ? ofChain : null;
        if (kept == null) {
            return Standing.ABSENT;
        }
        if (kept.checkpoint instanceof TreeCheckpoint own && own.mark().equals(chain.mark())) {
            own.end();
            kept.mark = chain.mark();
            kept.checkpoint = null;
            kept.wish = null;
        }
        if (chain.mark().isAfter(kept.mark)) {
            // Its unread pages may be freed.
            drop();
            return Standing.ABSENT;
        }
        Link tip = kept.tip();
        if (!kept.mark.equals(chain.mark())
                || !(tip.equals(chain.tip()) || chain.tip().isAfter(tip))) {
            return Standing.AHEAD;
        }
        return kept.replay == null && tip.equals(chain.tip()) ? Standing.CURRENT : Standing.BEHIND;
    }

    /** Goes on with a resident that an earlier command of the session has changed. */
    public void resume(Key key, KeptChain changed) {
        stripe = session.lock(key);
        kept = changed;
    }

    public void drop() {
        residents().remove(kept());
        kept = null;
    }

    /** Whether another tree may become resident. */
    public boolean hasRoom() {
        return residents().hasRoom();
    }

    /** The same for a tree that this node only reads. */
    public boolean hasSpareRoom() {
        return residents().hasSpareRoom();
    }

    /** Whether residents are being evicted. */
    public boolean isPressed() {
        return residents().needsEviction();
    }

    /** Whether eviction is so far behind that commands should do without more memory. */
    public boolean isOverdrawn() {
        return residents().isOverdrawn();
    }

    /**
     * Makes a resident of a tree's pages, without its chain, and takes hold of it. Returns false while the key has a tree
     * from the time when this node was alone, and that tree is being written back.
     *
     * @param actor this node's
     */
    public boolean admit(Key key, ByteBuffer root, Link mark, long actor) {
        Resident other = residents().find(key);
        if (other instanceof KeptTree tree && tree.isDirty()) {
            return false;
        }
        if (other != null) {
            residents().remove(other);
        }
        kept = new KeptChain(key, new ResidentTree(residents().memory, root, mark.hlc(), actor), mark);
        residents().add(kept);
        return true;
    }

    /**
     * Whether the changes of a tree are to go to its pages, because the budget cannot hold the leaves that they change.
     * It follows {@link #find}.
     */
    public boolean isScattered(Key key, ByteBuffer root, Chain chain) {
        ScatteredTrees scattered = residents().scattered;
        KeptChain of = kept;
        if (of != null && of.replay == null) {
            boolean isLarge =
                    of.tree.changedBytes() >= residents().all.chainLimits().changedBytesMax();
            if (of.checkpoint != null && of.tree.changedBytes() >= residents().all.budgetBytes) {
                // Clients change leaves faster than the checkpoint writes them.
                scattered.add(key.token());
            } else if (of.checkpoint == null && (isLarge || isPressed())) {
                boolean ignored = scattered.maybeAdd(key.token(), of.tree, chain.bytes());
            }
        }
        return scattered.has(key.token(), root);
    }

    // ---- catching up

    /** The link that the resident is at, or is on its way to. */
    public Link tip() {
        return kept().tip();
    }

    /** About how many bytes of a chain it has yet to read. */
    public int lackingBytes(Chain chain) {
        return kept == null ? chain.bytes() : chain.bytes() - kept.chainBytes;
    }

    public boolean isReplaying() {
        return kept != null && kept.replay != null;
    }

    /** @param deltas those behind its tip through the tip of the chain, in their order */
    public void beginReplay(List<Delta> deltas, Chain chain, long[] summary) {
        KeptChain of = kept();
        of.replay = new ChainReplay(
                of.tree,
                deltas.stream().map(Delta::entries).toList(),
                chain.tip().hlc(),
                summary);
        of.replayed = chain.tip();
        of.chainBytes = chain.bytes();
    }

    /** Replays so many entries at most. Returns whether that were all. */
    public boolean replay(int count) {
        KeptChain of = kept();
        of.usedNanos = residents().host.nanos();
        if (Objects.requireNonNull(of.replay).step(count, pages)) {
            of.replay = null;
        }
        return of.replay == null;
    }

    // ---- using it

    /** @param isLed whether the command has the lock of a leader */
    public void used(Chain chain, boolean isLed) {
        KeptChain of = kept();
        of.isUsed = true;
        if (isOverdrawn()) {
            residents().owned.overdraws(of);
        }
        of.readCount = of.chainBytes == chain.bytes() ? of.readCount + (isLed ? 1 : 0) : 0;
        of.chainBytes = chain.bytes();
        if (isLed) {
            of.usedNanos = residents().host.nanos();
            residents().owned.used(of, chain.freeing() != null);
        }
    }

    /** Compares the resident with the pages and deltas that a header names. */
    public void witness(Key key, Record header) {
        ResidentWitness.checkEntries(Shortcut.KEPT_CHAIN, residents().host, key, header, kept().tree);
    }

    // ---- checkpoints

    /** Whether the resident's checkpoint cannot go on from the header. It names pages that no store has. */
    public boolean hasLostCheckpoint(Chain chain) {
        return kept().checkpoint instanceof TreeCheckpoint own && own.isLostIn(chain);
    }

    /** Reads some of the leaves that a replay has left unread. Returns whether {@link #checkpoint} may follow. */
    public boolean prepareCheckpoint(ChainLimits limits) {
        return kept().checkpoint != null || kept().tree.readDeferred(2 * limits.stepBytes(), pages);
    }

    /** The checkpoint that is under way; else a new one with that mark. */
    public TreeCheckpoint checkpoint(Chain chain, Link mark, ChainLimits limits) {
        KeptChain of = kept();
        if (of.checkpoint == null) {
            of.checkpoint = new TreeCheckpoint(of.tree, chain, mark, limits.stepBytes());
        }
        return of.checkpoint;
    }
}
