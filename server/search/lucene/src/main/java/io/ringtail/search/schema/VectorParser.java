package io.ringtail.search.schema;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.vector.DistanceMetric;
import io.ringtail.search.vector.ElementType;
import io.ringtail.search.vector.VectorOptions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the algorithm and the attributes of a vector field. Confined to the thread that parses. */
final class VectorParser {
    private static final int ATTRIBUTE_WORDS_MAX = 64;
    private static final Set<String> COMPRESSIONS =
            Set.of("LVQ4", "LVQ8", "LVQ4X4", "LVQ4X8", "LEANVEC4X8", "LEANVEC8X8");

    private final VectorOptions.Algorithm algorithm;
    private @Nullable ElementType type;
    private @Nullable Integer dimensions;
    private @Nullable DistanceMetric metric;
    private int m = VectorOptions.DEFAULT_M;
    private int efConstruction = VectorOptions.DEFAULT_EF_CONSTRUCTION;
    private int efRuntime = VectorOptions.DEFAULT_EF_RUNTIME;
    private double epsilon = VectorOptions.DEFAULT_EPSILON;

    private VectorParser(VectorOptions.Algorithm algorithm) {
        this.algorithm = algorithm;
    }

    /** Takes the words behind VECTOR. */
    static SchemaField.Vector parse(ClauseWords words) {
        boolean isVamana = words.takes("SVS-VAMANA");
        VectorParser parser = new VectorParser(
                isVamana
                        ? VectorOptions.Algorithm.HNSW
                        : choice(words, "vector similarity algorithm", VectorOptions.Algorithm.values()));
        ClauseWords attributes = words.counted("vector similarity number of parameters", ATTRIBUTE_WORDS_MAX);
        while (attributes.hasNext()) {
            if (!isVamana || !parser.readVamanaAttribute(attributes)) {
                parser.readAttribute(attributes);
            }
        }
        return new SchemaField.Vector(parser.options(), isVamana);
    }

    /** Compression trades precision for memory. Vectors lie on disk here, and keep their precision. */
    private boolean readVamanaAttribute(ClauseWords words) {
        String clause = "vector similarity SVS-VAMANA index";
        if (words.takes("GRAPH_MAX_DEGREE")) {
            m = Math.ceilDiv(words.count(clause), 2);
        } else if (words.takes("CONSTRUCTION_WINDOW_SIZE")) {
            efConstruction = words.count(clause);
        } else if (words.takes("SEARCH_WINDOW_SIZE")) {
            efRuntime = words.count(clause);
        } else if (words.takes("TRAINING_THRESHOLD") || words.takes("REDUCE")) {
            words.count(clause);
        } else if (words.takes("COMPRESSION")) {
            if (!COMPRESSIONS.contains(words.keyword(clause))) {
                throw ClauseWords.badArguments(clause, "Unknown COMPRESSION");
            }
        } else {
            return false;
        }
        return true;
    }

    private void readAttribute(ClauseWords words) {
        String attribute = words.keyword("VECTOR");
        String clause = "vector similarity " + algorithm + " index " + attribute;
        boolean hasGraph = algorithm == VectorOptions.Algorithm.HNSW;
        switch (attribute) {
            case "TYPE" -> type = choice(words, clause, ElementType.values());
            case "DIM" -> dimensions = words.count(clause);
            case "DISTANCE_METRIC" -> metric = choice(words, clause, DistanceMetric.values());
            case "INITIAL_CAP", "BLOCK_SIZE" -> words.count(clause);
            case String _ when !hasGraph -> throw unknown(attribute);
            case "M" -> m = words.count(clause);
            case "EF_CONSTRUCTION" -> efConstruction = words.count(clause);
            case "EF_RUNTIME" -> efRuntime = words.count(clause);
            case "EPSILON" -> epsilon = words.number(clause);
            default -> throw unknown(attribute);
        }
    }

    private VectorOptions options() {
        return new VectorOptions(
                algorithm,
                mandatory(type, "TYPE"),
                mandatory(dimensions, "DIM"),
                mandatory(metric, "DISTANCE_METRIC"),
                m,
                efConstruction,
                efRuntime,
                epsilon);
    }

    private <T> T mandatory(@Nullable T value, String attribute) {
        if (value == null) {
            throw new SearchException("Missing mandatory parameter: cannot create " + algorithm
                    + " index without specifying " + attribute + " argument");
        }
        return value;
    }

    private SearchException unknown(String attribute) {
        return ClauseWords.badArguments("algorithm " + algorithm, attribute);
    }

    private static <E extends Enum<E>> E choice(ClauseWords words, String clause, E[] choices) {
        for (E choice : choices) {
            if (words.takes(choice.name())) {
                return choice;
            }
        }
        throw ClauseWords.badArguments(clause, "Unknown argument");
    }
}
