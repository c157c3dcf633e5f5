package io.ringtail.server.search.catalog;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.text.Synonyms;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One index of the catalog, with its parsed definition. Immutable.
 *
 * @param prefixes tells which keys belong to it
 */
public record SearchIndex(IndexEntry entry, IndexDefinition definition, WatchedPrefixes prefixes) {
    static SearchIndex of(IndexEntry entry) {
        List<byte[]> words = entry.words().stream().map(IndexEntry::bytes).toList();
        return new SearchIndex(
                entry,
                IndexDefinition.parse(shown(entry.name()), words)
                        .with(new Synonyms(entry.synonyms().stream()
                                .map(each -> new Synonyms.Synonym(each.group(), each.word(), each.sinceHlc()))
                                .toList())),
                new WatchedPrefixes(entry.id(), entry.watchedPrefixes()));
    }

    /** A name of the catalog as text for people. */
    public static String shown(String name) {
        return new String(IndexEntry.bytes(name), StandardCharsets.UTF_8);
    }

    public long id() {
        return entry.id();
    }

    /** Tells the definitions of one id apart. Fields and synonyms are only ever added. */
    public int revision() {
        return definition.fields().size() + entry.synonyms().size();
    }

    /** Of its directory. The time tells it from an index of another cluster that has the same id. */
    public String fileName() {
        return entry.id() + "-" + Long.toHexString(entry.createdHlc());
    }
}
