/**
 * The memory that clients may use: one {@link io.ringtail.cluster.memory.MemoryBudget budget} for all requests, replies
 * and messages under way.
 *
 * <p>Uses nothing of Ringtail. Start reading at {@link io.ringtail.cluster.memory.MemoryBudget}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.memory;

import org.jspecify.annotations.NullMarked;
