package io.ringtail.cluster.leader;

import io.ringtail.cluster.quorum.AcceptanceListener;
import java.util.ArrayList;
import java.util.List;

/**
 * The replica that a quick {@link Proposal} has not waited for. {@code WAIT} counts it if it accepts; if not, it gets
 * hints. Confined to its loop.
 */
final class ThirdReplica {

    private final Leaders at;
    private final List<LogEntry> entries;
    private final List<AcceptanceListener> clients = new ArrayList<>();
    private long memberId;

    ThirdReplica(Leaders at, List<Long> all, List<Long> both, List<LogEntry> entries, List<EntryListener> listeners) {
        this.at = at;
        this.entries = entries;
        for (Long member : all) {
            memberId = both.contains(member) ? memberId : member;
        }
        for (int i = 0; i < entries.size(); i++) {
            AcceptanceListener client = entries.get(i).hasChanges() ? listeners.get(i).group().acceptances() : null;
            if (client != null && (clients.isEmpty() || clients.getLast() != client)) {
                clients.add(client);
                client.began();
                client.acceptedBy(both.get(0));
                client.acceptedBy(both.get(1));
                client.changed(0, 2);
            }
        }
    }

    void answered(boolean hasAccepted) {
        boolean isLost = !hasAccepted && !keepHints();
        for (AcceptanceListener client : clients) {
            if (hasAccepted) {
                client.acceptedBy(memberId);
                client.changed(2, 3);
                client.completed();
            } else {
                client.owedTo(memberId);
                client.leftToHints(2, 3, isLost);
            }
        }
    }

    private boolean keepHints() {
        at.quorums.beginTurn();
        boolean areKept = true;
        ChangeCursor change = new ChangeCursor();
        for (LogEntry entry : entries) {
            for (change.of(entry); change.next(); ) {
                areKept &= at.around.hints().add(memberId, change.key, change.record);
            }
        }
        return areKept;
    }
}
