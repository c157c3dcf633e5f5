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
        InfoMap info = new InfoMap()
                .text("index_name", definition.name())
                .texts("index_options", definition.settings().idleOptions())
                .nested("index_definition", settings()::write)
                .nested("attributes", this::writeFields);
        addSizes(info);
        info.integer("hash_indexing_failures", statistics.failures())
                .integer("indexing", indexedShare < 1 ? 1 : 0)
                .number("percent_indexed", indexedShare)
                .nested("gc_stats", collections()::write)
                .nested("cursor_stats", cursorCounts()::write);
        StopWords stopWords = definition.settings().stopWords();
        if (stopWords != null) {
            info.list("stopwords_list", stopWords.words());
        }
        info.integer("segments", statistics.segments())
                .integer("vectors_outside_graphs", statistics.vectorsOutsideGraphs())
                .number("total_index_memory_sz_mb", statistics.diskBytes() / MEGABYTE)
                .number("total_indexing_time", 0)
                .integer("number_of_uses", 0)
                .integer("cleaning", 0)
                .nested("Index Errors", errors()::write)
                .write(reply);
    }

    private InfoMap settings() {
        IndexSettings settings = definition.settings();
        InfoMap map = new InfoMap()
                .text("key_type", settings.isOnJson() ? "JSON" : "HASH")
                .list("prefixes", settings.prefixes());
        if (settings.filter() != null) {
            map.bytes("filter", settings.filter().text());
        }
        if (settings.language() != Language.ENGLISH) {
            map.text("default_language", settings.language().name().toLowerCase(Locale.ROOT));
        }
        map.number("default_score", settings.score());
        new TreeMap<>(settings.specialFields())
                .forEach((option, field) -> map.text(option.name().toLowerCase(Locale.ROOT), field));
        return map;
    }

    private void writeFields(ReplyWriter reply) {
        reply.arrayHeader(definition.fields().size());
        for (SchemaField field : definition.fields()) {
            InfoMap map = new InfoMap()
                    .text("identifier", field.identifier())
                    .text("attribute", field.name())
                    .text("type", field.type().keyword());
            switch (field.type()) {
                case SchemaField.Text(double weight) -> map.number("WEIGHT", weight);
                case SchemaField.Tag(int separator) ->
                    map.bytes(
                            "SEPARATOR",
                            separator == SchemaField.Tag.NO_SEPARATOR ? new byte[0] : new byte[] {(byte) separator});
                case SchemaField.Vector(VectorOptions options, boolean _) -> addVectorOptions(options, map);
                case SchemaField.Numeric _, SchemaField.Geo _ -> {}
            }
            map.writeWithFlags(reply, field.flags().stream().map(Enum::name).toList());
        }
    }

    private static void addVectorOptions(VectorOptions options, InfoMap map) {
        map.text("algorithm", options.algorithm().name())
                .text("data_type", options.type().name())
                .integer("dim", options.dimensions())
                .text("distance_metric", options.metric().name());
        if (options.algorithm() == VectorOptions.Algorithm.HNSW) {
            map.integer("M", options.m())
                    .integer("ef_construction", options.efConstruction())
                    .integer("ef_runtime", options.efRuntime())
                    .number("epsilon", options.epsilon());
        }
    }

    private void addSizes(InfoMap info) {
        info.integer("num_docs", statistics.documents())
                .integer("max_doc_id", statistics.documents())
                .integer("num_terms", 0)
                .integer("num_records", 0)
                .number("inverted_sz_mb", statistics.diskBytes() / MEGABYTE)
                .number("vector_index_sz_mb", 0)
                .integer("total_inverted_index_blocks", 0)
                .number("offset_vectors_sz_mb", 0)
                .number("doc_table_size_mb", 0)
                .number("sortable_values_size_mb", 0)
                .number("key_table_size_mb", 0)
                .number("records_per_doc_avg", 0)
                .number("bytes_per_record_avg", 0)
                .number("offsets_per_term_avg", 0)
                .number("offset_bits_per_record_avg", 0);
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
                .forEach(name -> map.number(name, 0));
        return map;
    }

    private InfoMap cursorCounts() {
        return new InfoMap()
                .integer("global_idle", cursors.ofNode())
                .integer("global_total", cursors.ofNode())
                .integer("index_capacity", cursors.max())
                .integer("index_total", cursors.ofIndex());
    }

    private InfoMap errors() {
        InfoMap map = new InfoMap().integer("indexing failures", statistics.failures());
        return latestFailure == null
                ? map.text("last indexing error", NOT_AVAILABLE).text("last indexing error key", NOT_AVAILABLE)
                : map.text("last indexing error", latestFailure.reason())
                        .bytes("last indexing error key", latestFailure.key());
    }
}
