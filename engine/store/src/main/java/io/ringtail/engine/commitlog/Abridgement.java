package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.stream.Stream;
import net.openhft.hashing.LongHashFunction;
import org.jspecify.annotations.Nullable;

/**
 * The short form of a note, in which headers of collections are {@linkplain Difference differences} from earlier
 * headers of their keys. In a note a header stands as in entry 1: size, key, size, record.
 *
 * <pre>
 *   abridged = first byte of the note · varint size of the note · literal · { header · literal } …
 *   literal  = varint size · bytes
 *   header   = varint size · internal key · XXH64 of the record (8) · varint size · difference
 * </pre>
 *
 * The hash is of the result, so a reader may try any base. The first byte keeps its place, so that the note's owner can
 * change it in both forms.
 *
 * <p>An instance is room for both directions, and is confined to one thread at a time.
 */
public final class Abridgement {
    /** No larger note is abridged. */
    private static final int NOTE_BYTES_MAX = 2 << 20;

    private static final int VARINT_BYTES_MAX = 5;
    private static final int KEYS_AHEAD = 16;
    private static final LongHashFunction XXH64 = LongHashFunction.xx();

    /** Where earlier headers are found. */
    @FunctionalInterface
    public interface Source {
        /**
         * Copies a header of a key to the start of an array of {@link Difference#RECORD_BYTES_MAX} bytes.
         *
         * @return its size; 0 if there is none
         */
        int copyHeader(Key key, byte[] into);

        /** Announces the keys of the next calls, so that the cache misses of their lookups can overlap. */
        default void prefetch(Key[] keys, int count) {}
    }

    private final Difference encoder = new Difference();
    private final Key key = new Key();
    private final Key[] ahead = Stream.generate(Key::new).limit(KEYS_AHEAD).toArray(Key[]::new);
    private final byte[] base = new byte[Difference.RECORD_BYTES_MAX];
    private final byte[] header = new byte[Difference.RECORD_BYTES_MAX];
    private int[] offsets = new int[16];
    private int offsetCount;
    private byte[] out = {};

    /** The bytes that are being read, and the offset of the next one. */
    private byte[] in = {};

    private int at;

    /** Forgets the {@linkplain #mark marks}. */
    public void clear() {
        offsetCount = 0;
    }

    /** Says where a header's key size stands in the next note to {@link #abridge}. Offsets ascend. */
    public void mark(int offset) {
        if (offsetCount == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * offsetCount);
        }
        offsets[offsetCount++] = offset;
    }

    /** Returns the short form of a note; null if none of its marked headers becomes clearly shorter. */
    public byte @Nullable [] abridge(byte[] note, Source bases) {
        if (offsetCount == 0 || note.length > NOTE_BYTES_MAX) {
            return null;
        }
        // Each header that is written saves more than its literal's size takes.
        if (out.length < note.length + 2 * VARINT_BYTES_MAX) {
            out = new byte[Math.max(note.length + 2 * VARINT_BYTES_MAX, Math.min(2 * out.length, NOTE_BYTES_MAX))];
        }
        out[0] = note[0];
        int written = Varints.put(out, 1, note.length);
        int literal = 1;
        for (int i = 0; i < offsetCount; i++) {
            in = note;
            at = offsets[i];
            readKey(key);
            int keyEnd = at;
            int size = readSize();
            int differenceSize = difference(size, bases);
            if (differenceSize >= 0) {
                written = putLiteral(written, note, literal, offsets[i]);
                System.arraycopy(note, offsets[i], out, written, keyEnd - offsets[i]);
                written += keyEnd - offsets[i];
                LogFormat.LONG.set(out, written, XXH64.hashBytes(header, 0, size));
                written = putLiteral(written + Long.BYTES, encoder.bytes(), 0, differenceSize);
                literal = at + size;
            }
        }
        in = base;
        return literal == 1 ? null : Arrays.copyOf(out, putLiteral(written, note, literal, note.length));
    }

    /** Encodes the record that is read next. Returns -1 if that saves too little. */
    private int difference(int size, Source bases) {
        int baseSize = size > header.length ? 0 : bases.copyHeader(key, base);
        if (baseSize == 0) {
            return -1;
        }
        System.arraycopy(in, at, header, 0, size);
        return encoder.encode(base, baseSize, header, size, size - size / 8 - Long.BYTES - 2 * VARINT_BYTES_MAX);
    }

    private int putLiteral(int offset, byte[] source, int from, int to) {
        int start = Varints.put(out, offset, to - from);
        System.arraycopy(source, from, out, start, to - from);
        return start + to - from;
    }

    /**
     * Returns the note of a short form, and marks its abridged headers. Returns null if the source lacks a base: then
     * {@link #lastKey} is its key.
     *
     * @throws IllegalArgumentException if the bytes are no short form
     */
    public byte @Nullable [] expand(byte[] abridged, Source bases) {
        clear();
        in = abridged;
        at = 1;
        try {
            return readNote(bases);
        } finally {
            in = base;
        }
    }

    private byte @Nullable [] readNote(Source bases) {
        int noteSize = readVarint();
        require(noteSize >= 1 && noteSize <= NOTE_BYTES_MAX, "its size");
        byte[] note = new byte[noteSize];
        note[0] = in[0];
        int written = copyLiteral(note, 1);
        while (at < in.length) {
            if (offsetCount % ahead.length == 0) {
                lookAhead(bases);
            }
            mark(written);
            int keyStart = at;
            readKey(key);
            written = put(note, written, in, keyStart, at - keyStart);
            int size = readHeader(bases);
            if (size < 0) {
                return null;
            }
            require(Varints.size(size) <= note.length - written, "its size");
            written = copyLiteral(note, put(note, Varints.put(note, written, size), header, 0, size));
        }
        require(written == note.length, "its size");
        return note;
    }

    private void lookAhead(Source bases) {
        int start = at;
        int count = 0;
        for (; count < ahead.length && at < in.length; count++) {
            readKey(ahead[count]);
            long ignored = readHash();
            skipPart();
            skipPart();
        }
        at = start;
        bases.prefetch(ahead, count);
    }

    private void skipPart() {
        int size = readSize();
        at += size;
    }

    private long readHash() {
        require(in.length - at >= Long.BYTES, "a hash");
        at += Long.BYTES;
        return (long) LogFormat.LONG.get(in, at - Long.BYTES);
    }

    /** Returns the header's size; -1 if the source has no base that yields it. */
    private int readHeader(Source bases) {
        long hash = readHash();
        int differenceSize = readSize();
        int size = Difference.apply(base, bases.copyHeader(key, base), in, at, at + differenceSize, header);
        at += differenceSize;
        return size >= 0 && XXH64.hashBytes(header, 0, size) == hash ? size : -1;
    }

    Key lastKey() {
        return key;
    }

    private int copyLiteral(byte[] note, int written) {
        int size = readSize();
        at += size;
        return put(note, written, in, at - size, size);
    }

    private static int put(byte[] note, int written, byte[] source, int from, int size) {
        require(size <= note.length - written, "its size");
        System.arraycopy(source, from, note, written, size);
        return written + size;
    }

    private void readKey(Key into) {
        int size = readSize();
        require(LogFormat.isKey(in, at, size), "a key");
        into.setEncoded(in, at, size);
        at += size;
    }

    /** Reads the size of something that follows. */
    private int readSize() {
        int size = readVarint();
        require(size <= in.length - at, "the size of a part");
        return size;
    }

    private int readVarint() {
        int value = LogFormat.varint(in, at, in.length);
        require(value >= 0, "a number");
        at += Varints.size(value);
        return value;
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new IllegalArgumentException("abridged note: " + what + " is wrong");
        }
    }
}
