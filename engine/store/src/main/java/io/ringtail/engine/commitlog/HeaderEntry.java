package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Record;
import java.util.zip.CRC32C;

/**
 * An entry with the header of a collection, behind its key. The header is the base of the key's next such entry.
 *
 * <pre>
 *   varint (2 × size)     · record
 *   varint (2 × size + 1) · CRC32C of the base (4) · {@link Difference}
 * </pre>
 *
 * A view of bytes that it does not own, reused for one entry after the other. Confined to one thread.
 */
public final class HeaderEntry {
    private static final int CHECKSUM_SIZE = Integer.BYTES;

    private final CRC32C crc = new CRC32C();
    private byte[] array = {};
    private int offset;
    private int size;
    private boolean isDifference;
    private int baseChecksum;

    HeaderEntry() {}

    HeaderEntry setWhole(Record header) {
        array = header.encoded();
        offset = 0;
        size = header.size();
        isDifference = false;
        return this;
    }

    /** Becomes the difference from the base if that saves a quarter of the bytes, and else the whole header. */
    HeaderEntry set(Record header, byte[] base, int baseSize, Difference encoder) {
        setWhole(header);
        int encoded = baseSize == 0 ? -1 : encoder.encode(base, baseSize, array, size, size - size / 4);
        if (encoded >= 0) {
            array = encoder.bytes();
            size = encoded;
            isDifference = true;
            baseChecksum = Checksums.of(crc, base, 0, baseSize);
        }
        return this;
    }

    boolean isDifference() {
        return isDifference;
    }

    boolean hasBase(byte[] base, int baseSize) {
        return baseSize > 0 && Checksums.of(crc, base, 0, baseSize) == baseChecksum;
    }

    /** Writes the header to the start of an array, as {@link Difference#apply} does. */
    int resolve(byte[] base, int baseSize, byte[] into) {
        if (isDifference) {
            return Difference.apply(base, baseSize, array, offset, offset + size, into);
        }
        System.arraycopy(array, offset, into, 0, size);
        return size;
    }

    int encodedSizeMax() {
        return 2 + CHECKSUM_SIZE + size;
    }

    /** Returns the offset behind the entry. */
    int encode(byte[] target, int start) {
        int at = Varints.put(target, start, 2 * size + (isDifference ? 1 : 0));
        if (isDifference) {
            LogFormat.INT.set(target, at, baseChecksum);
            at += CHECKSUM_SIZE;
        }
        System.arraycopy(array, offset, target, at, size);
        return at + size;
    }

    /** Returns the offset behind the entry; -1 if the bytes before {@code end} are none. */
    int decode(byte[] source, int start, int end) {
        int sizeAndForm = LogFormat.varint(source, start, end);
        if (sizeAndForm < 0) {
            return -1;
        }
        array = source;
        size = sizeAndForm >>> 1;
        isDifference = (sizeAndForm & 1) != 0;
        offset = start + Varints.size(sizeAndForm) + (isDifference ? CHECKSUM_SIZE : 0);
        if (size > Difference.RECORD_BYTES_MAX || size > end - offset) {
            return -1;
        }
        baseChecksum = isDifference ? (int) LogFormat.INT.get(source, offset - CHECKSUM_SIZE) : 0;
        return offset + size;
    }

    @Override
    public String toString() {
        if (isDifference) {
            return "difference of " + size + " bytes from the header with CRC32C " + Integer.toHexString(baseChecksum);
        }
        try {
            return new Record().wrap(array, offset, size).toString();
        } catch (IllegalArgumentException e) {
            return size + " bytes that are no record";
        }
    }
}
