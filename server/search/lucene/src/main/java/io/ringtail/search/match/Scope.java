package io.ringtail.search.match;

import io.ringtail.search.content.ContentSource;
import io.ringtail.search.error.Allowance;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node answers for. Confined to the thread that runs the request.
 *
 * @param slots the hash slots whose documents count; null for all that the index has. Nobody changes the set, and the
 *     same sets come again and again
 * @param indexedShare below 1 during the first indexing
 * @param completeFields so many fields at the start of the schema are in all documents
 * @param statistics the sums of {@link Relevance#count} over all slots; empty to go by this node's index
 * @param batchStart null if a cursor gets all its rows at once. Empty for its first batch
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Scope(
        @Nullable BitSet slots,
        ContentSource contents,
        Allowance allowance,
        double indexedShare,
        int completeFields,
        List<Long> statistics,
        byte @Nullable [] batchStart) {}
