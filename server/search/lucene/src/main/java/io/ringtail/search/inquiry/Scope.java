package io.ringtail.search.inquiry;

import io.ringtail.search.content.ContentSource;
import io.ringtail.search.error.Allowance;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * What one node answers for. Confined to the thread that runs the request.
 *
 * @param slots the hash slots whose documents count; null for all that the index has. Nobody changes the set, and the
 *     same sets come again and again
 * @param indexedShare below 1 during the first indexing
 */
public record Scope(@Nullable BitSet slots, ContentSource contents, Allowance allowance, double indexedShare) {}
