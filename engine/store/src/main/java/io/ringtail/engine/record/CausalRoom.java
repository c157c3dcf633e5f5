package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * What a {@link Record} needs once it has to do with causal records, made then and reused. Keeps the bytes of the
 * state, too, once somebody has asked for them: a memtable and a log take the same. Confined to one thread at a time.
 */
final class CausalRoom {
    /** Longer bytes are made anew each time, and not kept. */
    private static final int KEPT_SIZE = 1 << 16;

    private static final byte[] EMPTY = new byte[0];

    /** The record, while it is causal. */
    final Causal state = new Causal();

    // Most records are only read, and never need these two.
    private @Nullable Causal theirs;
    private @Nullable Causal trial;

    /** The value of a counter. */
    final byte[] digits = new byte[Decimal.MAX_SIZE];

    final ByteSource source = new ByteSource();

    /** Bytes of the encoded state; negative while nobody has asked. */
    private int size = -1;

    private byte[] encoded = EMPTY;
    private boolean isEncoded;
    private @Nullable ElementSplicer splicer;

    /** For another record that is not causal, as if it were. */
    Causal theirs() {
        if (theirs == null) {
            theirs = new Causal();
        }
        return theirs;
    }

    /** For what is tried out. */
    Causal trial() {
        if (trial == null) {
            trial = new Causal();
        }
        return trial;
    }

    ElementSplicer splicer() {
        if (splicer == null) {
            splicer = new ElementSplicer();
        }
        return splicer;
    }

    /** The state has changed. */
    void forgetEncoded() {
        size = -1;
        isEncoded = false;
    }

    /** The state has just been decoded from these bytes. */
    void keepEncoded(byte[] source, int offset, int count) {
        if (count <= KEPT_SIZE) {
            System.arraycopy(source, offset, arrayFor(count), 0, count);
            size = count;
            isEncoded = true;
        }
    }

    /** Whoever asks for the size most often wants the bytes next: small ones are made at once. */
    int size() {
        if (state.isPacked()) {
            return state.packed.size;
        }
        if (size < 0 && !encodeSmall()) {
            // A large record is measured by encoding it without its values.
            long valueBytes = CausalFormat.valueBytes(state);
            byte[] scratch = arrayFor(CausalFormat.sizeMax(state) - valueBytes);
            size = Math.toIntExact(CausalFormat.encode(state, scratch, 0, false) + valueBytes);
        }
        return size;
    }

    /** Writes the state at {@code target[offset …]}; returns its size. */
    int encode(byte[] target, int offset) {
        if (!isEncoded && !state.isPacked()) {
            return CausalFormat.encode(state, target, offset, true);
        }
        System.arraycopy(encoded(), 0, target, offset, size());
        return size();
    }

    byte[] encoded() {
        if (state.isPacked()) {
            return state.packed.bytes;
        }
        if (isEncoded || encodeSmall()) {
            return encoded;
        }
        byte[] once = new byte[size()];
        int ignored = CausalFormat.encode(state, once, 0, true);
        return once;
    }

    private boolean encodeSmall() {
        long room = CausalFormat.sizeMax(state);
        if (room > KEPT_SIZE) {
            return false;
        }
        size = CausalFormat.encode(state, arrayFor(room), 0, true);
        isEncoded = true;
        return true;
    }

    /** Returns {@link #encoded} with room for so many bytes, or a new array if they are too many to be kept. */
    private byte[] arrayFor(long bytes) {
        if (bytes > KEPT_SIZE) {
            return new byte[Math.toIntExact(bytes)];
        }
        if (encoded.length < bytes) {
            encoded = new byte[(int) Math.min(KEPT_SIZE, 2 * bytes)];
        }
        return encoded;
    }
}
