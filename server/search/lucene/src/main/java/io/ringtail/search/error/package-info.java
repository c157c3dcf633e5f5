/**
 * How a request is refused, and the bounds on its time and memory. It uses no other package. Read {@link Allowance}
 * first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.error;

import org.jspecify.annotations.NullMarked;
