package io.ringtail.engine.io;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One file of a {@link SimulatedFileSystem}, twice: as programs see it, and as it is on the disk. Between the two lie
 * the changes that were not synced, in order. Guarded by the file system.
 */
final class SimulatedInode {
    /** The unit a disk writes whole; in {@link #powerCutInAnyOrder} it survives or does not. */
    private static final int SECTOR_SIZE = 512;

    private Content visible = new Content(NONE);
    private Content durable = new Content(NONE);
    private final List<Change> unsynced = new ArrayList<>();
    /** Bytes reserved, those in use included. */
    long reserved;

    /** {@code bytes} at {@code offset}, or a cut at {@code offset}. The bytes are never changed. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Change(int offset, byte[] bytes, boolean isTruncation) {}

    private static final byte[] NONE = new byte[0];

    int size() {
        return visible.size;
    }

    /** What it takes of the disk's capacity. */
    long footprint() {
        return Math.max(visible.size, reserved);
    }

    byte[] content() {
        return visible.toArray();
    }

    int read(int position, byte[] target, int offset, int size) {
        int count = Math.max(0, Math.min(size, visible.size - position));
        if (count > 0) {
            System.arraycopy(visible.bytes, position, target, offset, count);
        }
        return count;
    }

    void write(int offset, byte[] bytes) {
        Change change = new Change(offset, bytes, false);
        unsynced.add(change);
        visible.apply(change);
    }

    void truncate(int size) {
        Change change = new Change(size, NONE, true);
        unsynced.add(change);
        visible.apply(change);
    }

    void sync() {
        unsynced.forEach(durable::apply);
        unsynced.clear();
    }

    /** What a sync that fails may do: the changes stay visible, count as written, and never reach the disk. */
    void dropUnsynced() {
        unsynced.clear();
    }

    /** Some first changes reach the disk, the last of them in part. */
    void powerCut(RandomGenerator random) {
        int whole = random.nextInt(unsynced.size() + 1);
        unsynced.subList(0, whole).forEach(durable::apply);
        if (whole < unsynced.size()) {
            Change torn = unsynced.get(whole);
            if (!torn.isTruncation() && torn.bytes().length > 0) {
                int size = random.nextInt(torn.bytes().length);
                durable.apply(new Change(torn.offset(), Arrays.copyOf(torn.bytes(), size), false));
            }
        }
        showDurable();
    }

    /** Any sectors of the changes reach the disk; where one does not and a later one does, there are zeros. */
    void powerCutInAnyOrder(RandomGenerator random) {
        double survival = random.nextDouble();
        for (Change change : unsynced) {
            if (change.isTruncation()) {
                durable.apply(change);
                continue;
            }
            int at = 0;
            while (at < change.bytes().length) {
                int sectorEnd = (((change.offset() + at) / SECTOR_SIZE) + 1) * SECTOR_SIZE - change.offset();
                int end = Math.min(change.bytes().length, sectorEnd);
                if (random.nextDouble() < survival) {
                    durable.apply(new Change(change.offset() + at, Arrays.copyOfRange(change.bytes(), at, end), false));
                }
                at = end;
            }
        }
        showDurable();
    }

    private void showDurable() {
        unsynced.clear();
        visible = new Content(durable.toArray());
        reserved = 0;
    }

    /** Replaces all of it, on the disk too. */
    void overwrite(byte[] content) {
        durable = new Content(content.clone());
        showDurable();
    }

    SimulatedInode copy() {
        SimulatedInode copy = new SimulatedInode();
        copy.visible = new Content(visible.toArray());
        copy.durable = new Content(durable.toArray());
        copy.unsynced.addAll(unsynced);
        copy.reserved = reserved;
        return copy;
    }

    /** The first {@code size} of {@code bytes}. */
    private static final class Content {
        private byte[] bytes;
        private int size;

        Content(byte[] bytes) {
            this.bytes = bytes;
            size = bytes.length;
        }

        byte[] toArray() {
            return Arrays.copyOf(bytes, size);
        }

        void apply(Change change) {
            if (change.isTruncation()) {
                size = Math.min(size, change.offset());
                return;
            }
            int end = change.offset() + change.bytes().length;
            if (bytes.length < end) {
                bytes = Arrays.copyOf(bytes, Math.max(end, Math.min(2 * bytes.length, 1 << 26)));
            }
            if (change.offset() > size) {
                Arrays.fill(bytes, size, change.offset(), (byte) 0);
            }
            System.arraycopy(change.bytes(), 0, bytes, change.offset(), change.bytes().length);
            size = Math.max(size, end);
        }
    }
}
