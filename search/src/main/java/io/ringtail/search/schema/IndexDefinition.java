package io.ringtail.search.schema;

import io.ringtail.search.content.Selection;
import java.util.List;

/** What FT.CREATE has said. Immutable. Loads no class of Lucene. */
public final class IndexDefinition {
    /** @param words of FT.CREATE behind the name of the index. Throws SearchException */
    public static IndexDefinition parse(String name, List<byte[]> words) {
        throw new UnsupportedOperationException();
    }

    /** @param words of FT.ALTER behind the name of the index. Throws SearchException */
    public IndexDefinition altered(List<byte[]> words) {
        throw new UnsupportedOperationException();
    }

    /** Words that {@link #parse} turns into an equal definition. They are stored, so later versions must read them. */
    public List<byte[]> words() {
        throw new UnsupportedOperationException();
    }

    public String name() {
        throw new UnsupportedOperationException();
    }

    public boolean isOnJson() {
        throw new UnsupportedOperationException();
    }

    /** At least one; the empty prefix stands for all keys. */
    public List<byte[]> prefixes() {
        throw new UnsupportedOperationException();
    }

    public boolean skipsInitialScan() {
        throw new UnsupportedOperationException();
    }

    /** What the indexer has to read of a key: the fields, and what FILTER and the like need. The server checks JSON paths. */
    public Selection indexed() {
        throw new UnsupportedOperationException();
    }
}
