package io.ringtail.search.document;

import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/** A hash of 64 bits over a sequence of values. It is stored, so it is the same in every process. Pure. */
public final class Fingerprint {
    public static final long EMPTY = 0;

    /** An odd number with well mixed bits: 2 to the 64 divided by the golden ratio. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private Fingerprint() {}

    /** @param value null differs from the empty value */
    public static long add(long fingerprint, byte @Nullable [] value) {
        long hash = value == null ? 1 : StringHelper.murmurhash3_x64_128(value, 0, value.length, 1)[0];
        return Long.rotateLeft(fingerprint * MULTIPLIER, 31) + hash;
    }
}
