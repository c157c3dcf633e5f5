package io.ringtail.server.psync;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.server.migration.Spool;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sends one value of a large string, so that the follower never shows a torn value. A few changed blocks are written in
 * place, in one transaction. More go to a <i>staging key</i> in steps, and the last step renames that key. Confined to
 * the follower's thread.
 */
final class StringBlocks implements Closeable {

    /** For a follower that is promoted too early. Until then, no key expires for its master's commands. */
    private static final int STAGING_LIFE_MILLIS = 3_600_000;

    private static final int BLOCK_BYTES = 1024;
    private static final long HASH_OF_ZEROS = MemberKeys.hash(new byte[BLOCK_BYTES], 0, BLOCK_BYTES);

    /** The shadow of a string: its size, and a hash of each block. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record BlockHashes(int size, long[] hashes) {
        static final BlockHashes NONE = new BlockHashes(0, new long[0]);
    }

    /** Random, so that no other key has this name: neither one of a user, nor an earlier staging key. */
    private final String stagingKey = "ringtail-staging-" + UUID.randomUUID();

    private final FollowerSetup setup;
    private long[] hashes = {};
    private int size;

    /** A value that is shorter than a step. Any other waits in the file, because a follower may stay away for long. */
    private byte[] shortValue = {};

    private @Nullable FileChannel file;

    StringBlocks(FollowerSetup setup) {
        this.setup = setup;
    }

    /** Takes the next blocks of a value that is not empty. Offset 0 begins another value. */
    void put(int offset, byte[] bytes, int valueSize) throws IOException {
        size = valueSize;
        hashes = offset == 0 ? new long[Math.ceilDiv(size, BLOCK_BYTES)] : hashes;
        for (int i = offset / BLOCK_BYTES; offsetOf(i) < offset + bytes.length; i++) {
            hashes[i] = MemberKeys.hash(bytes, offsetOf(i) - offset, offsetOf(i + 1) - offsetOf(i));
        }
        if (file == null && size < setup.stepBytes()) {
            shortValue = bytes;
            return;
        }
        file = file == null ? Spool.temporaryFile(setup.directory()) : file;
        // A channel copies each write to direct memory, so the writes are short.
        for (int at = 0; at < bytes.length; ) {
            at += file.write(
                    ByteBuffer.wrap(bytes, at, Math.min(setup.stepBytes(), bytes.length - at)), (long) offset + at);
        }
    }

    private int offsetOf(int block) {
        return (int) Math.min(size, (long) block * BLOCK_BYTES);
    }

    /** {@code SETRANGE} fills a gap with zeros, so only the last of the new blocks is always needed. */
    private BitSet changedSince(long[] former) {
        long[] now = hashes;
        BitSet changed = new BitSet();
        for (int i = 0; i < now.length; i++) {
            changed.set(i, i < former.length ? now[i] != former[i] : now[i] != HASH_OF_ZEROS || i == now.length - 1);
        }
        return changed;
    }

    /** Returns the new shadow. The end is negative for never. */
    BlockHashes send(Key key, long endMillis, BlockHashes former, RestoreWriter commands, OtherKeys others)
            throws IOException {
        BitSet changed = changedSince(former.hashes);
        long changedBytes = (long) changed.cardinality() * (BLOCK_BYTES + key.size());
        // No command shortens a string.
        boolean isInPlace = former.size > 0 && former.size <= size && changedBytes <= setup.stepBytes();
        BitSet unsent = isInPlace ? changed : changedSince(new long[0]);
        byte[] name = key.userKey();
        List<List<byte[]>> step = takeStep(unsent, isInPlace ? name : stagingKey);
        while (!unsent.isEmpty()) {
            step.add(request("PEXPIRE", stagingKey, STAGING_LIFE_MILLIS));
            commands.transaction(key.database(), step);
            try {
                others.send();
            } catch (OtherKeys.OvertakenException e) {
                commands.command("UNLINK", stagingKey);
                throw e;
            }
            step = takeStep(unsent, stagingKey);
        }
        if (!isInPlace) {
            // RENAME alone would free a large collection on the follower's main thread.
            step.add(request("UNLINK", name));
            step.add(request("RENAME", stagingKey, name));
        }
        step.add(endMillis < 0 ? request("PERSIST", name) : request("PEXPIREAT", name, endMillis));
        commands.transaction(key.database(), step);
        return new BlockHashes(size, hashes);
    }

    /** The last blocks go first, so that the follower allocates the string once. */
    private List<List<byte[]>> takeStep(BitSet unsent, Object target) throws IOException {
        List<List<byte[]>> step = new ArrayList<>();
        for (int room = setup.stepBytes() / BLOCK_BYTES; room > 0 && !unsent.isEmpty(); ) {
            int end = unsent.length();
            int first = Math.max(end - room, unsent.previousClearBit(end - 1) + 1);
            byte[] bytes = file == null
                    ? Arrays.copyOfRange(shortValue, offsetOf(first), offsetOf(end))
                    : Channels.newInputStream(file.position(offsetOf(first)))
                            .readNBytes(offsetOf(end) - offsetOf(first));
            step.add(request("SETRANGE", target, offsetOf(first), bytes));
            unsent.clear(first, end);
            room -= end - first;
        }
        return step;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
