/**
 * The state of a client in a cluster, and the {@code Fetcher} that brings a restarted job its lock and its records.
 *
 * <p>Uses {@code cluster.view}, {@code cluster.store} and the packages that reach other nodes. Start reading at
 * {@link io.ringtail.cluster.fetch.ClientState}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.fetch;

import org.jspecify.annotations.NullMarked;
