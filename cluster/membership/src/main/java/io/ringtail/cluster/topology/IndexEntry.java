package io.ringtail.cluster.topology;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.engine.record.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One search index in the {@link ReaderCatalog}. Texts have one character for each byte. Immutable.
 *
 * @param id the version of the catalog that brought this definition. An altered index has a new id
 * @param createdHlc the index is void once its database is cleared through this time
 * @param definedMillis when it got its id
 * @param words the definition, as {@code FT.CREATE} takes it behind the name
 */
public record IndexEntry(
        long id,
        int database,
        String name,
        List<String> aliases,
        long createdHlc,
        long definedMillis,
        List<String> prefixes,
        List<String> words) {
    public IndexEntry {
        if (database < 0 || database >= Key.HIDDEN_DATABASE || prefixes.isEmpty()) {
            throw new IllegalArgumentException(
                    "an index of database " + database + " with " + prefixes.size() + " prefixes");
        }
        aliases = List.copyOf(aliases);
        prefixes = List.copyOf(prefixes);
        words = List.copyOf(words);
    }

    public IndexEntry withAliases(List<String> others) {
        return new IndexEntry(id, database, name, others, createdHlc, definedMillis, prefixes, words);
    }

    public List<WatchedPrefixes.Prefix> watchedPrefixes() {
        return prefixes.stream()
                .map(prefix -> new WatchedPrefixes.Prefix(database, bytes(prefix)))
                .toList();
    }

    void write(MessageWriter out) {
        out.writeLong(id).writeByte(database).writeLong(createdHlc).writeLong(definedMillis);
        writeText(out, name);
        for (List<String> texts : List.of(aliases, prefixes, words)) {
            out.writeList(texts, text -> writeText(out, text));
        }
    }

    static IndexEntry read(MessageReader in) {
        long id = in.readLong();
        int database = in.readByte();
        long createdHlc = in.readLong();
        long definedMillis = in.readLong();
        return new IndexEntry(
                id, database, readText(in), readTexts(in), createdHlc, definedMillis, readTexts(in), readTexts(in));
    }

    public static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    static void writeText(MessageWriter out, String text) {
        out.writeBytes(bytes(text), 0, text.length());
    }

    static String readText(MessageReader in) {
        return text(in.readBytes(ReaderCatalog.BYTES_MAX));
    }

    private static List<String> readTexts(MessageReader in) {
        return in.readList(ReaderCatalog.BYTES_MAX, IndexEntry::readText);
    }
}
