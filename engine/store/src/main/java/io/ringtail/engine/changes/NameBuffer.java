package io.ringtail.engine.changes;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Names on their way to the change list. Each is its size as a varint, its kind, and an internal key. The empty name
 * stands for the clearing of a database. Confined to one thread at a time.
 */
final class NameBuffer {
    private static final byte[] EMPTY = {};
    private static final int VARINT_BYTES_MAX = 5;
    private static final int FIRST_CAPACITY = 256;
    private static final byte WRITTEN = 0;
    private static final byte HANDED_OVER = 1;
    private static final byte EXPIRED = 2;

    private byte[] bytes = EMPTY;
    private int size;

    int size() {
        return size;
    }

    void add(Key key, boolean isHandedOver) {
        begin(1 + key.size());
        bytes[size++] = isHandedOver ? HANDED_OVER : WRITTEN;
        addKey(key);
    }

    void addExpiry(Key key, long millis) {
        begin(1 + Long.BYTES + key.size());
        ByteBuffer.wrap(bytes, size, 1 + Long.BYTES).put(EXPIRED).putLong(millis);
        size += 1 + Long.BYTES;
        addKey(key);
    }

    void addClearing() {
        begin(0);
    }

    private void begin(int nameSize) {
        makeRoom(VARINT_BYTES_MAX + nameSize);
        size = Varints.put(bytes, size, nameSize);
    }

    private void addKey(Key key) {
        System.arraycopy(key.bytes(), 0, bytes, size, key.size());
        size += key.size();
    }

    /** Of a name that {@link #forEachName} has found, and that is not empty. */
    static ChangedName decode(ByteBuffer name) {
        byte kind = name.get(0);
        int keyAt = kind == EXPIRED ? 1 + Long.BYTES : 1;
        Key key = new Key().setEncoded(name.array(), name.arrayOffset() + keyAt, name.limit() - keyAt);
        return new ChangedName(key, kind == HANDED_OVER, kind == EXPIRED ? name.getLong(1) : 0);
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
