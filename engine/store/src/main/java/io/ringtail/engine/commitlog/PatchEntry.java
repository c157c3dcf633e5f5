package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.ValuePatch;

/**
 * The bytes of an entry that changes a part of a value, behind its key.
 *
 * <pre>
 *   HLC and actor of the value that is changed (16) · HLC and actor of what it becomes (16) · expire-at (8)
 *   · where in the value the bytes go (4) · how many they are (4) · bytes
 * </pre>
 *
 * Pure functions.
 */
final class PatchEntry {
    /** Bytes before those that go into the value. */
    static final int HEADER_SIZE = 48;

    private PatchEntry() {}

    /** Writes all but the bytes that go into the value; returns the offset behind that. */
    static int encodeHeader(ValuePatch patch, byte[] target, int offset) {
        LogFormat.LONG.set(target, offset, patch.baseHlc());
        LogFormat.LONG.set(target, offset + 8, patch.baseActor());
        LogFormat.LONG.set(target, offset + 16, patch.hlc());
        LogFormat.LONG.set(target, offset + 24, patch.actor());
        LogFormat.LONG.set(target, offset + 32, patch.expireAtMillis());
        LogFormat.INT.set(target, offset + 40, patch.start());
        LogFormat.INT.set(target, offset + 44, patch.size());
        return offset + HEADER_SIZE;
    }

    /**
     * Reads what {@code source} has from {@code offset} on, without copying the bytes.
     *
     * @param end of what may belong to it
     * @return the offset behind it; -1 when it is none
     */
    static int decode(byte[] source, int offset, int end, ValuePatch into) {
        if (end - offset < HEADER_SIZE) {
            return -1;
        }
        int start = (int) LogFormat.INT.get(source, offset + 40);
        int size = (int) LogFormat.INT.get(source, offset + 44);
        int bytes = offset + HEADER_SIZE;
        if (start < 0 || size < 0 || size > end - bytes || start > ValuePatch.MAX_VALUE_SIZE - size) {
            return -1;
        }
        into.base((long) LogFormat.LONG.get(source, offset), (long) LogFormat.LONG.get(source, offset + 8))
                .version(
                        (long) LogFormat.LONG.get(source, offset + 16),
                        (long) LogFormat.LONG.get(source, offset + 24),
                        (long) LogFormat.LONG.get(source, offset + 32))
                .bytes(start, source, bytes, size);
        return bytes + size;
    }
}
