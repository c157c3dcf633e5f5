/**
 * Runs the test classes of all modules in one pool of JVMs. Maven would have each module wait for the tests of the
 * modules that it uses, which leaves processors idle. A class still runs with the class path, the options and the
 * directory of its own module.
 *
 * <p>Uses nothing of Ringtail. Start reading at {@link io.ringtail.pool.TestPool}.
 */
@NullMarked
package io.ringtail.pool;

import org.jspecify.annotations.NullMarked;
