package io.ringtail.search.schema;

import io.ringtail.search.vector.VectorOptions;
import java.util.Set;

/**
 * One field of a schema. Immutable.
 *
 * @param index its place in the schema
 * @param identifier the field of the hash, or the JSON path
 * @param name what queries call the field
 */
public record SchemaField(int index, String identifier, String name, Type type, Set<Flag> flags) {
    /** The type of a field, with the options that only this type has. */
    public sealed interface Type {
        /** The word of FT.CREATE. */
        default String keyword() {
            return switch (this) {
                case Text _ -> "TEXT";
                case Tag _ -> "TAG";
                case Numeric _ -> "NUMERIC";
                case Geo _ -> "GEO";
                case Vector _ -> "VECTOR";
            };
        }
    }

    public record Text(double weight) implements Type {}

    /** @param separator an unsigned byte, or {@link #NO_SEPARATOR} */
    public record Tag(int separator) implements Type {
        public static final int NO_SEPARATOR = -1;
    }

    public record Numeric() implements Type {}

    public record Geo() implements Type {}

    /** @param isVamana whether the schema says SVS-VAMANA. An HNSW graph serves such a field too */
    public record Vector(VectorOptions options, boolean isVamana) implements Type {}

    /** The options without a value, by their words and in the order of FT.INFO. */
    public enum Flag {
        CASESENSITIVE,
        SORTABLE,
        UNF,
        NOSTEM,
        NOINDEX,
        WITHSUFFIXTRIE,
        INDEXEMPTY,
        INDEXMISSING
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Whether the field is sorted in lower case. */
    public boolean isFolded() {
        return has(Flag.SORTABLE) && !has(Flag.UNF);
    }

    /** Throws a ClassCastException unless this is a vector field. */
    public VectorOptions vectorOptions() {
        return ((Vector) type).options();
    }
}
