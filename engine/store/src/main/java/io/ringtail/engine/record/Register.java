package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * The fields of a {@link Record} that is a last-write-wins register: a value or a tombstone with its version, and an
 * expiry with a version of its own. A causal record keeps in the same fields what a plain reader sees of it.
 *
 * <p>{@link Causal} and {@link Context} read a record through this class, so they do not depend on the classes that are
 * built on them. Confined to one thread at a time.
 */
public abstract class Register {
    public static final int FLAG_VALUE = 1;
    public static final int FLAG_TOMBSTONE = 2;
    public static final int FLAG_EXPIRY = 4;

    static final byte[] EMPTY = new byte[0];

    int flags;
    long hlc;
    long actor;
    long expireAtMillis;
    long expiryHlc;
    long expiryActor;
    byte[] value = EMPTY;
    int valueOffset;
    int valueSize;
    /** If only a {@link ValuePart} was read: where in the value the part begins. */
    int partStart;
    /** How many bytes of the value were not read. */
    int missingSize;

    Register() {}

    /** All that a causal record has seen; null for a last-write-wins record. */
    abstract @Nullable Context context();

    final boolean has(int flag) {
        return (flags & flag) != 0;
    }

    final void setSlice(byte[] array, int offset, int size) {
        value = array;
        valueOffset = offset;
        valueSize = size;
    }

    final void setPart(int start, int missingBytes) {
        partStart = start;
        missingSize = missingBytes;
    }

    final void addExpiry(long expireAtMillis, long hlc, long actor) {
        this.flags |= FLAG_EXPIRY;
        this.expireAtMillis = expireAtMillis;
        this.expiryHlc = hlc;
        this.expiryActor = actor;
    }

    /** The order of versions: by hybrid logical time, then by actor, both unsigned. */
    public static int compareVersion(long hlcA, long actorA, long hlcB, long actorB) {
        return Versions.compare(hlcA, actorA, hlcB, actorB);
    }
}
