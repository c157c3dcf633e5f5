/**
 * What a command sees of the data: its own staged {@code Changes} over a {@code Source}. When it has ended, the changes
 * go to a {@code Commit}. A command that lacks something ends with a {@code Restart}.
 *
 * <p>Uses {@code cluster.scan}, the node's clock and the engine. It knows no client, leader or ring. Start reading at
 * {@link io.ringtail.cluster.view.DataView}, then {@link io.ringtail.cluster.view.Overlay}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.view;

import org.jspecify.annotations.NullMarked;
