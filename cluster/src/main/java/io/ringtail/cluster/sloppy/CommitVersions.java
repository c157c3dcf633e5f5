package io.ringtail.cluster.sloppy;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Stripes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The versions of one commit without a leader. Such a commit has no entry that would keep its records together. So if
 * they are of several milliseconds, a {@linkplain io.ringtail.engine.Notes#remark remark} in the log names them, and a
 * restore takes all of them or none. One for each event loop, reused; confined to it.
 *
 * <pre>note = actor (8) · HLC (8)…, ascending</pre>
 */
public final class CommitVersions {
    public static final long NOTE_ID = -3;

    private static final int USUAL_COUNT = 64;

    private long[] hlcs = new long[USUAL_COUNT];
    private int count;
    private boolean spansMillis;

    /** A version that a note names. */
    public record Version(long hlc, long actor) {}

    CommitVersions() {}

    /** The versions of a note, the oldest first. */
    public static List<Version> read(byte[] note) {
        ByteBuffer in = ByteBuffer.wrap(note);
        List<Version> versions = new ArrayList<>();
        for (long actor = in.getLong(); in.hasRemaining(); ) {
            versions.add(new Version(in.getLong(), actor));
        }
        return versions;
    }

    void add(long hlc) {
        if (count == 0 || hlcs[count - 1] != hlc) {
            hlcs = count < hlcs.length ? hlcs : Arrays.copyOf(hlcs, 2 * count);
            hlcs[count++] = hlc;
            spansMillis |= HybridLogicalClock.millis(hlc) != HybridLogicalClock.millis(hlcs[0]);
        }
    }

    /** Logs the remark if the commit needs one, and forgets the versions. */
    void end(Store store) {
        try {
            if (spansMillis) {
                log(store);
            }
        } finally {
            hlcs = hlcs.length > USUAL_COUNT ? new long[USUAL_COUNT] : hlcs;
            count = 0;
            spansMillis = false;
        }
    }

    private void log(Store store) {
        Arrays.sort(hlcs, 0, count);
        ByteBuffer note = ByteBuffer.allocate(Long.BYTES * (1 + count));
        note.asLongBuffer().put(store.actor()).put(hlcs, 0, count);
        store.writeLock().lock(Stripes.ANY);
        try {
            store.notes().remark(NOTE_ID, note.array());
        } finally {
            store.writeLock().unlock();
        }
    }
}
