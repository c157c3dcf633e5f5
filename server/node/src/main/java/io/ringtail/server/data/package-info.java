/**
 * Opens the store and the cluster node that a configuration describes, and logs what happens in them.
 *
 * <p>The only package of the server that uses the whole engine. Start reading at
 * {@link io.ringtail.server.data.ClusterDataSource}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.data;

import org.jspecify.annotations.NullMarked;
