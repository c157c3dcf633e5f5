package io.ringtail.engine.resident;

import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.ResidentTree;
import io.ringtail.engine.tree.WriteBack;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The {@link WriteBack} of a {@link KeptChain}, cut into steps that commands commit. Each step writes some pages, and
 * counts itself in the header. The last step writes the new root. Guarded by the store's write lock.
 *
 * <p>Invariant: the pages of the latest step are kept. If its entry was void, the step is given again. If an earlier
 * step was void too, the checkpoint is lost. So a header gets the new root only together with the last pages, or after
 * them.
 */
public final class TreeCheckpoint {
    /**
     * A step grows with what clients have added to the chain since the last one, or it might never catch up. It stays
     * below the largest entry of a node with little memory, because chunks would take the slot out of sync.
     */
    private static final int STEP_TIMES_MAX = 6;

    private final Link mark;
    private final int takenBytes;
    private final int stepBytes;
    private final WriteBack writeBack;
    private final Map<PageId, byte[]> pages = new LinkedHashMap<>();
    private int pageBytes;
    private int stepCount;
    private int chainBytes;
    private boolean isLastStep;

    TreeCheckpoint(ResidentTree tree, Chain chain, Link mark, int stepBytes) {
        this.mark = mark;
        this.takenBytes = chain.bytes();
        this.chainBytes = chain.bytes();
        this.stepBytes = stepBytes;
        writeBack = new WriteBack(tree, mark.hlc(), (id, array, size) -> {
            pages.put(id, Arrays.copyOf(array, size));
            pageBytes += size;
        });
    }

    Link mark() {
        return mark;
    }

    /** Whether a header has seen a step of this checkpoint. */
    public boolean isIn(Chain chain) {
        return chain.checkpoint() instanceof Chain.Checkpoint seen
                && seen.mark().equals(mark);
    }

    /** Whether the chain lacks a step whose pages are not kept any more. A void group may have had several steps. */
    boolean isLostIn(Chain chain) {
        return !isIn(chain) || Objects.requireNonNull(chain.checkpoint()).stepCount() < stepCount - 1;
    }

    /** Whether the chain has counted the step that was made last. */
    public boolean isCountedBy(Chain chain) {
        return stepCount == 0 || (chain.checkpoint() instanceof Chain.Checkpoint seen && seen.stepCount() == stepCount);
    }

    /**
     * Makes the pages of the next step.
     *
     * @param isPressed whether memory is short, of which each leaf takes more that changes before it is written
     */
    public void advance(Chain chain, boolean isPressed) {
        long wantedBytes = isPressed ? Long.MAX_VALUE : 2L * (chain.bytes() - chainBytes);
        long bytesMax = Math.clamp(wantedBytes, stepBytes, STEP_TIMES_MAX * stepBytes);
        chainBytes = chain.bytes();
        pages.clear();
        pageBytes = 0;
        stepCount++;
        while (!isLastStep && pageBytes < bytesMax) {
            isLastStep = !writeBack.step();
        }
    }

    /** Those of the step. */
    public Map<PageId, byte[]> pages() {
        return pages;
    }

    public boolean isLastStep() {
        return isLastStep;
    }

    /** The chain that the header has after the step. */
    public Chain applyTo(Chain chain) {
        return isLastStep
                ? chain.behind(mark, takenBytes)
                : chain.with(new Chain.Checkpoint(mark, writeBack.pageCount(), stepCount));
    }

    /** For the last step. */
    public ByteBuffer rootPage() {
        return writeBack.rootPage();
    }

    /** For the last step: the pages that the old root refers to, and the new one does not. */
    public List<PageId> freed() {
        return writeBack.freed();
    }

    void end() {
        writeBack.end();
    }
}
