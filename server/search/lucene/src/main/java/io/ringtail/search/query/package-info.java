/**
 * The query language of FT.SEARCH and FT.AGGREGATE in all dialects. The parser resolves fields and parameters, and
 * returns a tree of criteria. It may use {@code argument}, {@code error}, {@code expression}, {@code schema},
 * {@code text} and {@code vector}, and no class of Lucene. Read {@link Criterion} first, and then {@link QueryParser}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.query;

import org.jspecify.annotations.NullMarked;
