/**
 * The pipeline of FT.AGGREGATE behind its query. {@link AggregateRequest} parses the words, and becomes an
 * {@link AggregatePlan} once the query is known. Each node feeds its matches into a {@link PartialAggregation}. The
 * client's node combines their bytes into {@link AggregateResult}.
 *
 * <p>It may use {@code argument}, {@code expression}, {@code content}, {@code error}, {@code text} and
 * {@code protocol}. Read {@link AggregatePlan} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.aggregate;

import org.jspecify.annotations.NullMarked;
