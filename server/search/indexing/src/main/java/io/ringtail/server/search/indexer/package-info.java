/**
 * Keeps this node's search indexes equal to its store, by following the store's change list. It knows no other node.
 *
 * <p>Uses {@code catalog}, {@code search}, the store and the reading of commands. Start reading at {@link
 * io.ringtail.server.search.indexer.Indexer}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.search.indexer;

import org.jspecify.annotations.NullMarked;
