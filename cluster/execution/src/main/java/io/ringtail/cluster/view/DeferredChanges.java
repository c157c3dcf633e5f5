package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link DeferredChange}s of one exclusive section: a write-back cache in front of the staged {@link Changes}. The
 * {@link Overlay} saves a dirty change before its key is used in any other way. Confined to its thread.
 *
 * <p>Invariant: a key has at most one dirty change, and that change is later than all that is staged of the key.
 */
final class DeferredChanges {
    /** Beyond so many dirty changes, the oldest is saved. */
    private static final int DIRTY_MAX = 16;

    /** All that are not idle, the oldest first. */
    private final ArrayList<DeferredChange> changes = new ArrayList<>();

    boolean isEmpty() {
        return changes.isEmpty();
    }

    /** The dirty change of a key. */
    @Nullable
    DeferredChange of(Key key) {
        for (int i = changes.size() - 1; i >= 0; i--) {
            DeferredChange change = changes.get(i);
            if (change.isDirty() && change.key().isSame(key)) {
                return change;
            }
        }
        return null;
    }

    /** The oldest dirty change. */
    @Nullable
    DeferredChange first() {
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).isDirty()) {
                return changes.get(i);
            }
        }
        return null;
    }

    /** Makes the present state of a change count. Returns another change that has to be saved to make room. */
    @Nullable
    DeferredChange mark(DeferredChange change) {
        if (change.isIdle()) {
            changes.remove(change);
            changes.add(change);
        }
        change.mark();
        int dirty = 0;
        DeferredChange oldest = null;
        for (int i = changes.size() > DIRTY_MAX ? changes.size() - 1 : -1; i >= 0; i--) {
            DeferredChange each = changes.get(i);
            dirty += each.isDirty() ? 1 : 0;
            oldest = each.isDirty() && !each.isInUse() ? each : oldest;
        }
        if (dirty <= DIRTY_MAX) {
            return null;
        }
        removeIdle();
        return oldest;
    }

    boolean hasUncommitted() {
        for (int i = 0; i < changes.size(); i++) {
            if (isUncommitted(changes.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUncommitted(DeferredChange change) {
        return change.isDirty() && !change.isCommitted();
    }

    void eachUncommittedKey(Consumer<Key> consumer) {
        changes.stream().filter(DeferredChanges::isUncommitted).forEach(change -> consumer.accept(change.key()));
    }

    /** About what the records of the dirty changes will take in a message. */
    long bytes() {
        long bytes = 0;
        for (int i = 0; i < changes.size(); i++) {
            bytes += changes.get(i).isDirty() ? changes.get(i).bytes() : 0;
        }
        return bytes;
    }

    void keep(Savepoint savepoint) {
        forEachInMotion(DeferredChange::keep, savepoint);
    }

    void rollBack(Savepoint savepoint) {
        forEachInMotion(DeferredChange::rollBack, savepoint);
    }

    /** In a pipeline over many keys, nearly all changes are of commands that have committed long ago. */
    private void forEachInMotion(BiConsumer<DeferredChange, Savepoint> step, Savepoint savepoint) {
        for (int i = changes.size() - 1; i >= 0; i--) {
            DeferredChange change = changes.get(i);
            if (!change.isAtRest()) {
                step.accept(change, savepoint);
                if (change.isIdle()) {
                    changes.remove(i);
                }
            }
        }
    }

    /** Forgets all changes, saved or not. */
    void clear() {
        for (int i = 0; i < changes.size(); i++) {
            changes.get(i).discard();
        }
        keep(Savepoint.COMMIT);
    }

    private void removeIdle() {
        for (int i = changes.size() - 1; i >= 0; i--) {
            if (changes.get(i).isIdle()) {
                changes.remove(i);
            }
        }
    }
}
