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

    private PagedBytes visible = new PagedBytes(NONE);
    private PagedBytes durable = new PagedBytes(NONE);
    private final List<Change> unsynced = new ArrayList<>();
    /** Bytes reserved, those in use included. */
    long reserved;

    /** {@code bytes} at {@code offset}, or a cut at {@code offset}. The bytes are never changed. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Change(int offset, byte[] bytes, boolean isTruncation) {
        void applyTo(PagedBytes content) {
            if (isTruncation) {
                content.truncate(offset);
            } else {
                content.write(offset, bytes);
            }
        }
    }

    private static final byte[] NONE = new byte[0];

    int size() {
        return visible.size();
    }

    /** What it takes of the disk's capacity. */
    long footprint() {
        return Math.max(visible.size(), reserved);
    }

    byte[] content() {
        return visible.toArray();
    }

    int read(int position, byte[] target, int offset, int size) {
        int count = Math.max(0, Math.min(size, visible.size() - position));
        visible.read(position, target, offset, count);
        return count;
    }

    void write(int offset, byte[] bytes) {
        Change change = new Change(offset, bytes, false);
        unsynced.add(change);
        change.applyTo(visible);
    }

    void truncate(int size) {
        Change change = new Change(size, NONE, true);
        unsynced.add(change);
        change.applyTo(visible);
    }

    void sync() {
        unsynced.forEach(change -> change.applyTo(durable));
        unsynced.forEach(change -> durable.shareEqualPages(visible, change.offset(), change.bytes().length));
        unsynced.clear();
    }

    /** What a sync that fails may do: the changes stay visible, count as written, and never reach the disk. */
    void dropUnsynced() {
        unsynced.clear();
    }

    /** Some first changes reach the disk, the last of them in part. */
    void powerCut(RandomGenerator random) {
        int whole = random.nextInt(unsynced.size() + 1);
        unsynced.subList(0, whole).forEach(change -> change.applyTo(durable));
        if (whole < unsynced.size()) {
            Change torn = unsynced.get(whole);
            if (!torn.isTruncation() && torn.bytes().length > 0) {
                int size = random.nextInt(torn.bytes().length);
                durable.write(torn.offset(), Arrays.copyOf(torn.bytes(), size));
            }
        }
        showDurable();
    }

    /** Any sectors of the changes reach the disk; where one does not and a later one does, there are zeros. */
    void powerCutInAnyOrder(RandomGenerator random) {
        double survival = random.nextDouble();
        for (Change change : unsynced) {
            if (change.isTruncation()) {
                change.applyTo(durable);
                continue;
            }
            int at = 0;
            while (at < change.bytes().length) {
                int sectorEnd = (((change.offset() + at) / SECTOR_SIZE) + 1) * SECTOR_SIZE - change.offset();
                int end = Math.min(change.bytes().length, sectorEnd);
                if (random.nextDouble() < survival) {
                    durable.write(change.offset() + at, Arrays.copyOfRange(change.bytes(), at, end));
                }
                at = end;
            }
        }
        showDurable();
    }

    private void showDurable() {
        unsynced.clear();
        visible = new PagedBytes(durable.toArray());
        reserved = 0;
    }

    /** Replaces all of it, on the disk too. */
    void overwrite(byte[] content) {
        durable = new PagedBytes(content);
        showDurable();
    }

    SimulatedInode copy() {
        SimulatedInode copy = new SimulatedInode();
        copy.visible = new PagedBytes(visible.toArray());
        copy.durable = new PagedBytes(durable.toArray());
        copy.unsynced.addAll(unsynced);
        copy.reserved = reserved;
        return copy;
    }
}
