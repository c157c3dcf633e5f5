package io.ringtail.search.vector;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LogByteSizeMergePolicy;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.TieredMergePolicy;

/**
 * How an index writes and merges its segments, which depends on its vector fields. The owner of an {@link IndexWriter}
 * calls it. It has no state.
 */
public final class SegmentLayout {
    /** Bounds the time of a graph merge, for which the larger merges of all indexes wait. */
    private static final int GRAPH_DOCS_MAX = 1_000_000;

    // A vector of a graph on the heap has some objects, and a number and a score for each of its 2 * M links.
    private static final int GRAPH_NODE_BYTES = 160;
    private static final int GRAPH_LINK_BYTES = 8;

    /** Flushed segments are so much smaller than the largest ones, so that a merge can come close to its bound. */
    private static final int FLUSHES_PER_GRAPH_MIN = 8;

    private static final long BRIEF_MERGE_BYTES_MAX = 16 << 20;

    /** Small segments are one file each. For a large segment that would mean another copy of all its bytes. */
    private static final int COMPOUND_FILE_MEGABYTES_MAX = 16;

    private SegmentLayout() {}

    /**
     * Sets the codec, the merge policy and the most documents of a flush. A refresh will not wait for merges.
     *
     * @param fields all vector fields of the index; there may be none
     * @param mergeBytes the heap that a merge may take
     */
    public static void configure(IndexWriterConfig config, List<VectorField> fields, long mergeBytes) {
        // A merge builds the graphs of its fields one after the other, so only the largest counts.
        OptionalInt largestM = fields.stream()
                .map(VectorField::options)
                .filter(options -> options.algorithm() == VectorOptions.Algorithm.HNSW)
                .mapToInt(VectorOptions::m)
                .max();
        MergePolicy policy;
        if (largestM.isPresent()) {
            int docsMax = graphDocsMax(largestM.getAsInt(), mergeBytes);
            config.setMaxBufferedDocs(docsMax / FLUSHES_PER_GRAPH_MIN);
            policy = new GraphMergePolicy(docsMax);
        } else {
            // The log policy keeps documents in the order of their writes, and that order decides between equal
            // distances.
            policy = fields.isEmpty() ? new TieredMergePolicy() : new LogByteSizeMergePolicy();
        }
        policy.setNoCFSRatio(1);
        policy.setMaxCFSSegmentSizeMB(COMPOUND_FILE_MEGABYTES_MAX);
        config.setMergePolicy(policy).setMaxFullFlushMergeWaitMillis(0).setCodec(codec(fields));
    }

    /** Starts the merges that pay only while nothing is written. It is cheap if there are none. */
    public static void rest(IndexWriter writer) throws IOException {
        writer.maybeMerge();
    }

    /**
     * Whether a merge takes only milliseconds and builds no graph. Such a merge must not queue behind others: a graph
     * takes minutes, and each refresh meanwhile adds a segment.
     */
    public static boolean isBrief(MergePolicy.OneMerge merge) {
        return merge.totalNumDocs() < VectorFormat.GRAPH_DOCS_MIN && merge.totalBytesSize() <= BRIEF_MERGE_BYTES_MAX;
    }

    private static int graphDocsMax(int m, long mergeBytes) {
        long docs = mergeBytes / (GRAPH_NODE_BYTES + 2L * m * GRAPH_LINK_BYTES);
        return Math.clamp(docs, 2 * VectorFormat.GRAPH_DOCS_MIN, GRAPH_DOCS_MAX);
    }

    private static Codec codec(List<VectorField> fields) {
        Map<String, KnnVectorsFormat> formats = new HashMap<>();
        for (VectorField field : fields) {
            formats.put(field.name(), new VectorFormat(field.options()));
        }
        return new Lucene104Codec() {
            @Override
            public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
                return Objects.requireNonNull(formats.get(field), field);
            }
        };
    }
}
