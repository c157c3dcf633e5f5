package io.ringtail.server.changes;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * The keys whose changes a reader wants. Immutable.
 *
 * @param prefix has one character for each byte
 * @param watchVersion the first version of the catalog by which members list these keys
 */
public record WantedKeys(int firstDatabase, int lastDatabase, String prefix, long watchVersion) {

    /** The test for one page of names. */
    Predicate<Key> test() {
        byte[] bytes = IndexEntry.bytes(prefix);
        return key -> key.database() >= firstDatabase
                && key.database() <= lastDatabase
                && key.userKeySize() >= bytes.length
                && Arrays.equals(
                        key.bytes(), key.userKeyOffset(), key.userKeyOffset() + bytes.length, bytes, 0, bytes.length);
    }

    void write(MessageWriter out) {
        out.writeByte(firstDatabase).writeByte(lastDatabase).writeLong(watchVersion);
        out.writeBytes(IndexEntry.bytes(prefix), 0, prefix.length());
    }

    static WantedKeys read(MessageReader in) {
        int firstDatabase = in.readByte();
        int lastDatabase = Math.min(in.readByte(), Key.HIDDEN_DATABASE - 1);
        long watchVersion = in.readLong();
        return new WantedKeys(
                firstDatabase, lastDatabase, IndexEntry.text(in.readBytes(Key.MAX_USER_KEY_SIZE)), watchVersion);
    }
}
