package io.ringtail.server.psync;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.record.Key;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.psync.StringBlocks.BlockHashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Shadow}s of one follower that no pass is using. The least recently used ones make room. A key without a
 * shadow is sent anew at its next change. Confined to the follower's thread.
 */
final class ShadowCache {

    /** A smaller dump is sent whole. */
    private static final int DUMP_BYTES_MIN = 900;

    /**
     * A shadow costs a read of its own. So only so many keys get one although their dump is at hand, and then one a
     * tick.
     */
    private static final int OPTIONAL_BURST = 1024;

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record OfString(BlockHashes blocks, ShadowFile file, long heapBytes) implements CachedShadow {
        @Override
        public void free() {
            file.charge(-heapBytes);
        }
    }

    private final FollowerSetup setup;
    private final IntPredicate allSpeak;
    private final ExportTarget target;
    private final ShadowFile file;
    private final LinkedHashMap<ByteBuffer, CachedShadow> byKey = new LinkedHashMap<>();
    private long optionalNanos;

    /** @param allSpeak tells whether all members speak a version of the node protocol */
    ShadowCache(ShadowFile file, FollowerSetup setup, ExportTarget target, IntPredicate allSpeak) {
        this.file = file;
        this.setup = setup;
        this.target = target;
        this.allSpeak = allSpeak;
        optionalNanos = setup.threads().nanoTime() - OPTIONAL_BURST * TICK_NANOS;
    }

    /** An import gets whole keys: it must be able to repeat a command, and its destination expires keys by itself. */
    boolean suit(String type) {
        return Shadow.TYPES.contains(type) && !target.isRingtail() && allSpeak.test(ProtocolVersion.ELEMENT_RANGES);
    }

    /** Whether a key is to be sent by its elements. */
    boolean admit(KeyState state) {
        if (state.type() == null || !suit(state.type())) {
            return false;
        } else if (StateExport.isLarge(state)) {
            return true;
        } else if (state.content().getFirst().length < DUMP_BYTES_MIN) {
            return false;
        } else if (byKey.containsKey(NameMessages.idOf(state.key()))) {
            return true;
        }
        long savedNanos = Math.min(setup.threads().nanoTime() - optionalNanos, OPTIONAL_BURST * TICK_NANOS);
        boolean isAdmitted = savedNanos >= TICK_NANOS;
        optionalNanos = setup.threads().nanoTime() - savedNanos + (isAdmitted ? TICK_NANOS : 0);
        return isAdmitted;
    }

    Shadow create(Key key, String type) throws IOException {
        forget(key);
        return new Shadow(key.userKey(), type, file, setup, target);
    }

    /** The caller keeps the shadow again, or frees it. */
    @Nullable
    Shadow take(Key key) {
        ByteBuffer id = NameMessages.idOf(key);
        return byKey.get(id) instanceof Shadow shadow && byKey.remove(id, shadow) ? shadow : null;
    }

    void keep(Key key, CachedShadow shadow) {
        byKey.put(NameMessages.idOf(key), shadow);
    }

    BlockHashes blocksOf(Key key) {
        return byKey.get(NameMessages.idOf(key)) instanceof OfString string ? string.blocks : BlockHashes.NONE;
    }

    void keepBlocks(Key key, BlockHashes blocks) {
        long heapBytes = Shadow.HEAP_BYTES + key.size() + (long) Long.BYTES * blocks.hashes().length;
        file.charge(heapBytes);
        keep(key, new OfString(blocks, file, heapBytes));
        boolean ignored = makeRoom();
    }

    void forget(Key key) {
        if (!byKey.isEmpty() && byKey.remove(NameMessages.idOf(key)) instanceof CachedShadow shadow) {
            shadow.free();
        }
    }

    void clear(int database) {
        for (ByteBuffer id : List.copyOf(byKey.keySet())) {
            if (Byte.toUnsignedInt(id.get(Key.DATABASE_OFFSET)) == database) {
                Objects.requireNonNull(byKey.remove(id)).free();
            }
        }
    }

    /** Returns false if the shadows in use are too large by themselves. */
    boolean makeRoom() {
        while (file.isFull() && !byKey.isEmpty()) {
            byKey.pollFirstEntry().getValue().free();
        }
        return !file.isFull();
    }

    /** Writes a key to the snapshot. It gets a shadow if it does not change meanwhile. */
    void export(KeyState state, StateExport export, OwnAnswers answers) throws IOException {
        if (file.isFull() || !admit(state)) {
            boolean ignored = export.write(state);
            return;
        }
        Shadow shadow = create(state.key(), Objects.requireNonNull(state.type()));
        answers.select(state.key().database());
        Shadow.Step step;
        do {
            step = shadow.step(answers);
            var _ = shadow.takeCommands();
        } while (step == Shadow.Step.GOES_ON && shadow.version() == state.version() && !file.isFull());
        if (export.write(state.key()) && step == Shadow.Step.PASSED && isUnchanged(shadow, state, answers)) {
            keep(state.key(), shadow);
        } else {
            shadow.free();
        }
    }

    private static boolean isUnchanged(Shadow shadow, KeyState state, OwnAnswers answers) throws IOException {
        // Members may expire, or arrive late, under one version. The version of a tree covers all its entries.
        boolean needsPass = shadow.type.equals("set") || shadow.type.equals("hash");
        Shadow.Step step;
        do {
            step = shadow.step(answers);
            if (step == Shadow.Step.FAILED
                    || shadow.version() != state.version()
                    || !shadow.takeCommands().isEmpty()) {
                return false;
            }
        } while (needsPass && step == Shadow.Step.GOES_ON);
        shadow.rewind();
        return true;
    }
}
