package io.ringtail.cluster.execution;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.Key;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Moves long work of a command out of the exclusive section. The command releases the section, its worker does the
 * work, and the command starts again; see {@link DataSession#boundWork}. Confined to the thread of its {@link
 * LocalSession}.
 *
 * <p>Another client may change the key in between, and the work was in vain. After {@value #REPEATED_MAX} repetitions
 * for the same keys the command does the work within the section, and so does a command that has written already.
 */
final class WorkAhead {
    /** How often one command lets go in vain. */
    static final int REPEATED_MAX = 8;

    private final LocalSession session;
    private final Set<ByteBuffer> keys = new HashSet<>();
    private boolean isBound;
    private int timesRepeated;
    private @Nullable Runnable work;

    WorkAhead(LocalSession session) {
        this.session = session;
    }

    /** See {@link DataSession#boundWork}. */
    void bound(boolean bound) {
        isBound = bound;
    }

    /** Whether the command that runs within the exclusive section can let go of it. */
    boolean mayLetGo() {
        return isBound && session.mayBeginAgain() && timesRepeated < REPEATED_MAX;
    }

    /** What to throw for the section to be let go, and {@code outside} to be run. */
    LongWorkException letGo(Key key, Runnable outside) {
        work = outside;
        if (!keys.add(ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())))) {
            timesRepeated++;
        }
        return LongWorkException.INSTANCE;
    }

    /** See {@link DataSession#workAhead}. */
    void run() {
        Runnable outside = work;
        work = null;
        if (outside == null) {
            return;
        }
        try {
            outside.run();
        } catch (QuorumException | UncheckedIOException | OutOfMemoryError e) {
            // The command meets it, too, and is answered so.
            timesRepeated = REPEATED_MAX;
        }
    }

    /** The outermost exclusive stretch ends; whether the command that ran in it has ended, too. */
    boolean endStretch() {
        isBound = false;
        if (work != null) {
            return false;
        }
        timesRepeated = 0;
        if (!keys.isEmpty()) {
            keys.clear();
        }
        return true;
    }
}
