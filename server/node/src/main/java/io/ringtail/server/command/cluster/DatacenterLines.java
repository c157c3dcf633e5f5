package io.ringtail.server.command.cluster;

import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.protocol.Printable;
import io.ringtail.server.command.CommandException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Tells an operator what a change of data centers does. Pure functions. */
final class DatacenterLines {
    /** Members that are named in one line. */
    private static final int NAMED_MAX = 10;

    private DatacenterLines() {}

    /**
     * A line for each keyspace, in a list that takes more.
     *
     * @throws CommandException if the change cannot be made
     */
    static List<String> ofChange(Topology now, UnaryOperator<Topology> change) {
        Topology next;
        try {
            next = change.apply(now);
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR " + Printable.line(String.valueOf(e.getMessage())));
        }
        List<String> lines = new ArrayList<>();
        for (Keyspace was : now.keyspaces()) {
            Keyspace is = Placement.keyspace(next, was.prefix());
            Replication from = was.replication().withChange(null);
            Replication to = is.replication().wanted();
            boolean moves = !from.isPerDatacenter()
                    && !next.transition().departures().equals(now.transition().departures());
            lines.add("Keyspace " + name(was) + ": replication-factor " + from
                    + (!from.equals(to) ? " becomes " + to : moves ? " stays, on the remaining nodes" : " stays")
                    + (was.home().equals(is.home())
                            ? ""
                            : is.hasHome()
                                    ? ", and the home becomes " + String.join(",", is.home())
                                    : ", and it has no home any more")
                    + ".");
        }
        if (now.transition().paused()) {
            lines.add("Moves are paused until RT.TRANSFERS RESUME.");
        }
        return lines;
    }

    static String name(Keyspace keyspace) {
        return "'" + Printable.line(keyspace.prefix()) + "'";
    }

    static String members(Topology topology, Collection<Long> ids) {
        return topology.members().stream()
                        .filter(member -> ids.contains(member.id()))
                        .limit(NAMED_MAX)
                        .map(member ->
                                member.name() + " at " + Printable.line(member.host()) + ":" + member.clientPort())
                        .collect(Collectors.joining(", "))
                + (ids.size() > NAMED_MAX ? " and " + (ids.size() - NAMED_MAX) + " more." : ".");
    }
}
