package io.ringtail.search.inquiry;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.search.index.IndexStatistics;
import io.ringtail.search.index.IndexingFailures;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.IndexSettings;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.StopWords;
import io.ringtail.search.vector.VectorOptions;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reply to FT.INFO. Clients read it by position, so the order is fixed up to the stop words. Figures about the
 * insides of Redis are there for that reason alone, and are 0. Immutable.
 *
 * @param indexedShare of the node that is furthest behind
 */
record InfoReply(
        IndexDefinition definition,
        IndexStatistics statistics,
        double indexedShare,
        IndexingFailures.@Nullable Latest latestFailure,
        Cursors cursors)
        implements SearchResult.Whole {
    private static final double MEGABYTE = 1 << 20;
    private static final String NOT_AVAILABLE = "N/A";

    record Cursors(int ofIndex, int ofNode, int max) {}

    @Override
    public void write(ReplyWriter reply) {
        List<InfoMap> fields = definition.fields().stream()
                .map(field -> describe(field, reply.protocolVersion()))
                .toList();
        InfoMap info = new InfoMap()
                .put("index_name", definition.name())
                .put("index_options", definition.settings().idleOptions())
                .put("index_definition", settings())
                .put("attributes", fields);
        addSizes(info);
        info.put("hash_indexing_failures", statistics.failures())
                .put("indexing", indexedShare < 1 ? 1 : 0)
                .put("percent_indexed", indexedShare)
                .put("gc_stats", collections())
                .put("cursor_stats", cursorCounts());
        StopWords stopWords = definition.settings().stopWords();
        if (stopWords != null) {
            info.put("stopwords_list", stopWords.words());
        }
        info.put("segments", statistics.segments())
                .put("vectors_outside_graphs", statistics.vectorsOutsideGraphs())
                .put("total_index_memory_sz_mb", statistics.diskBytes() / MEGABYTE)
                .put("total_indexing_time", 0.0)
                .put("number_of_uses", 0)
                .put("cleaning", 0)
                .put("Index Errors", errors())
                .write(reply);
    }

    private InfoMap settings() {
        IndexSettings settings = definition.settings();
        InfoMap map = new InfoMap()
                .put("key_type", settings.isOnJson() ? "JSON" : "HASH")
                .put("prefixes", settings.prefixes());
        if (settings.filter() != null) {
            map.put("filter", settings.filter().text());
        }
        if (settings.language() != Language.ENGLISH) {
            map.put("default_language", settings.language().name().toLowerCase(Locale.ROOT));
        }
        map.put("default_score", settings.score());
        new TreeMap<>(settings.specialFields())
                .forEach((option, field) -> map.put(option.name().toLowerCase(Locale.ROOT), field));
        return map;
    }

    private static InfoMap describe(SchemaField field, int protocolVersion) {
        InfoMap map = new InfoMap()
                .put("identifier", field.identifier())
                .put("attribute", field.name())
                .put("type", field.type().keyword());
        switch (field.type()) {
            case SchemaField.Text(double weight) -> map.put("WEIGHT", weight);
            case SchemaField.Tag(int separator) ->
                map.put(
                        "SEPARATOR",
                        separator == SchemaField.Tag.NO_SEPARATOR ? new byte[0] : new byte[] {(byte) separator});
            case SchemaField.Vector(VectorOptions options, boolean _) -> addVectorOptions(options, map);
            case SchemaField.Numeric _, SchemaField.Geo _ -> {}
        }
        List<String> flags = field.flags().stream().map(Enum::name).toList();
        if (protocolVersion == 3) {
            return map.put("flags", flags);
        }
        map.flags.addAll(flags);
        return map;
    }

    private static void addVectorOptions(VectorOptions options, InfoMap map) {
        map.put("algorithm", options.algorithm().name())
                .put("data_type", options.type().name())
                .put("dim", options.dimensions())
                .put("distance_metric", options.metric().name());
        if (options.algorithm() == VectorOptions.Algorithm.HNSW) {
            map.put("M", options.m())
                    .put("ef_construction", options.efConstruction())
                    .put("ef_runtime", options.efRuntime())
                    .put("epsilon", options.epsilon());
        }
    }

    private void addSizes(InfoMap info) {
        info.put("num_docs", statistics.documents())
                .put("max_doc_id", statistics.documents())
                .put("num_terms", 0)
                .put("num_records", 0)
                .put("inverted_sz_mb", statistics.diskBytes() / MEGABYTE)
                .put("vector_index_sz_mb", 0.0)
                .put("total_inverted_index_blocks", 0)
                .put("offset_vectors_sz_mb", 0.0)
                .put("doc_table_size_mb", 0.0)
                .put("sortable_values_size_mb", 0.0)
                .put("key_table_size_mb", 0.0)
                .put("records_per_doc_avg", 0.0)
                .put("bytes_per_record_avg", 0.0)
                .put("offsets_per_term_avg", 0.0)
                .put("offset_bits_per_record_avg", 0.0);
    }

    private static InfoMap collections() {
        InfoMap map = new InfoMap();
        Stream.of(
                        "bytes_collected",
                        "total_ms_run",
                        "total_cycles",
                        "average_cycle_time_ms",
                        "last_run_time_ms",
                        "gc_numeric_trees_missed",
                        "gc_blocks_denied")
                .forEach(name -> map.put(name, 0.0));
        return map;
    }

    private InfoMap cursorCounts() {
        return new InfoMap()
                .put("global_idle", cursors.ofNode())
                .put("global_total", cursors.ofNode())
                .put("index_capacity", cursors.max())
                .put("index_total", cursors.ofIndex());
    }

    private InfoMap errors() {
        InfoMap map = new InfoMap().put("indexing failures", statistics.failures());
        return latestFailure == null
                ? map.put("last indexing error", NOT_AVAILABLE).put("last indexing error key", NOT_AVAILABLE)
                : map.put("last indexing error", latestFailure.reason())
                        .put("last indexing error key", latestFailure.key());
    }
}
