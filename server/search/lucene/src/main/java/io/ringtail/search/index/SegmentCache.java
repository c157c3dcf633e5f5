package io.ringtail.search.index;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.util.IOSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps the latest answers about each segment until the segment is closed. Safe for concurrent use. */
final class SegmentCache<K, V> {
    private final int answersMax;

    /** The inner maps are replaced, and not changed. */
    private final Map<IndexReader.CacheKey, SequencedMap<K, V>> segments = new ConcurrentHashMap<>();

    SegmentCache(int answersMax) {
        this.answersMax = answersMax;
    }

    /** @param segment null for the recent documents, of which nothing is kept */
    V get(IndexReader.@Nullable CacheHelper segment, K question, IOSupplier<V> computation) throws IOException {
        if (segment == null) {
            return computation.get();
        }
        SequencedMap<K, V> known = segments.getOrDefault(segment.getKey(), new LinkedHashMap<>());
        V answer = known.get(question);
        if (answer == null) {
            answer = computation.get();
            SequencedMap<K, V> more = new LinkedHashMap<>(known);
            more.put(question, answer);
            if (more.size() > answersMax) {
                more.pollFirstEntry();
            }
            if (segments.put(segment.getKey(), more) == null) {
                segment.addClosedListener(segments::remove);
            }
        }
        return answer;
    }
}
