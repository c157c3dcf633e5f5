package io.ringtail.server.command.json;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeShape;
import java.util.Arrays;

/**
 * Reads and writes the entry of a document's root. Stateless.
 *
 * <p>A tree makes a record of its own of each value that is not short, and a change of such a value writes a new
 * record, a tombstone and the header. Most documents are a little too long. So a root of up to {@value #PIECES_MAX}
 * short values is cut into pieces, which stay in the header. The document is then one record.
 *
 * <p>A change writes all pieces, and the first says how many follow. So after a merge the first piece and those that it
 * counts are of one change.
 */
final class RootEntry {
    /** No container has an id below 2. */
    static final long ID = 1;

    static final byte[] KEY = new EntryBytes().addLong(ID).copy();

    private static final int PIECE_SIZE = TreeShape.USUAL.valueBytes();

    /** A tree of more entries would become resident, and take a leaf of 4 KiB. */
    private static final int PIECES_MAX = 3;

    private RootEntry() {}

    /** A tree lacks its root if it is new, or if a deletion of the key has raced with a change. It holds null then. */
    static byte[] read(Tree tree, EntryBytes key) {
        if (!tree.find(keyOf(0, key))) {
            return JsonText.NULL;
        }
        byte[] first = tree.value();
        int following = first[0];
        if (following == JsonEntries.REFERENCE || following >= PIECES_MAX) {
            return first;
        }
        int lastSize = tree.seek(following).valueSize();
        byte[] text = Arrays.copyOfRange(first, 1, following * first.length + lastSize);
        for (int piece = 1; piece <= following; piece++) {
            byte[] value = tree.seek(piece).valueArray();
            System.arraycopy(value, tree.valueOffset(), text, piece * first.length - 1, tree.valueSize());
        }
        return text;
    }

    static void write(Tree tree, EntryBytes content, EntryBytes key) {
        boolean isCut = content.size() > PIECE_SIZE && content.size() < PIECES_MAX * PIECE_SIZE;
        int following = isCut ? content.size() / PIECE_SIZE : 0;
        for (int piece = PIECES_MAX - 1; piece > following; piece--) {
            boolean ignored = tree.remove(keyOf(piece, key));
        }
        if (!isCut) {
            tree.put(keyOf(0, key), content);
            return;
        }
        EntryBytes value = new EntryBytes(PIECE_SIZE).addByte(following);
        for (int piece = 0, at = 0; piece <= following; piece++) {
            int size = Math.min(PIECE_SIZE - value.size(), content.size() - at);
            tree.put(keyOf(piece, key), value.add(content.array(), at, size));
            at += size;
            value.clear();
        }
    }

    private static EntryBytes keyOf(int piece, EntryBytes into) {
        into.clear().addLong(ID);
        return piece == 0 ? into : into.addByte(piece);
    }
}
