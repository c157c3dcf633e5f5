/**
 * Runs a parsed query on a Lucene index, and finds its best matches. It may use {@code content}, {@code document},
 * {@code error}, {@code expression}, {@code heap}, {@code index}, {@code query}, {@code schema}, {@code text} and
 * {@code vector}. Read {@link Matches} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.match;

import org.jspecify.annotations.NullMarked;
