/**
 * TODO
 */
@NullMarked
package io.ringtail.search.schema;

import org.jspecify.annotations.NullMarked;
