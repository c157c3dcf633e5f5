package io.ringtail.server.backup;

import io.ringtail.server.command.backup.Backup.State;
import io.ringtail.server.command.backup.NodeCopy;
import java.util.List;

/**
 * A backup under the name that programs of 0.3.0 know. Immutable.
 *
 * @deprecated see {@link io.ringtail.server.command.backup.Backup}
 */
@Deprecated
public record Backup(long throughMillis, boolean isPartial, List<State> states, List<NodeCopy> nodes) {
    Backup(io.ringtail.server.command.backup.Backup backup) {
        this(backup.throughMillis(), backup.isPartial(), backup.states(), backup.nodes());
    }

    public long fromMillis() {
        return states.getFirst().millis();
    }

    @Override
    public String toString() {
        return new io.ringtail.server.command.backup.Backup(throughMillis, isPartial, states, nodes).toString();
    }
}
