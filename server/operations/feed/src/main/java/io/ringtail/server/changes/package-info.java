/**
 * Reads the changes of a whole cluster. It takes the names of keys from the change lists of all members, and then reads
 * those keys at a quorum, as a client would. So it passes on states, and not commands.
 *
 * <p>Uses the change list, the node and the path of commands. Start reading at {@link
 * io.ringtail.server.changes.ChangeReader}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.changes;

import org.jspecify.annotations.NullMarked;
