package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds, removes or loses a data center for all keyspaces, in one epoch. The moves follow from it. Pure functions. */
public final class DatacenterChanges {
    /** Members that were given up may have gone on unseen. An epoch that skips so many is beyond all of theirs. */
    public static final long EPOCHS_SKIPPED = 1_000_000;

    private DatacenterChanges() {}

    /**
     * Plans replicas in a data center, whose nodes may join later. Plain factors are tied to the data center that was
     * there before, so that their keys do not spread.
     *
     * @param replicas of each key there; 0 for as many as the keyspace has at most in another data center
     * @param excepted the prefixes of keyspaces that get none
     */
    public static Topology added(Topology now, String name, int replicas, Set<String> excepted) {
        for (String prefix : excepted) {
            if (!Placement.keyspace(now, prefix).prefix().equals(prefix)) {
                throw new IllegalArgumentException("there is no keyspace '" + prefix + "'");
            }
        }
        if (now.idsIn(name).stream().anyMatch(now.transition()::isLeaving)) {
            throw new IllegalArgumentException(
                    "nodes of '" + name + "' are still being removed: try again when they are gone");
        }
        List<Keyspace> keyspaces = new ArrayList<>();
        for (Keyspace keyspace : now.keyspaces()) {
            List<Replication.Share> shares =
                    new ArrayList<>(tied(now, keyspace, name).shares());
            if (!excepted.contains(keyspace.prefix())
                    && shares.stream().noneMatch(share -> share.datacenter().equals(name))) {
                shares.add(new Replication.Share(name, replicas > 0 ? replicas : largest(shares)));
            }
            keyspaces.add(heading(tiedInPlace(now, keyspace, name), Replication.of(shares)));
        }
        return keyspaces.equals(now.keyspaces()) ? now : now.next(now.members(), now.owners(), keyspaces);
    }

    private static int largest(List<Replication.Share> shares) {
        return shares.stream().mapToInt(Replication.Share::count).max().orElseThrow();
    }

    /** The factor that a keyspace is to have, by data center. */
    private static Replication tied(Topology now, Keyspace keyspace, String added) {
        Replication wanted = keyspace.replication().wanted();
        if (wanted.isPerDatacenter()) {
            return wanted;
        }
        List<String> others = now.members().stream()
                .map(Member::datacenter)
                .filter(name -> !name.equals(added))
                .distinct()
                .toList();
        if (others.contains("")) {
            throw new IllegalArgumentException(
                    "some nodes are in no data center: restart them with the setting datacenter first");
        }
        if (others.size() != 1) {
            throw new IllegalArgumentException(
                    others.isEmpty()
                            ? "all nodes are in '" + added + "' already"
                            : "the keyspace \"" + keyspace.prefix() + "\" is spread over "
                                    + String.join(" and ", others)
                                    + ": give it a replication-factor by data center first");
        }
        return Replication.of(List.of(new Replication.Share(others.getFirst(), wanted.count())));
    }

    /** The keyspace with its {@link #tied} factor, if that changes no key's replicas. */
    private static Keyspace tiedInPlace(Topology now, Keyspace keyspace, String added) {
        if (keyspace.replication().isPerDatacenter() || keyspace.replication().change() != null) {
            return keyspace;
        }
        Keyspace tied = keyspace.withReplication(tied(now, keyspace, added));
        List<Keyspace> all = now.keyspaces().stream()
                .map(each -> each.equals(keyspace) ? tied : each)
                .toList();
        return Placement.replicationDiffers(now, now.next(now.members(), now.owners(), all)) ? keyspace : tied;
    }

    /** A keyspace that keeps its replicas until a {@link Recount} has brought it to another factor. */
    private static Keyspace heading(Keyspace keyspace, Replication to) {
        Replication from = keyspace.replication().withChange(null);
        boolean ends = keyspace.replication().change() instanceof Replication.Change change && change.endsKeyspace();
        return keyspace.withReplication(
                from.equals(to) && !ends ? from : from.withChange(new Replication.Change(to, ends)));
    }

    /** Has all members of a data center leave, and then takes its name out of all keyspaces. */
    public static Topology removed(Topology now, String name) {
        List<Keyspace> keyspaces = new ArrayList<>();
        for (Keyspace keyspace : now.keyspaces()) {
            if (isOnlyIn(now, keyspace.replication(), Set.of(name))
                    || isOnlyIn(now, keyspace.replication().wanted(), Set.of(name))) {
                throw new IllegalArgumentException(
                        "the keyspace \"" + keyspace.prefix() + "\" has all its replicas in '" + name
                                + "': give it replicas in a data center that stays, and wait until they are copied");
            }
            keyspaces.add(without(now, keyspace, Set.of(name)));
        }
        if (now.idsIn(name).isEmpty() && keyspaces.equals(now.keyspaces()) && now.datacenterRing(name) == null) {
            throw new IllegalArgumentException("there is no data center '" + name + "'");
        }
        Topology next = now.next(now.members(), now.owners(), keyspaces);
        Transition transition = next.transition();
        for (long id : now.idsIn(name)) {
            transition = transition.withDeparture(id, 0);
        }
        if (transition.departures().size() == now.members().size()) {
            throw new IllegalArgumentException("nobody would be left");
        }
        return next.with(transition);
    }

    /**
     * Gives members up. A data center that has no other members leaves all keyspaces. A keyspace that had replicas
     * nowhere else begins anew in the data center of the first survivor.
     *
     * @param skipsEpochs whether the lost members could decide epochs by themselves
     */
    public static Topology lost(Topology now, Set<Long> memberIds, boolean skipsEpochs) {
        List<Member> survivors = now.members().stream()
                .filter(member -> !memberIds.contains(member.id()) && !now.shutsOut(member.id()))
                .toList();
        Topology resting = now.with(now.transition()
                .withLost(memberIds.stream().filter(id -> now.indexOf(id) >= 0).toList()));
        if (survivors.stream().noneMatch(member -> Placement.ownsAny(resting, member.id()))) {
            throw new IllegalArgumentException("no other node holds any data");
        }
        Set<String> gone =
                now.members().stream().map(Member::datacenter).collect(Collectors.toCollection(HashSet::new));
        survivors.forEach(member -> gone.remove(member.datacenter()));
        List<Keyspace> keyspaces = now.keyspaces().stream()
                .map(each -> isOnlyIn(now, each.replication(), gone) ? begunAnew(each, survivors.getFirst()) : each)
                .map(each -> without(now, each, gone))
                .toList();
        Topology next = resting.next(now.members(), now.owners(), keyspaces);
        return new Topology(
                next.clusterId(),
                next.clusterName(),
                next.epoch() + (skipsEpochs ? EPOCHS_SKIPPED : 0),
                next.members(),
                next.owners(),
                keyspaces,
                next.datacenterRings(),
                next.teams(),
                withAllStaying(next.transition(), survivors));
    }

    /** A data center that was being removed stays, because the one that was to keep its keys may be lost. */
    private static Transition withAllStaying(Transition transition, List<Member> survivors) {
        Transition next = transition;
        for (Member survivor : survivors) {
            boolean areAllLeaving = survivors.stream()
                    .filter(other -> other.datacenter().equals(survivor.datacenter()))
                    .allMatch(other -> transition.isLeaving(other.id()));
            next = areAllLeaving ? next.withoutDeparture(survivor.id()) : next;
        }
        return next;
    }

    private static Keyspace begunAnew(Keyspace keyspace, Member at) {
        int count = largest(keyspace.replication().shares());
        return keyspace.withReplication(
                at.datacenter().isEmpty()
                        ? Replication.of(count)
                        : Replication.of(List.of(new Replication.Share(at.datacenter(), count))));
    }

    /** Whether a factor names one of some data centers, and no other one that has members. */
    private static boolean isOnlyIn(Topology now, Replication replication, Set<String> names) {
        return replication.shares().stream().anyMatch(share -> names.contains(share.datacenter()))
                && replication.shares().stream()
                        .allMatch(share -> names.contains(share.datacenter())
                                || now.idsIn(share.datacenter()).isEmpty());
    }

    private static Keyspace without(Topology now, Keyspace keyspace, Set<String> names) {
        Replication wanted = keyspace.replication().wanted();
        Replication kept = isOnlyIn(now, wanted, names) ? keyspace.replication().withChange(null) : wanted;
        List<Replication.Share> shares = kept.shares().stream()
                .filter(share -> !names.contains(share.datacenter()))
                .toList();
        return heading(keyspace, kept.isPerDatacenter() ? Replication.of(shares) : kept)
                .withHome(keyspace.home().stream()
                        .filter(name -> !names.contains(name))
                        .toList());
    }
}
