package io.ringtail.server.search.command;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one command does to the list of indexes of one database. Texts of errors are those that programs compare.
 * Confined to one attempt of the proposer.
 */
final class CatalogEdit {
    private final List<IndexEntry> before;
    private final List<IndexEntry> entries;
    private final int database;

    /** The id of an index that this edit defines. */
    private final long nextId;
    /** The index that has the name of a new alias. The alias gets that name when the index is dropped. */
    private @Nullable IndexEntry namesake;

    /** @param entries without void ones */
    CatalogEdit(List<IndexEntry> entries, int database, long nextId) {
        before = entries;
        this.entries = new ArrayList<>(entries);
        this.database = database;
        this.nextId = nextId;
    }

    List<IndexEntry> entries() {
        return entries;
    }

    /** The former indexes that the edit has changed or dropped, or whose name or alias it has given to another. */
    List<IndexEntry> affected() {
        Set<IndexEntry> kept = new HashSet<>(entries);
        return before.stream()
                .filter(old -> !kept.contains(old) || old.equals(namesake))
                .toList();
    }

    void create(String name, IndexDefinition definition, long createdHlc, long nowMillis) {
        if (named(name) != null) {
            throw new SearchException("Index already exists");
        }
        namesake = aliased(name);
        entries.add(entry(name, List.of(), createdHlc, nowMillis, definition));
    }

    /**
     * @param known the index as the client's node knows it
     * @param isInPlace false beside nodes of protocol 13. Those build a new index under a new id. Without a time of
     *     definition it does not count as a first build, so it gives no partial answers
     */
    void alter(SearchIndex known, IndexDefinition altered, long nowMillis, boolean isInPlace) {
        IndexEntry old = require(known);
        if (!old.words().equals(known.entry().words())) {
            throw new SearchException("TRYAGAIN the index has just been altered by another client");
        }
        entries.set(
                entries.indexOf(old),
                isInPlace || old.isExtended()
                        ? old.altered(texts(altered.words()), nowMillis)
                        : entry(old.name(), old.aliases(), old.createdHlc(), 0, altered));
    }

    /** A word that is in the group already counts from the earlier time. */
    void addSynonyms(SearchIndex known, String group, List<String> words, long sinceHlc) {
        IndexEntry old = require(known);
        Map<List<String>, IndexEntry.SynonymEntry> all = new LinkedHashMap<>();
        Stream.concat(
                        old.synonyms().stream(),
                        words.stream().map(word -> new IndexEntry.SynonymEntry(group, word, sinceHlc)))
                .forEachOrdered(each -> all.merge(
                        List.of(each.group(), each.word()), each, (first, second) -> sinceHlc == 0 ? second : first));
        entries.set(entries.indexOf(old), old.withSynonyms(List.copyOf(all.values())));
    }

    void drop(SearchIndex known) {
        entries.remove(require(known));
    }

    void addAlias(String alias, SearchIndex known) {
        if (aliased(alias) != null) {
            throw new SearchException("Alias already exists");
        }
        namesake = named(alias);
        IndexEntry old = require(known);
        entries.set(
                entries.indexOf(old),
                old.withAliases(
                        Stream.concat(old.aliases().stream(), Stream.of(alias)).toList()));
    }

    /** Returns false if there is no such alias. */
    boolean removeAlias(String alias) {
        IndexEntry old = aliased(alias);
        if (old != null) {
            entries.set(
                    entries.indexOf(old),
                    old.withAliases(old.aliases().stream()
                            .filter(each -> !each.equals(alias))
                            .toList()));
        }
        return old != null;
    }

    /** The permissions were checked for this index, and not for a later one of its name. */
    private IndexEntry require(SearchIndex known) {
        IndexEntry found = named(known.entry().name());
        if (found == null || found.createdHlc() != known.entry().createdHlc()) {
            throw new SearchException(DefinitionCommands.UNKNOWN_TO_DROP);
        }
        return found;
    }

    private @Nullable IndexEntry named(String name) {
        return find(entry -> entry.name().equals(name));
    }

    private @Nullable IndexEntry aliased(String alias) {
        return find(entry -> entry.aliases().contains(alias));
    }

    private @Nullable IndexEntry find(Predicate<IndexEntry> test) {
        return entries.stream()
                .filter(entry -> entry.database() == database && test.test(entry))
                .findFirst()
                .orElse(null);
    }

    private IndexEntry entry(
            String name, List<String> aliases, long createdHlc, long nowMillis, IndexDefinition definition) {
        return new IndexEntry(
                nextId,
                database,
                name,
                aliases,
                createdHlc,
                nowMillis,
                texts(definition.prefixes()),
                texts(definition.words()),
                definition.isExtended(),
                List.of());
    }

    private static List<String> texts(List<byte[]> words) {
        return words.stream().map(IndexEntry::text).toList();
    }
}
