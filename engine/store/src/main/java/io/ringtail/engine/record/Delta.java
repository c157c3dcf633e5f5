package io.ringtail.engine.record;

import io.ringtail.engine.record.Chain.Link;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One link of a {@link Chain}: the entries that some commands have put into a tree or removed from it. It is a record
 * under the tree's key that never changes, so any copy is right. Immutable.
 *
 * <pre>
 *   subkey   0x7E · HLC (8) · actor (8)          so the deltas of a tree are one range, in the order of their times
 *   value    previous link · entry …
 * </pre>
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Delta(Link version, byte[] value) {
    /** About what its key, its version and its place take in a memtable. */
    public static final int OVERHEAD_BYTES = 96;

    /** In the place of a collection's type. */
    private static final int SUBKEY_TYPE = MemberKeys.DELTA_TYPE;

    /** Returns null unless the record is a delta, with all its bytes. */
    public static @Nullable Delta of(Key key, Record record) {
        boolean isWhole = isKey(key) && record.isLive(0) && !record.isPart() && record.valueSize() >= Link.SIZE;
        return isWhole ? new Delta(versionOf(key), record.value()) : null;
    }

    /** Makes {@code into} the key of a delta of the tree at {@code header}. */
    public static Key key(Key into, Key header, Link version) {
        byte[] actor = ByteBuffer.allocate(Long.BYTES).putLong(version.actor()).array();
        return into.setElement(header, SUBKEY_TYPE, version.hlc(), actor, 0, actor.length);
    }

    public static boolean isKey(Key key) {
        return MemberKeys.isOfDelta(key);
    }

    /** Whether a key is that of a delta of the tree at {@code header}. */
    public static boolean isKeyOf(Key key, Key header) {
        return isKey(key) && MemberKeys.isMember(key, header, SUBKEY_TYPE);
    }

    /** An internal key that lies before all deltas of a tree that are later than a link. */
    public static byte[] keyBefore(Key header, Link link) {
        return MemberKeys.before(header, SUBKEY_TYPE, link.hlc() + 1);
    }

    static Link versionOf(Key key) {
        return new Link(key.subkeyPlace(), (long) Numbers.LONG.get(key.bytes(), MemberKeys.memberOffset(key)));
    }

    public Link previous() {
        return Link.read(ByteBuffer.wrap(value), 0);
    }

    /** In the order in which they were made. */
    public ByteBuffer entries() {
        return ByteBuffer.wrap(value, Link.SIZE, value.length - Link.SIZE);
    }
}
