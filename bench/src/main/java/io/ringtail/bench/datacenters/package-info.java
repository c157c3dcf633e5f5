/**
 * {@code ringtail bench datacenters}: what the distance costs, and how a cluster goes on without a data center.
 *
 * <p>May use {@code server.local}, which starts and stops the processes, and {@code server.remote}; measures only
 * through their ports. Start reading at {@link io.ringtail.bench.datacenters.DatacentersBenchCommand}.
 */
@NullMarked
package io.ringtail.bench.datacenters;

import org.jspecify.annotations.NullMarked;
