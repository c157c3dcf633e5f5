/**
 * The Lucene indexes of one node: their files, their writers with the memory and the merge thread that these share, and
 * the snapshots that searches read. It may use {@code content}, {@code document}, {@code error}, {@code heap},
 * {@code schema} and {@code vector}. Read {@link LocalIndex} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.index;

import org.jspecify.annotations.NullMarked;
