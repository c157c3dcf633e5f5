/**
 * How text becomes words, by the rules of Redis: separators, case, stop words and stems. Text is bytes, and need not be
 * UTF-8. It may use {@code error} and Lucene's stemmers. Read {@link WordSplitter} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.text;

import org.jspecify.annotations.NullMarked;
