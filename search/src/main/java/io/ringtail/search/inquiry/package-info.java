/**
 * TODO
 */
@NullMarked
package io.ringtail.search.inquiry;

import org.jspecify.annotations.NullMarked;
