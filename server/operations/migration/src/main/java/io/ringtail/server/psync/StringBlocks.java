package io.ringtail.server.psync;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;

/**
 * Sends one value of a large string, so that the follower never shows a torn value. A few changed blocks are written in
 * place, in one transaction. More go to a <i>staging key</i> in steps, and the last step renames that key. Confined to
 * the follower's thread.
 */
final class StringBlocks {

    /** Random, so that no key of a user has this name. A follower gets one string at a time. */
    static final String STAGING_KEY = "ringtail-staging-" + UUID.randomUUID();

    /** For a follower that is promoted too early. While it follows, it deletes no key by itself. */
    private static final int STAGING_LIFE_MILLIS = 3_600_000;

    private static final int BLOCK_BYTES = 1024;
    private static final long HASH_OF_ZEROS = MemberKeys.hash(new byte[BLOCK_BYTES], 0, BLOCK_BYTES);

    /** The shadow of a string: its size, and a hash of each block. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record BlockHashes(int size, long[] hashes) {
        static final BlockHashes NONE = new BlockHashes(0, new long[0]);
    }

    final BlockHashes shadow;
    private final byte[] value;
    private final int stepBytes;
    private final boolean isInPlace;
    private final BitSet unsent;

    /** @param value is not empty */
    StringBlocks(Key key, byte[] value, BlockHashes former, int stepBytes) {
        this.value = value;
        this.stepBytes = stepBytes;
        shadow = new BlockHashes(value.length, new long[Math.ceilDiv(value.length, BLOCK_BYTES)]);
        Arrays.setAll(shadow.hashes, i -> MemberKeys.hash(value, offsetOf(i), offsetOf(i + 1) - offsetOf(i)));
        BitSet changed = changedSince(former.hashes);
        long changedBytes = (long) changed.cardinality() * (BLOCK_BYTES + key.size());
        // No command shortens a string.
        isInPlace = former.size > 0 && former.size <= value.length && changedBytes <= stepBytes;
        unsent = isInPlace ? changed : changedSince(new long[0]);
    }

    private int offsetOf(int block) {
        return (int) Math.min(value.length, (long) block * BLOCK_BYTES);
    }

    /** {@code SETRANGE} fills a gap with zeros, so only the last of the new blocks is always needed. */
    private BitSet changedSince(long[] former) {
        long[] now = shadow.hashes;
        BitSet changed = new BitSet();
        for (int i = 0; i < now.length; i++) {
            changed.set(i, i < former.length ? now[i] != former[i] : now[i] != HASH_OF_ZEROS || i == now.length - 1);
        }
        return changed;
    }

    /** @param endMillis negative for never */
    void send(Key key, long endMillis, RestoreWriter commands, OtherKeys others) throws IOException {
        byte[] name = key.userKey();
        List<List<byte[]>> step = takeStep(isInPlace ? name : STAGING_KEY);
        while (!unsent.isEmpty()) {
            step.add(request("PEXPIRE", STAGING_KEY, STAGING_LIFE_MILLIS));
            commands.transaction(key.database(), step);
            others.send();
            step = takeStep(STAGING_KEY);
        }
        if (!isInPlace) {
            // RENAME alone would free a large collection on the follower's main thread.
            step.add(request("UNLINK", name));
            step.add(request("RENAME", STAGING_KEY, name));
        }
        step.add(endMillis < 0 ? request("PERSIST", name) : request("PEXPIREAT", name, endMillis));
        commands.transaction(key.database(), step);
    }

    /** The last blocks go first, so that the follower allocates the string once. */
    private List<List<byte[]>> takeStep(Object target) {
        List<List<byte[]>> step = new ArrayList<>();
        for (int room = stepBytes / BLOCK_BYTES; room > 0 && !unsent.isEmpty(); ) {
            int end = unsent.length();
            int first = Math.max(end - room, unsent.previousClearBit(end - 1) + 1);
            byte[] bytes = Arrays.copyOfRange(value, offsetOf(first), offsetOf(end));
            step.add(request("SETRANGE", target, offsetOf(first), bytes));
            unsent.clear(first, end);
            room -= end - first;
        }
        return step;
    }
}
