package io.ringtail.engine.changes;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What is written to a segment of the change list at once. Layout in {@code docs/formats/change-list.md}.
 *
 * @param hasPrefixes whether the payload is {@link WatchedPrefixes}, and not {@link NameBuffer names}
 */
record ChangeFrame(boolean hasPrefixes, Cover cover, ByteBuffer payload) {
    /**
     * What the list has, up to the end of a frame.
     *
     * @param logPosition all changes of the commit log before it
     * @param expiredMillis all expiries up to it; {@link ChangeList#NO_EXPIRIES} while nobody lists them
     */
    record Cover(long logPosition, long expiredMillis) {
        static final Cover NONE = new Cover(0, ChangeList.NO_EXPIRIES);
    }

    private static final int HEADER_SIZE = 2 * Integer.BYTES + 1 + 2 * Long.BYTES;
    private static final int PAYLOAD_BYTES_MAX = 16 << 20;

    int size() {
        return HEADER_SIZE + payload.limit();
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(size())
                .putInt(0)
                .putInt(payload.limit())
                .put((byte) (hasPrefixes ? 1 : 0))
                .putLong(cover.logPosition)
                .putLong(cover.expiredMillis)
                .put(payload.duplicate());
        return out.putInt(0, checksum(out)).flip();
    }

    /** Null if no whole frame lies between an offset and an end. */
    static @Nullable ChangeFrame read(ReadableFile file, long offset, long end) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_SIZE);
        if (end - offset < HEADER_SIZE || file.read(header, offset) != HEADER_SIZE) {
            return null;
        }
        int size = header.getInt(Integer.BYTES);
        if (size < 0 || size > Math.min(PAYLOAD_BYTES_MAX, end - offset - HEADER_SIZE)) {
            return null;
        }
        ByteBuffer whole = ByteBuffer.allocate(HEADER_SIZE + size);
        if (file.read(whole, offset) != whole.capacity() || whole.getInt(0) != checksum(whole)) {
            return null;
        }
        whole.position(2 * Integer.BYTES);
        return new ChangeFrame(whole.get() == 1, new Cover(whole.getLong(), whole.getLong()), whole.slice());
    }

    private static int checksum(ByteBuffer frame) {
        return Checksums.of(frame.array(), Integer.BYTES, frame.capacity() - Integer.BYTES);
    }
}
