/**
 * The search indexes of the cluster as a node sees them, and which members keep their keys.
 *
 * <p>Uses the definitions of {@code search}, the ring and the node. Start reading at {@link
 * io.ringtail.server.search.catalog.Indexes}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.search.catalog;

import org.jspecify.annotations.NullMarked;
