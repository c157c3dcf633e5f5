/**
 * Load on a server through its port: a load generator, and servers as processes.
 *
 * <p>May use the client side of {@code protocol}, never the classes of the server. Start reading at
 * {@link io.ringtail.bench.load.LoadGenerator}.
 */
@NullMarked
package io.ringtail.bench.load;

import org.jspecify.annotations.NullMarked;
