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
 * @param id the version of the catalog that brought the index. Before protocol 14, an altered index got a new id
 * @param createdHlc the index is void once its database is cleared through this time
 * @param definedMillis when it was created or altered
 * @param words the definition, as {@code FT.CREATE} takes it behind the name
 * @param isExtended whether a node of protocol 13 would misread it: it was altered under its id, or has synonyms or
 *     newer options
 */
public record IndexEntry(
        long id,
        int database,
        String name,
        List<String> aliases,
        long createdHlc,
        long definedMillis,
        List<String> prefixes,
        List<String> words,
        boolean isExtended,
        List<SynonymEntry> synonyms) {
    /** Marks the id of an extended entry. */
    private static final long EXTENDED = Long.MIN_VALUE;

    /** @param sinceHlc the word counts only in keys that were written later */
    public record SynonymEntry(String group, String word, long sinceHlc) {}

    public IndexEntry {
        if (database < 0 || database >= Key.HIDDEN_DATABASE || prefixes.isEmpty()) {
            throw new IllegalArgumentException(
                    "an index of database " + database + " with " + prefixes.size() + " prefixes");
        }
        aliases = List.copyOf(aliases);
        prefixes = List.copyOf(prefixes);
        words = List.copyOf(words);
        synonyms = List.copyOf(synonyms);
    }

    public IndexEntry withAliases(List<String> others) {
        return new IndexEntry(
                id, database, name, others, createdHlc, definedMillis, prefixes, words, isExtended, synonyms);
    }

    public IndexEntry withSynonyms(List<SynonymEntry> others) {
        return new IndexEntry(id, database, name, aliases, createdHlc, definedMillis, prefixes, words, true, others);
    }

    public IndexEntry altered(List<String> moreWords, long nowMillis) {
        return new IndexEntry(id, database, name, aliases, createdHlc, nowMillis, prefixes, moreWords, true, synonyms);
    }

    public List<WatchedPrefixes.Prefix> watchedPrefixes() {
        return prefixes.stream()
                .map(prefix -> new WatchedPrefixes.Prefix(database, bytes(prefix)))
                .toList();
    }

    void write(MessageWriter out) {
        out.writeLong(isExtended ? id | EXTENDED : id)
                .writeByte(database)
                .writeLong(createdHlc)
                .writeLong(definedMillis);
        writeText(out, name);
        for (List<String> texts : List.of(aliases, prefixes, words)) {
            out.writeList(texts, text -> writeText(out, text));
        }
        if (isExtended) {
            out.writeList(synonyms, synonym -> {
                writeText(out, synonym.group);
                writeText(out, synonym.word);
                out.writeLong(synonym.sinceHlc);
            });
        }
    }

    static IndexEntry read(MessageReader in) {
        long id = in.readLong();
        int database = in.readByte();
        long createdHlc = in.readLong();
        long definedMillis = in.readLong();
        boolean isExtended = (id & EXTENDED) != 0;
        return new IndexEntry(
                id & ~EXTENDED,
                database,
                readText(in),
                readTexts(in),
                createdHlc,
                definedMillis,
                readTexts(in),
                readTexts(in),
                isExtended,
                isExtended
                        ? in.readList(
                                ReaderCatalog.BYTES_MAX,
                                each -> new SynonymEntry(readText(each), readText(each), each.readLong()))
                        : List.of());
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
