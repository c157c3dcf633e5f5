package io.ringtail.engine.resident;

import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.tree.ResidentTree;
import org.jspecify.annotations.Nullable;

/**
 * Brings the residents of some keys into the processor's caches, each step for all keys before the next. It takes no
 * lock, so it reads only objects on the heap, and what it reads may be stale. Confined to one thread.
 */
final class ResidentPrefetch {
    private final @Nullable Resident[] residents = new Resident[Memtable.PREFETCH_MAX];
    private final @Nullable ResidentTree[] trees = new ResidentTree[Memtable.PREFETCH_MAX];

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private long touched;

    void run(Residents all, Key[] keys, int keyCount) {
        int count = 0;
        for (int i = 0; i < keyCount; i++) {
            if (i == 0 || keys[i].token() != keys[i - 1].token()) {
                residents[count++] = all.of(keys[i]).guess(keys[i].token());
            }
        }
        for (int i = 0; i < count; i++) {
            trees[i] = residents[i] instanceof KeptTree kept ? kept.tree : null;
        }
        long sum = 0;
        for (int step = 0; step < ResidentTree.TOUCH_STEPS; step++) {
            for (int i = 0; i < count; i++) {
                sum += trees[i] instanceof ResidentTree tree ? tree.touch(step) : 0;
            }
        }
        for (int i = 0; i < count; i++) {
            sum += residents[i] instanceof Resident resident ? resident.keySize() : 0;
            residents[i] = null;
            trees[i] = null;
        }
        touched = sum;
    }
}
