package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * What a record says of its value and its expiry. The parts of a causal record read a {@link Record} through this, so
 * that they do not depend on the class that is made of them. That class explains the methods.
 */
public interface Versioned {
    boolean hasValue();

    boolean isTombstone();

    long hlc();

    long actor();

    byte[] valueArray();

    int valueOffset();

    int valueSize();

    boolean hasExpiry();

    long expireAtMillis();

    long expiryHlc();

    long expiryActor();

    /** All that a causal record has seen; null for a last-write-wins record. */
    @Nullable
    Context context();
}
