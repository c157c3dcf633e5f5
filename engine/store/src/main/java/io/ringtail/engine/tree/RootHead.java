package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a stored root says before its page: its {@link Writers} and its summary. A tree with a chain changes these
 * without a look at the page. Reused; confined to one thread.
 */
public final class RootHead {
    private final Writers writers = new Writers();
    private long[] summary = {};
    private ByteBuffer page = ByteBuffer.allocate(0);

    /** The bytes must stay as they are while this is used. Throws {@link IllegalArgumentException} if they are no root. */
    public RootHead read(ByteBuffer root) {
        int size = PageFormat.summarySize(root);
        summary = size == summary.length ? summary : new long[size];
        page = root.duplicate();
        PageFormat.readRootHead(page, writers, summary);
        PageFormat.check(page.remaining() >= 2, "it is cut off");
        return this;
    }

    /** 0 if a root has all entries, and 1 if its children are leaves. It decodes nothing. */
    public static int heightOf(ByteBuffer root) {
        return root.get(PageFormat.pageOffset(root)) & 0xFF;
    }

    /** Whether a root without children has at least so many entries. */
    public static boolean hasEntries(ByteBuffer root, int count) {
        int at = PageFormat.pageOffset(root) + 2;
        for (int left = count; left > 0; left--) {
            if (at + Entries.HEAD_SIZE > root.limit()) {
                return false;
            }
            at += Entries.size(root.getInt(at));
        }
        return true;
    }

    /** Whether the tree may have something that a deletion of the whole collection has seen. */
    public boolean hasVoid(VoidChanges voids) {
        return writers.haveVoid(voids);
    }

    public boolean knows(long hlc, long actor) {
        return writers.knows(hlc, Writers.writerOf(actor));
    }

    /** Not to be changed. */
    public long[] summary() {
        return summary;
    }

    /**
     * Writes the root after the changes that an actor has made from one time through another.
     *
     * @param newPage null to keep the page
     */
    public void write(
            long actor, long firstHlc, long lastHlc, long[] newSummary, @Nullable ByteBuffer newPage, EntryBytes out) {
        writers.add(actor, firstHlc, lastHlc);
        PageFormat.writeRootHead(writers, newSummary, out);
        ByteBuffer written = newPage == null ? page : newPage;
        out.add(written.array(), written.arrayOffset() + written.position(), written.remaining());
    }
}
