/**
 * Wires search into a node. The indexes are derived from the store, and each search is answered for the whole cluster.
 *
 * <p>Uses its subpackages. Start reading at {@link io.ringtail.server.search.NodeSearch}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.search;

import org.jspecify.annotations.NullMarked;
