/**
 * Bugs that tests switch on, to check that they are found. One enum; uses nothing of Ringtail.
 *
 * <p>Start reading at {@link io.ringtail.cluster.flaw.Flaw}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.flaw;

import org.jspecify.annotations.NullMarked;
