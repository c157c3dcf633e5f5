/**
 * Answers searches for a whole cluster: gives each partition to one replica, and combines their answers.
 *
 * <p>Uses {@code catalog}, {@code indexer}, {@code replica} and {@code search}. Start reading at {@link
 * io.ringtail.server.search.query.ScatterGather}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.search.query;

import org.jspecify.annotations.NullMarked;
