package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Gives keys that are there another number of replicas, in three epochs. Pure functions.
 *
 * <ol>
 *   <li>The keyspace notes the {@linkplain Replication.Change change}. Its keys keep their replicas.
 *   <li>The transition {@linkplain Transition#recounts recounts}: quorums are those of the old and the new replicas,
 *       and the old ones hand over, as they do when a partition moves. Any change of keyspaces goes back to step 1.
 *   <li>The keyspace has the new number.
 * </ol>
 */
public final class Recount {
    private Recount() {}

    /** The first step from {@code now} towards {@code wanted}, which differs from it in its keyspaces. */
    public static Topology planned(Topology now, Topology wanted) {
        List<Keyspace> keyspaces = new ArrayList<>();
        for (Keyspace keyspace : wanted.keyspaces()) {
            Replication from = Placement.keyspace(now, keyspace.prefix()).replication().withChange(null);
            Replication to = keyspace.replication().wanted();
            if (now.keyspaces().contains(keyspace)) {
                keyspaces.add(keyspace);
            } else {
                keyspaces.add(keyspace.withReplication(from.equals(to) ? to : changing(now, from, to, false)));
            }
        }
        for (Keyspace old : now.keyspaces()) {
            Keyspace heir = Placement.keyspace(wanted, old.prefix());
            if (!heir.prefix().equals(old.prefix())) {
                keyspaces.add(old.withReplication(changing(now, old.replication(), heir.replication().wanted(), true)));
            }
        }
        return now.next(now.members(), now.owners(), keyspaces);
    }

    private static Replication changing(Topology now, Replication from, Replication to, boolean endsKeyspace) {
        for (Replication.Share share : to.shares()) {
            if (now.members().stream().noneMatch(member -> member.datacenter().equals(share.datacenter()))) {
                throw new IllegalArgumentException("no member is in data center '" + share.datacenter() + "'");
            }
        }
        return from.withChange(new Replication.Change(to, endsKeyspace));
    }

    public static boolean isPlanned(Topology topology) {
        return topology.keyspaces().stream().anyMatch(keyspace -> keyspace.replication().change() != null);
    }

    /** Whether there is a change to begin, after which every key has a replica, also in each new data center. */
    public static boolean canBegin(Topology topology) {
        return isPlanned(topology)
                && topology.keyspaces().stream()
                        .map(Keyspace::replication)
                        .noneMatch(each -> each.change() != null && lacksMembers(topology, each));
    }

    private static boolean lacksMembers(Topology topology, Replication changing) {
        Set<String> served = Placement.replicas(topology, changing.wanted()).keySet();
        return served.isEmpty()
                || changing.wanted().shares().stream()
                        .anyMatch(share -> !served.contains(share.datacenter())
                                && !changing.shares().contains(share));
    }

    /** Step 2, or at once step 3 if only the names of data centers without replicas go. */
    public static Topology advanced(Topology topology) {
        Topology finished = topology.next(topology.members(), topology.owners(), finished(topology.keyspaces()));
        boolean dropsNames =
                finished.datacenterRings().size() < topology.datacenterRings().size()
                        && !Placement.replicationDiffers(topology, finished);
        return dropsNames ? finished : begun(topology);
    }

    public static Topology begun(Topology topology) {
        return topology.next(topology.transition().withRecounts(true));
    }

    /** A keyspace that is to end stays for another round if the one that takes its keys has changed meanwhile. */
    public static List<Keyspace> finished(List<Keyspace> keyspaces) {
        List<Keyspace> next = new ArrayList<>();
        for (Keyspace keyspace : keyspaces) {
            Replication reached = keyspace.replication().wanted();
            Replication ofHeir = keyspaces.stream()
                    .filter(other -> !ends(other) && keyspace.prefix().startsWith(other.prefix()))
                    .max(Comparator.comparingInt(other -> other.prefix().length()))
                    .orElseThrow().replication().wanted();
            if (!ends(keyspace)) {
                next.add(keyspace.withReplication(reached));
            } else if (!reached.equals(ofHeir) || hasEndingAbove(keyspaces, keyspace)) {
                next.add(keyspace.withReplication(reached.withChange(new Replication.Change(ofHeir, true))));
            }
        }
        return next;
    }

    private static boolean hasEndingAbove(List<Keyspace> all, Keyspace one) {
        return all.stream()
                .anyMatch(other -> ends(other) && !other.equals(one) && one.prefix().startsWith(other.prefix()));
    }

    private static boolean ends(Keyspace keyspace) {
        Replication.Change change = keyspace.replication().change();
        return change != null && change.endsKeyspace() && !keyspace.prefix().isEmpty();
    }
}
