package io.ringtail.server.search.query;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.search.error.SearchException;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads an index, as its client has sent it. Immutable.
 *
 * @param name of the index or of an alias, with one character for each byte
 * @param words behind the name
 * @param level of the connection; null is that of the keyspaces
 */
public record IndexRequest(
        Kind kind,
        String name,
        List<byte[]> words,
        @Nullable ConsistencyLevel level,
        int protocolVersion) {
    /** Messages carry the ordinal. */
    public enum Kind {
        SEARCH,
        AGGREGATE,
        TAGVALS,
        INFO,
        /** A search for keys to delete, which must not miss any. */
        KEYS
    }

    /** Programs compare these texts. */
    public SearchException unknownIndex() {
        return new SearchException(
                kind == Kind.INFO ? "Unknown index name" : SearchIndex.shown(name) + ": no such index");
    }
}
