package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the header of a tree says of its <i>chain</i>: the {@link Delta}s that were made since its pages. The tree is its
 * pages with these deltas laid over them. Each delta names the one before it, so the head leads to all. Immutable.
 *
 * <pre>
 *   root   format (1) = 2 · mark · checkpoint · head · bytes (4) · root of format 1
 * </pre>
 *
 * <p>The writers and the summary of the inner root are those of the whole tree. Only its page is as of the mark.
 *
 * @param mark the version of the pages. They contain all deltas that are not later
 * @param head the last change of the entries
 * @param bytes about what the deltas take in a store
 * @param checkpoint the one that is under way, or that was given up
 */
public record Chain(
        Link mark, Link head, int bytes, @Nullable Checkpoint checkpoint) {
    private static final int FORMAT = 2;
    private static final int MARK = 1;
    private static final int CHECKPOINT = MARK + Link.SIZE;
    private static final int PAGE_COUNT = CHECKPOINT + Link.SIZE;
    private static final int STEP_COUNT = PAGE_COUNT + Integer.BYTES;
    private static final int HEAD = STEP_COUNT + Integer.BYTES;
    private static final int BYTES = HEAD + Link.SIZE;
    private static final int SIZE = BYTES + Integer.BYTES;

    /** The version of a delta, or of the pages of a tree. */
    public record Link(long hlc, long actor) {
        public static final int SIZE = 2 * Long.BYTES;

        static Link read(ByteBuffer in, int offset) {
            return new Link(in.getLong(offset + Long.BYTES), in.getLong(offset));
        }

        /** The time comes last, because it changes most: a header is logged as its difference from the last one. */
        public ByteBuffer write(ByteBuffer out) {
            return out.putLong(actor).putLong(hlc);
        }

        public boolean isAfter(Link other) {
            return Long.compareUnsigned(hlc, other.hlc) > 0;
        }
    }

    /**
     * New pages on their way to the replicas.
     *
     * @param mark what the chain's mark will be. The ids of the pages have this version
     * @param stepCount how many of its steps the header has seen; negative while it {@linkplain #freeing frees} pages
     */
    public record Checkpoint(Link mark, int pageCount, int stepCount) {
        /** The new root is in place. So many records with a version list the old pages that are not freed yet. */
        public static Checkpoint freeing(Link version, int listCount) {
            return new Checkpoint(version, listCount, -1);
        }
    }

    /** Null unless the last checkpoint has old pages left to free. */
    public @Nullable Checkpoint freeing() {
        return checkpoint != null && checkpoint.stepCount < 0 ? checkpoint : null;
    }

    /** Whether the value of a root element has format 2. */
    public static boolean isIn(ByteBuffer root) {
        return root.remaining() > SIZE && root.get(root.position()) == FORMAT;
    }

    /** Reads the value of a root element. One of format 1 has an empty chain at the element's version. */
    public static Chain of(ByteBuffer root, Link version) {
        return isIn(root) ? read(root) : new Chain(version, version, 0, null);
    }

    /** Reads the value of a root element of format 2. */
    static Chain read(ByteBuffer root) {
        int at = root.position();
        int stepCount = root.getInt(at + STEP_COUNT);
        Checkpoint checkpoint = stepCount == 0
                ? null
                : new Checkpoint(Link.read(root, at + CHECKPOINT), root.getInt(at + PAGE_COUNT), stepCount);
        return new Chain(Link.read(root, at + MARK), Link.read(root, at + HEAD), root.getInt(at + BYTES), checkpoint);
    }

    /** The root of format 1 that the value of a root element is, or contains. */
    public static ByteBuffer innerRoot(ByteBuffer root) {
        return root.duplicate().position(root.position() + (isIn(root) ? SIZE : 0));
    }

    /** What comes before the inner root. */
    public byte[] encode() {
        ByteBuffer out = mark.write(ByteBuffer.allocate(SIZE).put((byte) FORMAT));
        Checkpoint written = checkpoint == null ? new Checkpoint(new Link(0, 0), 0, 0) : checkpoint;
        written.mark.write(out).putInt(written.pageCount).putInt(written.stepCount);
        return head.write(out).putInt(bytes).array();
    }

    public boolean isEmpty() {
        return !head.isAfter(mark);
    }

    /** Whether the pages have all changes, and no old page is left to free. */
    public boolean isFinished() {
        return isEmpty() && freeing() == null;
    }

    /** What the next delta follows: the head, or the mark of an empty chain. */
    public Link tip() {
        return isEmpty() ? mark : head;
    }

    /** @param size of the delta's value */
    public Chain append(Link delta, int size) {
        return new Chain(mark, delta, bytes + Delta.OVERHEAD_BYTES + size, checkpoint);
    }

    public Chain with(@Nullable Checkpoint next) {
        return new Chain(mark, head, bytes, next);
    }

    /** The chain behind a checkpoint that has taken in so many of its bytes. */
    public Chain behind(Link newMark, int takenBytes) {
        return new Chain(newMark, head, bytes - takenBytes, null);
    }
}
