package io.ringtail.cluster.view;

import io.ringtail.cluster.flaw.Flaw;
import java.util.Set;

/**
 * When a command is long. A simulation has small limits, so that a few elements go the way of millions. Immutable.
 *
 * @param longCount a command on more elements runs in the background
 * @param longBytes a command that stores more bytes runs in the background
 * @param stagedBytesMax what a command in the background stages on the heap of a single node before it begins a spill
 * @param proposedBytesMax the same in a cluster, where replicas store a spill twice: as chunks, and as records. By
 *     default about as many small changes as one entry takes. More than {@code longBytes} of content are always spilled
 * @param flaws planted to prove that checkers find them; empty but in a simulation
 */
public record BulkOptions(int longCount, int longBytes, int stagedBytesMax, int proposedBytesMax, Set<Flaw> flaws) {
    public static final BulkOptions DEFAULT =
            new BulkOptions(BulkWrites.LONG_COUNT, BulkWrites.LONG_BYTES, 512 << 10, 3 << 20, Set.of());
}
