package io.ringtail.lua.vm;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One walk over all that scripts can reach, which estimates its bytes. It takes steps, so the host can abort it. */
final class Census {
    /** Something that several machines may share, so that it cannot remember which census has counted it. */
    interface Shared {
        /** See {@link HeapObject#measure}. */
        long measure(Census census);
    }

    /** A shorter string is counted for every reference to it: remembering it would take about as much memory. */
    private static final int SHARED_STRING_BYTES = 48;

    private final Budget budget;
    private final int number;
    private final ArrayDeque<HeapObject> pending = new ArrayDeque<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private long size;

    Census(Budget budget, int number) {
        this.budget = budget;
        this.number = number;
    }

    void add(@Nullable Object value) {
        budget.step(1);
        if (value instanceof HeapObject object && object.census != number) {
            object.census = number;
            pending.add(object);
        } else if (value instanceof String text && (text.length() < SHARED_STRING_BYTES || seen.add(text))) {
            size += Budget.STRING_BYTES + text.length();
        } else if (value instanceof Shared shared && seen.add(shared)) {
            long own = shared.measure(this);
            size += own;
        }
    }

    void addAll(@Nullable Object[] values) {
        for (Object value : values) {
            add(value);
        }
    }

    long finish() {
        while (!pending.isEmpty()) {
            long own = pending.removeLast().measure(this);
            size += own;
        }
        return size;
    }
}
