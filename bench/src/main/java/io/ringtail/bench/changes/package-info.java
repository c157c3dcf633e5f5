/**
 * {@code ringtail bench changes}: what clients notice while nodes join, leave, are replaced and restarted. Real
 * processes, clients at a fixed rate.
 *
 * <p>May use {@code server.local}, which starts and stops the processes, and {@code server.remote}; measures only
 * through their ports. Start reading at {@link io.ringtail.bench.changes.ChangesCommand}.
 */
@NullMarked
package io.ringtail.bench.changes;

import org.jspecify.annotations.NullMarked;
