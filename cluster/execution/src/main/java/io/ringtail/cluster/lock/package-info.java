/**
 * The locks of hash slots. They know no term, and no other node. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.lock;

import org.jspecify.annotations.NullMarked;
