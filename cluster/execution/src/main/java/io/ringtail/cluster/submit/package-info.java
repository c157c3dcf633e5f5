/**
 * Writes that have read nothing, such as a plain {@code SET}. They go to their leader as records. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.submit;

import org.jspecify.annotations.NullMarked;
