package io.ringtail.cluster.collection;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.resident.ChainHandle;
import io.ringtail.engine.resident.ChainLimits;
import io.ringtail.engine.resident.TreeCheckpoint;
import io.ringtail.engine.tree.PageId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Stages the steps of the checkpoints of a {@link RecordedChain}, one for each command. Confined to its thread. */
final class ChainCheckpoints {
    private final Overlay overlay;
    private final ChainRules rules;
    private final ChainLimits limits;
    private final ChainHandle handle;
    private final ChainedHeader header;
    private final TreePages pages;

    ChainCheckpoints(CollectionView elements, ChainHandle handle, ChainedHeader header, TreePages pages) {
        this.overlay = elements.overlay;
        this.rules = elements.chains;
        this.limits = elements.node.store.residents().chainLimits();
        this.handle = handle;
        this.header = header;
        this.pages = pages;
    }

    /**
     * Stages the next step for the header that was read, unless its mark is later than a time already. Returns whether
     * more steps have to follow.
     */
    boolean step(Link version, long markHlc) {
        Chain chain = header.chain();
        boolean isWanted = !chain.isEmpty() && Long.compareUnsigned(chain.mark().hlc(), markHlc) <= 0;
        if (chain.freeing() instanceof Chain.Checkpoint freeing) {
            return freeLastList(version, chain, freeing) || isWanted;
        }
        if (!isWanted) {
            return false;
        }
        if (handle.hasLostCheckpoint(chain)) {
            handle.drop();
            throw Pause.BUSY.restart();
        }
        return !handle.prepareCheckpoint(limits) || writePages(version, chain);
    }

    private boolean writePages(Link version, Chain chain) {
        TreeCheckpoint checkpoint = handle.checkpoint(chain, version, limits);
        List<PageId> abandoned = checkpoint.isIn(chain) ? List.of() : ChainReader.abandonedPages(chain);
        if (checkpoint.isCountedBy(chain) || rules.has(Flaw.ROOT_BEFORE_PAGES)) {
            checkpoint.advance(chain, handle.isPressed());
        }
        BiConsumer<PageId, byte[]> writer = (id, bytes) -> pages.write(version, id, bytes, 0, bytes.length);
        checkpoint.pages().forEach(writer);
        boolean isLast = checkpoint.isLastStep();
        Chain next = checkpoint.applyTo(chain);
        next = isLast && rules.has(Flaw.DELTA_DROPPED_EARLY) ? next.behind(version, next.bytes()) : next;
        List<PageId> freed = isLast ? checkpoint.freed() : List.of();
        // The pages of a checkpoint of one step have the ids that the lists would get.
        if (freed.size() > limits.freedCount()
                && !next.mark().equals(version)
                && overlay.commit().hasReached(ProtocolVersion.FREE_LISTS)) {
            next = next.with(FreeLists.write(freed, limits.freedCount(), version, writer));
            freed = List.of();
        }
        writeHeader(version, next, isLast ? checkpoint.rootPage() : null);
        pages.bury(version, abandoned);
        pages.bury(version, freed);
        return next.checkpoint() != null;
    }

    /** Returns whether lists are left. */
    private boolean freeLastList(Link version, Chain chain, Chain.Checkpoint freeing) {
        int leftCount = freeing.pageCount() - 1;
        List<PageId> ids = FreeLists.read(freeing, leftCount, pages);
        Chain next = chain.with(leftCount == 0 ? null : Chain.Checkpoint.freeing(freeing.mark(), leftCount));
        writeHeader(version, next, null);
        pages.bury(version, ids);
        return leftCount > 0;
    }

    private void writeHeader(Link version, Chain next, @Nullable ByteBuffer rootPage) {
        header.write(
                overlay, pages.tree, version, version.hlc(), next, header.head().summary(), rootPage);
    }
}
