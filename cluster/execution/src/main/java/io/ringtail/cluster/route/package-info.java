/**
 * Decides where a job runs. The package is pure, and uses only {@code engine.record}. Start at {@link
 * io.ringtail.cluster.route.Router}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.route;

import org.jspecify.annotations.NullMarked;
