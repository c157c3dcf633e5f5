package io.ringtail.engine.record;

import java.util.Arrays;

/**
 * Tells in one pass that names are all different. It keeps only their hashes, so it may take two names for one, but
 * never one for two. Reused; confined to one thread at a time.
 */
final class SeenNames {
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private int[] hashes = {};
    private int bits;

    /** Forgets all names, and makes room for so many. */
    void begin(int countMax) {
        bits = Integer.SIZE - Integer.numberOfLeadingZeros(2 * countMax + 1);
        if (hashes.length < 1 << bits) {
            hashes = new int[1 << bits];
        }
        Arrays.fill(hashes, 0, 1 << bits, 0);
    }

    /** Returns whether the name is surely new. */
    boolean add(byte[] name, int offset, int size) {
        int hash = size;
        for (int i = offset; i < offset + size; i++) {
            hash = (hash + name[i]) * GOLDEN_RATIO;
        }
        hash |= 1;
        int slot = hash >>> (Integer.SIZE - bits);
        while (hashes[slot] != 0 && hashes[slot] != hash) {
            slot = (slot + 1) & ((1 << bits) - 1);
        }
        boolean isNew = hashes[slot] == 0;
        hashes[slot] = hash;
        return isNew;
    }
}
