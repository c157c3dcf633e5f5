/**
 * Mixes of commands as applications send them, measured on Ringtail and on its peers. The mixes are data: the resource
 * {@code mixes.txt}.
 *
 * <p>May use the load generator and the server processes of {@code load}. Start reading at {@link
 * io.ringtail.bench.mixes.Mix}, then {@link io.ringtail.bench.mixes.Trial}.
 */
@NullMarked
package io.ringtail.bench.mixes;

import org.jspecify.annotations.NullMarked;
