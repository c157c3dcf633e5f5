package io.ringtail.server.search.query;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads an index, as its client has sent it. Immutable.
 *
 * @param name of the index or of an alias, with one character for each byte
 * @param words behind the name
 * @param level of the connection; null is that of the keyspaces
 * @param dictionaries the words of those that FT.SPELLCHECK names. They stay at the client's node
 */
public record IndexRequest(
        Kind kind,
        String name,
        List<byte[]> words,
        @Nullable ConsistencyLevel level,
        int protocolVersion,
        Map<String, List<byte[]>> dictionaries) {
    /** Messages carry the ordinal. */
    public enum Kind {
        SEARCH,
        AGGREGATE,
        TAGVALS,
        INFO,
        /** A search for keys to delete, which must not miss any. */
        KEYS,
        SPELLCHECK,
        /** The client's node answers this kind and the next alone. */
        EXPLAIN,
        EXPLAINCLI
    }

    public IndexRequest(
            Kind kind, String name, List<byte[]> words, @Nullable ConsistencyLevel level, int protocolVersion) {
        this(kind, name, words, level, protocolVersion, Map.of());
    }

    public IndexRequest with(Map<String, List<byte[]>> loaded) {
        return new IndexRequest(kind, name, words, level, protocolVersion, loaded);
    }

    /** Programs compare these texts. */
    public SearchException unknownIndex() {
        return new SearchException(
                kind == Kind.INFO ? "Unknown index name" : SearchIndex.shown(name) + ": no such index");
    }
}
