package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Whether a store takes writes, and why not. Made by the store; safe for concurrent use.
 *
 * <p>Writes are refused while the log cannot be written (for good, once a sync has failed) and while too many memtables
 * wait for a flush that fails. A full disk refuses only some {@linkplain WriteKind kinds} of writes. The listener is
 * told when the refusal of ordinary writes begins and when it ends.
 */
final class Writability {
    /** @param takesRemovals whether the flush lacks only room, which removals make */
    private record FlushRefusal(String reply, boolean takesRemovals) {}

    private final CommitLog log;
    private final StoreListener listener;
    private final @Nullable DiskPressure pressure;
    private volatile @Nullable FlushRefusal flushRefusal;
    private volatile boolean toldRefusing;

    Writability(CommitLog log, StoreListener listener, @Nullable DiskPressure pressure) {
        this.pressure = pressure;
        this.log = log;
        this.listener = listener;
    }

    /** The reason, in words fit for a client; null when writes are taken. Costs a few volatile reads. */
    @Nullable String refusal(WriteKind kind, long bytes) {
        String reason = log.writable() && flushRefusal == null ? null : describe(kind);
        return reason == null && pressure != null ? pressure.refusal(kind, bytes) : reason;
    }

    private @Nullable String describe(WriteKind kind) {
        IOException failure = log.failure();
        if (failure != null) {
            return "MISCONF the store is read-only since syncing its commit log failed: " + failure.getMessage();
        }
        IOException reason = log.unwritableReason();
        if (reason != null) {
            return "MISCONF writes are refused until the commit log can be written again: " + reason.getMessage();
        }
        FlushRefusal ofFlush = flushRefusal;
        return ofFlush != null && (kind == WriteKind.ADDS || !ofFlush.takesRemovals) ? ofFlush.reply : null;
    }

    /**
     * @param tooMany whether so many memtables wait that writes are to be refused until a flush succeeds
     * @param hasBegun whether the manifest knows of this run. No version may be made before, not even for a removal
     */
    void flushFailed(IOException cause, boolean tooMany, boolean hasBegun) {
        if (tooMany || !hasBegun) {
            flushRefusal = new FlushRefusal(
                    "MISCONF writes are refused until memory can be written out: " + cause.getMessage(),
                    hasBegun && pressure != null && cause instanceof DiskFullException);
        }
        tellChange();
    }

    void flushSucceeded() {
        flushRefusal = null;
        tellChange();
    }

    /** Tells the listener if it is otherwise than it was told last. */
    void tellChange() {
        String reason = refusal(WriteKind.ADDS, 0);
        boolean before = toldRefusing;
        toldRefusing = reason != null;
        if (reason != null && !before) {
            listener.refusingWrites(reason);
        } else if (reason == null && before) {
            listener.takingWrites();
        }
    }
}
