package io.ringtail.cluster.collection;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.ChainLimits;
import io.ringtail.engine.tree.ChainedRoot;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.RootHead;
import io.ringtail.engine.tree.VoidChanges;
import io.ringtail.engine.tree.WriteBack;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the deltas of {@link Chain}s, from the head backwards. A few are read one by one, as pages are. Many are scanned
 * first. Every method may restart the command. Confined to its thread.
 */
final class ChainReader {
    /** Stands for the version of a root of format 1, which has no chain. */
    private static final Link UNCHAINED = new Link(-1, 0);

    private static final int KEPT_BYTES_MAX = 4096;

    private final CollectionView elements;
    private final PageSource source;
    private final ChainLimits limits;
    private final Key deltaKey = new Key();
    private Record record = new Record();

    ChainReader(CollectionView elements) {
        this.elements = elements;
        this.source = elements.pages;
        this.limits = elements.node.store.residents().chainLimits();
    }

    /** The pages of the checkpoint that a chain names. Only a command with the lock of the leader can give it up. */
    static List<PageId> abandonedPages(Chain chain) {
        return chain.checkpoint() instanceof Chain.Checkpoint(Link mark, int pageCount, int _)
                ? WriteBack.possibleIds(mark.hlc(), mark.actor(), pageCount)
                : List.of();
    }

    static Chain chainOf(ByteBuffer root) {
        return Chain.of(root, UNCHAINED);
    }

    /**
     * The deltas behind a link, the oldest first. Returns null if the chain does not pass through that link.
     *
     * @param bytes about what they take
     */
    @Nullable
    List<Delta> behind(Key tree, Chain chain, Link link, int bytes) {
        List<Delta> deltas = read(tree, chain, link, bytes, _ -> false);
        return link.equals(chain.mark()) || link.equals(deltas.getFirst().previous()) ? deltas : null;
    }

    /**
     * The roots of a header with their chains, for a command that does without a resident. Long chains send the command
     * off its event loop.
     */
    List<ChainedRoot> roots(Key tree, List<ByteBuffer> values, VoidChanges voids, boolean changes) {
        List<ChainedRoot> roots = new ArrayList<>();
        for (ByteBuffer value : values) {
            Chain chain = chainOf(value);
            prepare(tree, chain, changes);
            // Compaction may have dropped the deltas that are void, and those that another root has made pages of.
            Predicate<Link> isNeedless = link -> voids.isVoid(link.hlc(), link.actor())
                    || values.stream().anyMatch(other -> other != value && hasInPages(other, link))
                    || (values.size() > 1 && elements.chains.has(Flaw.CHAIN_NOT_MERGED));
            List<ByteBuffer> deltas = read(tree, chain, chain.mark(), chain.bytes(), isNeedless).stream()
                    .map(Delta::entries)
                    .toList();
            roots.add(new ChainedRoot(Chain.innerRoot(value), chain.mark().hlc(), deltas));
        }
        return roots;
    }

    private void prepare(Key tree, Chain chain, boolean changes) {
        if (!changes && !chain.isEmpty() && (limits.isLong(chain) || !elements.chains.takesChain(tree))) {
            // The next command of this kind should not have to read the same chain again.
            elements.node
                    .store
                    .residents()
                    .wantedCheckpoints()
                    .add(tree, chain.mark().hlc());
        }
        if (limits.isLong(chain)) {
            source.readsMuch();
            if (elements.overlay.section().isHeld()) {
                elements.overlay.bulk.takeLong();
            }
        }
    }

    private static boolean hasInPages(ByteBuffer root, Link delta) {
        return !delta.isAfter(chainOf(root).mark())
                && new RootHead().read(Chain.innerRoot(root)).knows(delta.hlc(), delta.actor());
    }

    private List<Delta> read(Key tree, Chain chain, Link after, int bytes, Predicate<Link> isNeedless) {
        boolean scans = !chain.isEmpty() && (bytes > limits.shortBytes() || source.fetchesTogether(tree));
        List<Delta> scanned =
                scans ? elements.overlay.source().deltas(new DeltaRange(tree, after, chain.tip())) : List.of();
        List<Delta> deltas = new ArrayList<>();
        int index = scanned.size() - 1;
        for (Link link = chain.tip();
                link.isAfter(after) && !isNeedless.test(link);
                link = deltas.getLast().previous()) {
            while (index >= 0 && scanned.get(index).version().isAfter(link)) {
                index--;
            }
            boolean isScanned = index >= 0 && scanned.get(index).version().equals(link);
            deltas.add(isScanned ? scanned.get(index) : readOne(tree, link));
            if (!link.isAfter(deltas.getLast().previous())) {
                throw new IllegalArgumentException("malformed delta: it does not follow an earlier one");
            }
        }
        return deltas.reversed();
    }

    private Delta readOne(Key tree, Link link) {
        source.read(tree, Delta.key(deltaKey, tree, link), record);
        Delta delta = Delta.of(deltaKey, record);
        record = record.valueSize() > KEPT_BYTES_MAX ? new Record() : record;
        if (delta == null) {
            throw source.missing();
        }
        return delta;
    }
}
