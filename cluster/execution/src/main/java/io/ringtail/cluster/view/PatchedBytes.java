package io.ringtail.cluster.view;

import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The bytes that staged patches have changed in one large value, as ranges that do not overlap. A read costs what it
 * asks for, however many patches there were. Confined to its thread.
 */
final class PatchedBytes {
    /** By where in the value they start. */
    private final TreeMap<Integer, ByteBuffer> ranges = new TreeMap<>();

    /** The bytes are not copied. */
    void put(ValuePatch patch) {
        int end = patch.start() + patch.size();
        if (patch.size() > 0) {
            splitAt(patch.start());
            splitAt(end);
            ranges.subMap(patch.start(), end).clear();
            ranges.put(patch.start(), ByteBuffer.wrap(patch.array()).slice(patch.offset(), patch.size()));
        }
    }

    private void splitAt(int offset) {
        Map.Entry<Integer, ByteBuffer> before = ranges.lowerEntry(offset);
        if (before != null && before.getKey() + before.getValue().limit() > offset) {
            ByteBuffer bytes = before.getValue();
            int kept = offset - before.getKey();
            ranges.put(before.getKey(), bytes.slice(0, kept));
            ranges.put(offset, bytes.slice(kept, bytes.limit() - kept));
        }
    }

    /**
     * Reads a part of the patched value.
     *
     * @param register what the last patch leaves, without its value of {@code size} bytes
     * @param beneath reads a part of the value before the patches into {@code into}
     */
    void read(Record register, int size, ValuePart part, Record into, Consumer<ValuePart> beneath) {
        int start = part.start(size);
        int end = part.end(size);
        int header = register.headerSize();
        byte[] record = new byte[header + end - start];
        register.encodeHeader(record, 0);
        if (start < end) {
            beneath.accept(new ValuePart().bytes(start, end - 1));
            int old = Math.min(end, into.wholeValueSize()) - start;
            if (old > 0) {
                System.arraycopy(into.valueArray(), into.valueOffset() + start - into.partStart(), record, header, old);
            }
            copyTo(start, end, record, header);
        }
        into.wrapPart(record, 0, record.length, start, header + size);
    }

    /** Lays the changed bytes of {@code [start, end)} over {@code target}, where byte {@code start} is at offset. */
    private void copyTo(int start, int end, byte[] target, int offset) {
        splitAt(start);
        splitAt(end);
        ranges.subMap(start, end).forEach((at, bytes) -> bytes.get(0, target, offset + at - start, bytes.limit()));
    }

    void clear() {
        ranges.clear();
    }
}
