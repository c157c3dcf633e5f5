package io.ringtail.engine.changes;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Names on their way to the change list. Each is its size as a varint, and then an internal key. The empty name stands
 * for the clearing of a database. Confined to one thread at a time.
 */
final class NameBuffer {
    private static final byte[] EMPTY = {};
    private static final int VARINT_BYTES_MAX = 5;
    private static final int FIRST_CAPACITY = 256;

    private byte[] bytes = EMPTY;
    private int size;

    int size() {
        return size;
    }

    void add(Key key) {
        add(key.bytes(), key.size());
    }

    void addClearing() {
        add(EMPTY, 0);
    }

    private void add(byte[] name, int nameSize) {
        makeRoom(VARINT_BYTES_MAX + nameSize);
        int at = Varints.put(bytes, size, nameSize);
        System.arraycopy(name, 0, bytes, at, nameSize);
        size = at + nameSize;
    }

    /** Leaves this buffer empty, and without memory. */
    void moveTo(NameBuffer other) {
        other.makeRoom(size);
        System.arraycopy(bytes, 0, other.bytes, other.size, size);
        other.size += size;
        bytes = EMPTY;
        size = 0;
    }

    private void makeRoom(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, Math.max(FIRST_CAPACITY, 2 * bytes.length)));
        }
    }

    /** Whole names, in pieces of about so many bytes. */
    List<ByteBuffer> pieces(int pieceBytes) {
        List<ByteBuffer> pieces = new ArrayList<>();
        int start = 0;
        for (int at = 0; at < size; ) {
            int nameSize = Varints.read(bytes, at);
            at += Varints.size(nameSize) + nameSize;
            if (at - start >= pieceBytes || at == size) {
                pieces.add(ByteBuffer.wrap(bytes, start, at - start).slice());
                start = at;
            }
        }
        return pieces;
    }

    /** Of a piece that has passed its checksum. */
    static void forEachName(ByteBuffer piece, Consumer<ByteBuffer> taker) {
        for (int at = 0; at < piece.limit(); ) {
            int nameSize = Varints.read(piece.array(), piece.arrayOffset() + at);
            at += Varints.size(nameSize);
            taker.accept(piece.slice(at, nameSize));
            at += nameSize;
        }
    }
}
