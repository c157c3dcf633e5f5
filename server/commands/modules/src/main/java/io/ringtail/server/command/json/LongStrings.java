package io.ringtail.server.command.json;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;

/**
 * Reads and writes the text of a long string in pieces, which are entries of the document's tree. A value of a tree is
 * copied several times on its way to the disk and back, and the heap has no room for so many copies of the longest
 * value. The pieces of an id are written by one change, and never again. Stateless.
 *
 * <pre>
 *   id of the string (8) · offset (4)    up to {@value #PIECE_SIZE} bytes of its text
 * </pre>
 */
final class LongStrings {
    static final int PIECE_SIZE = 256 << 10;

    private LongStrings() {}

    static boolean suits(JsonValue value) {
        return value.size() > PIECE_SIZE && value.kind() == JsonKind.STRING;
    }

    static void write(Tree tree, long id, JsonValue string) {
        EntryBytes key = new EntryBytes();
        for (int offset = 0; offset < string.size(); offset += PIECE_SIZE) {
            int size = Math.min(PIECE_SIZE, string.size() - offset);
            tree.add(key.clear().addLong(id).addInt(offset), string.part.text, string.start + offset, size);
        }
    }

    static byte[] read(Tree tree, JsonEntries.Span pieces, Budget budget) {
        int size = 0;
        for (long rank = pieces.from(); rank < pieces.to(); rank++) {
            size += tree.seek(rank).valueSize();
        }
        budget.spendOnText(size);
        // Only a merge of changes that did not know of each other can leave a reference without its pieces.
        if (size == 0) {
            return JsonText.NULL;
        }
        byte[] text = new byte[size];
        int offset = 0;
        for (long rank = pieces.from(); rank < pieces.to(); rank++) {
            byte[] piece = tree.seek(rank).valueArray();
            System.arraycopy(piece, tree.valueOffset(), text, offset, tree.valueSize());
            offset += tree.valueSize();
        }
        return text;
    }
}
