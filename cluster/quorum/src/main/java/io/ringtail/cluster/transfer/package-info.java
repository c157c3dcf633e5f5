/**
 * Moves partitions between members: old replicas send their records to the new ones.
 *
 * <p>{@link io.ringtail.cluster.transfer.Rebalancer} moves the topology from one step to the next.
 * {@link io.ringtail.cluster.transfer.Transfers} is everything that this node sends,
 * {@link io.ringtail.cluster.transfer.Handover} one partition on its way to one member. Start reading at
 * {@code Rebalancer}, whose comment has the whole procedure. Uses {@code ring}, {@code topology}, {@code message} and
 * {@code transport}; nothing of clients' requests. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.transfer;

import org.jspecify.annotations.NullMarked;
