/**
 * TODO
 */
@NullMarked
package io.ringtail.search.index;

import org.jspecify.annotations.NullMarked;
