package io.ringtail.server.status;

import io.ringtail.cluster.membership.Bootstrap;
import io.ringtail.cluster.membership.Membership;
import io.ringtail.cluster.membership.Seed;
import io.ringtail.protocol.Printable;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.ClusterView;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What {@code RT.STATUS} answers on a node that is no member. It has no status, so the error gives the advice. */
final class Newcomer {
    private static final int NAMED_MAX = 5;

    private Newcomer() {}

    /** @throws CommandException if the node waits to be let in, or was turned away */
    static void throwIfWaiting(ClusterView cluster) {
        String refusal = cluster.node().refusal();
        if (refusal == null) {
            return;
        }
        Membership membership = cluster.node().membership();
        List<Seed> asked = membership.askedAddresses();
        if (!asked.isEmpty()) {
            throw new CommandException(Printable.line(refusal + ". " + advice(asked, membership.bootstrapProgress())));
        }
        if (cluster.refusal() != null && membership.ring() == null) {
            throw new CommandException(Printable.line(refusal + ", and has given up: " + cluster.refusal()));
        }
    }

    private static String advice(List<Seed> asked, Bootstrap.@Nullable Progress progress) {
        return "It is empty, and asks "
                + asked.stream()
                        .limit(NAMED_MAX)
                        .map(seed -> seed.host() + ":" + seed.port())
                        .collect(Collectors.joining(", "))
                + (asked.size() > NAMED_MAX ? " and others" : "")
                + (progress == null
                        ? ""
                        : "; a new cluster needs " + progress.needed() + " empty nodes, and there are "
                                + progress.found())
                + ". Only a majority of the members can let it in. Run 'ringtail status' at a node that has data: if"
                + " the majority is gone for good, run 'ringtail recover' there.";
    }
}
