/**
 * The pipeline of FT.AGGREGATE behind its query. {@link AggregateRequest} parses the words into an
 * {@link AggregatePlan}. Each node feeds its matches into a {@link PartialAggregation}. The
 * client's node combines their bytes into {@link AggregateResult}.
 *
 * <p>It may use {@code answer}, {@code argument}, {@code content}, {@code error}, {@code expression}, {@code match},
 * {@code query}, {@code schema}, {@code text} and {@code protocol}. Read {@link AggregatePlan} first.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.aggregate;

import org.jspecify.annotations.NullMarked;
