package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.ResidentTree;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One collection in the {@link ResidentTable}. Guarded by the store's write lock. */
abstract class Resident {
    final long token;

    /** The next in its bucket. */
    @Nullable
    Resident next;

    /** Whether a command has used it since eviction came by last. */
    boolean isUsed = true;

    /** The greatest time in its header. A record that is older changes nothing of it. */
    long headerHlc;

    private final byte[] key;

    Resident(Key of) {
        token = of.token();
        key = Arrays.copyOf(of.bytes(), of.subkeyOffset());
    }

    /** Whether a key is that of this collection, or of one of its members. */
    final boolean owns(Key other) {
        return token == other.token() && Arrays.equals(key, 0, key.length, other.bytes(), 0, other.subkeyOffset());
    }

    final Key key(Key into) {
        return into.setEncoded(key, 0, key.length);
    }

    final int keySize() {
        return key.length;
    }

    final int database() {
        return Key.database(key, 0);
    }

    /**
     * The store has merged a record of this collection. Returns false if this does not show the collection any more.
     */
    abstract boolean follow(Key changed, Record written);

    /** Whether a clearing of its database through a time has taken anything of it. */
    abstract boolean isClearedBy(long floorHlc);

    /** Null for a set or a hash. */
    @Nullable
    ResidentTree tree() {
        return null;
    }

    abstract void free();
}
