package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values by which a large collection is kept apart from its name, as a file is from its directory entry.
 * Pure.
 *
 * <ul>
 *   <li>The <i>inode</i> is an ordinary collection under a key that no client can name. It has no expiry.
 *   <li>The <i>pointer</i> is the header at the collection's name. It has the type and the expiry, and names the inode.
 *   <li>The <i>back pointer</i> is a string that names the key of the pointer. An inode is an <i>orphan</i> if that key
 *       does not point to it.
 * </ul>
 *
 * <pre>
 *   inode's name     the collection's first name · number (8)
 *   pointer          HLC at which it was made (8) · inode's name
 *   back pointer     database (1) · name
 * </pre>
 *
 * <p>All three have one slot, because the first name has a hash tag. The back pointer has the name of its inode and the
 * first token of the slot, so one seek finds all inodes of a slot.
 */
public final class Inodes {
    /** What an inode's name has more than the collection's first name. */
    public static final int NUMBER_SIZE = Long.BYTES;

    private static final int FIRST_NAME_BYTES_MAX = 1024;

    private Inodes() {}

    /** Whether a collection of this name can get an inode. */
    public static boolean suit(Key name) {
        return name.database() != Key.HIDDEN_DATABASE
                && name.userKeySize() <= FIRST_NAME_BYTES_MAX
                && HashSlot.hasTag(name.bytes(), name.userKeyOffset(), name.userKeySize());
    }

    public static Key key(Key firstName, long number) {
        return key(ByteBuffer.allocate(firstName.userKeySize() + NUMBER_SIZE)
                .put(firstName.bytes(), firstName.userKeyOffset(), firstName.userKeySize())
                .putLong(number)
                .array());
    }

    public static Key key(byte[] inodeName) {
        return new Key().set(Key.HIDDEN_DATABASE, inodeName);
    }

    // ---- pointers

    /** The bytes of a new pointer. Of two pointers that were written at the same time, the greater bytes count. */
    public static byte[] pointer(Key inode, long hlc) {
        return ByteBuffer.allocate(Long.BYTES + inode.userKeySize())
                .putLong(hlc)
                .put(inode.bytes(), inode.userKeyOffset(), inode.userKeySize())
                .array();
    }

    /** A copy of the bytes of a header that {@linkplain Record#isPointer is a pointer}. */
    public static byte[] pointerOf(Record header) {
        Element pointer = Objects.requireNonNull(header.causal().pointer());
        return Arrays.copyOfRange(pointer.valueArray, pointer.valueOffset, pointer.valueOffset + pointer.valueSize);
    }

    /** Sets {@code into} to the key of the inode that the bytes of a pointer name. */
    public static Key target(byte[] pointer, Key into) {
        return into.set(Key.HIDDEN_DATABASE, pointer, Long.BYTES, pointer.length - Long.BYTES);
    }

    public static Key target(Record header) {
        return target(pointerOf(header), new Key());
    }

    /** Whether a record is a pointer to an inode, expired or not. */
    public static boolean pointsTo(Record record, Key inode) {
        return record.isLive(0) && record.isPointer() && target(record).isSame(inode);
    }

    // ---- back pointers

    public static Key backPointerKey(Key inode) {
        byte[] bytes = Arrays.copyOf(inode.bytes(), inode.size());
        ByteBuffer.wrap(bytes).putLong(HashSlot.firstToken(inode.slot()));
        return new Key().setEncoded(bytes, 0, bytes.length);
    }

    public static boolean isBackPointer(Key key) {
        return key.token() == HashSlot.firstToken(key.slot())
                && key.database() == Key.HIDDEN_DATABASE
                && !key.hasSubkey();
    }

    public static byte[] backPointer(Key name) {
        return ByteBuffer.allocate(1 + name.userKeySize())
                .put((byte) name.database())
                .put(name.bytes(), name.userKeyOffset(), name.userKeySize())
                .array();
    }

    /** The key that a back pointer names; null if the record is none. */
    public static @Nullable Key nameOf(Record backPointer) {
        if (!backPointer.isLive(0) || backPointer.valueSize() == 0) {
            return null;
        }
        byte[] value = backPointer.value();
        return new Key().set(value[0] & 0xFF, value, 1, value.length - 1);
    }

    /** Whether an inode is there, and has not gone to another name. */
    public static boolean belongsTo(Key name, Key inode, BiConsumer<Key, Record> reader) {
        Record record = new Record();
        reader.accept(backPointerKey(inode), record);
        if (!(nameOf(record) instanceof Key owner && owner.isSame(name))) {
            return false;
        }
        reader.accept(inode, record);
        return record.isLive(0);
    }
}
