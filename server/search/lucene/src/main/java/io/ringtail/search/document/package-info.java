/**
 * How the content of a key becomes a Lucene document. It may use {@code content}, {@code expression}, {@code schema},
 * {@code text} and {@code vector}. Read {@link DocumentLayout} first, and then {@link DocumentMapper}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.document;

import org.jspecify.annotations.NullMarked;
