package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The versions of the keys that a worker has read without a lock. If a second read of each finds the same version, all
 * that was read in between is of one moment: versions only grow, each change of an element changes its header, and
 * pages never change. Made for one run of a command; confined to its thread.
 */
public final class ReadVersions {

    private record Version(Key key, long hlc, long actor) {}

    private final Predicate<Key> isChecked;
    private final Runnable awaitWriter;
    private final List<Version> versions = new ArrayList<>();
    private final Set<ByteBuffer> noted = new HashSet<>();
    private boolean hasElementRecords;

    /** @param awaitWriter returns when a command that is writing to the store has ended */
    public ReadVersions(Predicate<Key> isChecked, Runnable awaitWriter) {
        this.isChecked = isChecked;
        this.awaitWriter = awaitWriter;
    }

    void note(Key key, Record read) {
        if (key.hasSubkey() || !isChecked.test(key)) {
            return;
        }
        if (noted.add(ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())))) {
            versions.add(new Version(new Key().setEncoded(key.bytes(), 0, key.size()), read.maxHlc(), read.maxActor()));
            hasElementRecords |= read.hasElementsOutside();
            // The writer of this version may not have written its elements, or its other keys, yet.
            awaitWriter.run();
        }
    }

    /**
     * @param announce is told of all keys before the first one is read
     * @param reader reads what a key holds now
     */
    public boolean areUnchanged(Consumer<Key> announce, BiConsumer<Key, Record> reader) {
        if (versions.size() <= 1 && !hasElementRecords) {
            return true;
        }
        awaitWriter.run();
        versions.forEach(version -> announce.accept(version.key));
        Record now = new Record();
        for (Version version : versions) {
            reader.accept(version.key, now);
            if (now.maxHlc() != version.hlc || now.maxActor() != version.actor) {
                return false;
            }
        }
        return true;
    }
}
