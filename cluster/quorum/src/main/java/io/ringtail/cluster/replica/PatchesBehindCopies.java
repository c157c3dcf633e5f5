package io.ringtail.cluster.replica;

import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Changes of large values that a replica cannot make yet, because the value has to be copied first: it is in a table,
 * or has no room to grow. A thread that may wait makes the copy, and the loop goes on meanwhile.
 *
 * <p>Later changes of the same value wait too, so they are made in the order in which they came. Confined to the loop.
 */
final class PatchesBehindCopies {
    /** How often a value is copied in vain, because others write it, before the loop copies it itself. */
    private static final int COPIES_MAX = 8;

    private final ReplicaData data;
    private final Loop loop;
    /** By the bytes of the key; the first of each is what the copy is made for. */
    private final Map<ByteBuffer, ArrayDeque<Waiting>> waiting = new HashMap<>();

    private int count;

    /** A change, and what makes it. */
    private record Waiting(ValuePatch patch, Runnable change) {}

    PatchesBehindCopies(ReplicaData data, Loop loop) {
        this.data = data;
        this.loop = loop;
    }

    /** Changes that wait. */
    int count() {
        return count;
    }

    /** Whether a change has to wait for a copy, or for another change that does. */
    boolean mustWait(Key key, ValuePatch patch) {
        return !waiting.isEmpty() && waiting.containsKey(ByteBuffer.wrap(key.bytes(), 0, key.size()))
                || copiesFirst(key, patch);
    }

    private boolean copiesFirst(Key key, ValuePatch patch) {
        return data.copiesFirst(key, patch.baseHlc(), patch.baseActor(), patch.start(), patch.size());
    }

    /**
     * Has a change be made later, on the loop.
     *
     * @param key not changed any more
     * @param patch likewise
     */
    void add(Key key, ValuePatch patch, Runnable change) {
        ByteBuffer name = ByteBuffer.wrap(key.bytes(), 0, key.size());
        @Nullable ArrayDeque<Waiting> others = waiting.get(name);
        count++;
        if (others != null) {
            others.add(new Waiting(patch, change));
            return;
        }
        ArrayDeque<Waiting> queue = new ArrayDeque<>();
        queue.add(new Waiting(patch, change));
        waiting.put(name, queue);
        copy(name, key, queue, 1);
    }

    private void copy(ByteBuffer name, Key key, ArrayDeque<Waiting> queue, int copies) {
        ValuePatch patch = queue.element().patch;
        boolean taken = loop.offload(() -> {
            data.copyWaiting(key, patch.start() + patch.size());
            loop.execute(() -> changeAll(name, key, queue, copies));
        });
        if (!taken) {
            loop.execute(() -> changeAll(name, key, queue, COPIES_MAX));
        }
    }

    private void changeAll(ByteBuffer name, Key key, ArrayDeque<Waiting> queue, int copies) {
        while (!queue.isEmpty()) {
            if (copies < COPIES_MAX && copiesFirst(key, queue.element().patch)) {
                copy(name, key, queue, copies + 1);
                return;
            }
            count--;
            queue.remove().change.run();
        }
        waiting.remove(name);
    }

    /** A change whose bytes are its own. */
    static ValuePatch copyOf(ValuePatch patch) {
        byte[] bytes = Arrays.copyOfRange(patch.array(), patch.offset(), patch.offset() + patch.size());
        return new ValuePatch()
                .base(patch.baseHlc(), patch.baseActor())
                .version(patch.hlc(), patch.actor(), patch.expireAtMillis())
                .bytes(patch.start(), bytes, 0, bytes.length);
    }
}
