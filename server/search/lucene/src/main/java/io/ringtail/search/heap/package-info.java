/**
 * A small Lucene index on the heap that is searched while it grows. It uses no other package. Read {@link HeapIndex}
 * first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.heap;

import org.jspecify.annotations.NullMarked;
