package io.ringtail.server.status;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Electorate;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Says what the loss of each data center, of each rack and of one node would do. Nodes that are down count as lost too.
 * Made for one status; confined to its thread.
 *
 * <p>Each replica set is tried only against the losses that take one of its members. So the work grows with the
 * replica sets, and not with their product with the nodes.
 */
final class Survival {
    /** What becomes of a keyspace, the worst last. */
    private enum Fate {
        GOES_ON,
        STOPS,
        LOSES_WRITES,
        LOSES_KEYS
    }

    /** A data center, or a rack in it. */
    private record Site(String datacenter, String rack) {
        /** Stands for whichever node is missed most. */
        static final Site ONE_NODE = new Site("", "");

        String name() {
            return equals(ONE_NODE)
                    ? "any one node"
                    : rack.isEmpty()
                            ? "data center " + datacenter
                            : "rack " + rack + (datacenter.isEmpty() ? "" : " of " + datacenter);
        }
    }

    private final Ring ring;
    private final Topology topology;
    private final Electorate electorate;

    // Members are indexes into the topology's.
    private final BitSet down = new BitSet();
    private final Map<Site, BitSet> sites = new HashMap<>();

    private Survival(Ring ring, LongPredicate isDown) {
        this.ring = ring;
        topology = ring.topology();
        electorate = topology.electorate();
        for (int member = 0; member < topology.members().size(); member++) {
            long id = topology.members().get(member).id();
            down.set(member, isDown.test(id));
            if (!topology.shutsOut(id)) {
                for (Site site : sitesOf(member)) {
                    sites.computeIfAbsent(site, _ -> new BitSet()).set(member);
                }
            }
        }
    }

    /** Null for a cluster without data centers and racks. */
    static @Nullable List<Status.Loss> of(Ring ring, LongPredicate isDown) {
        Survival survival = new Survival(ring, isDown);
        return survival.sites.size() > 1 ? survival.losses() : null;
    }

    /** A site may come twice. */
    private List<Site> sitesOf(int index) {
        Member member = topology.members().get(index);
        return List.of(Site.ONE_NODE, new Site(member.datacenter(), ""), new Site(member.datacenter(), member.rack()));
    }

    private BitSet membersOf(Site site) {
        return Objects.requireNonNull(sites.get(site));
    }

    /** The members that are gone when a member is lost with its site. */
    private IntPredicate gone(Site site, int member) {
        IntPredicate isLost = site.equals(Site.ONE_NODE) ? other -> other == member : membersOf(site)::get;
        return isLost.or(down::get);
    }

    private List<Status.Loss> losses() {
        Map<List<Object>, Map<Site, Fate>> ofAlike = new HashMap<>();
        Map<Site, NavigableMap<Fate, List<Keyspace>>> bySite =
                new TreeMap<>(Comparator.comparing((Site site) -> !site.rack.isEmpty())
                        .thenComparing(Site::datacenter)
                        .thenComparing(Site::rack));
        for (Keyspace keyspace : topology.keyspaces()) {
            List<Object> kind =
                    List.of(keyspace.replication(), keyspace.sloppy(), keyspace.readLevel(), keyspace.writeLevel());
            ofAlike.computeIfAbsent(kind, _ -> fates(keyspace))
                    .forEach((site, fate) -> bySite.computeIfAbsent(site, _ -> new TreeMap<>())
                            .computeIfAbsent(fate, _ -> new ArrayList<>())
                            .add(keyspace));
        }
        return bySite.entrySet().stream()
                .map(each -> loss(each.getKey(), each.getValue()))
                .toList();
    }

    private Map<Site, Fate> fates(Keyspace keyspace) {
        BinaryOperator<Fate> worse = BinaryOperator.maxBy(Comparator.naturalOrder());
        List<ReplicaSet> sets = IntStream.range(0, topology.partitions())
                .mapToObj(partition -> ring.replicasOf(keyspace, partition))
                .distinct()
                .toList();
        Fate now = sets.stream().map(set -> fate(keyspace, set, down::get)).reduce(Fate.GOES_ON, worse);
        Map<Site, Fate> fates = new HashMap<>();
        sites.keySet().forEach(site -> fates.put(site, now));
        for (ReplicaSet set : sets) {
            for (int i = 0; i < set.count(); i++) {
                int member = set.preference()[i];
                for (Site site : sitesOf(member)) {
                    fates.merge(site, fate(keyspace, set, gone(site, member)), worse);
                }
            }
        }
        return fates;
    }

    private Fate fate(Keyspace keyspace, ReplicaSet set, IntPredicate isGone) {
        int left = count(set, set.countBefore(), isGone.negate());
        if (left == 0) {
            return Fate.LOSES_KEYS;
        }
        for (int local = 0; local < ring.datacenters().count(); local++) {
            if (keyspace.sloppy()
                    || (isMet(set.requirement(keyspace.readLevel(), local), set, isGone)
                            && isMet(set.requirement(keyspace.writeLevel(), local), set, isGone))) {
                return Fate.GOES_ON;
            }
        }
        // Half of the replicas meet every majority.
        return 2 * left >= set.countBefore() && left >= set.survivorsNeeded() ? Fate.STOPS : Fate.LOSES_WRITES;
    }

    private boolean isMet(Requirement requirement, ReplicaSet set, IntPredicate isGone) {
        for (int part = 0; part < requirement.parts(); part++) {
            int datacenter = requirement.datacenter(part);
            IntPredicate counts = member -> !isGone.test(member)
                    && (datacenter == Requirement.ANYWHERE
                            || datacenter == ring.datacenters().of(member));
            if (count(set, set.count(), counts) < requirement.needed(part)) {
                return false;
            }
        }
        return true;
    }

    private static int count(ReplicaSet set, int first, IntPredicate counts) {
        int count = 0;
        for (int i = 0; i < first; i++) {
            count += counts.test(set.preference()[i]) ? 1 : 0;
        }
        return count;
    }

    private Status.Loss loss(Site site, NavigableMap<Fate, List<Keyspace>> fates) {
        BitSet members = membersOf(site);
        boolean keepsMajority = members.stream()
                .mapToObj(member -> gone(site, member))
                .allMatch(isGone -> electorate.isQuorum(id -> !isGone.test(topology.indexOf(id))));
        Fate worst = fates.lastKey();
        String text = fates.reversed().entrySet().stream()
                .map(each -> Shown.keyspaces(each.getValue(), topology) + " would " + words(each.getKey(), site))
                .collect(Collectors.joining("; "));
        return new Status.Loss(
                site.name(),
                site.datacenter,
                site.rack,
                members.cardinality(),
                (int) members.stream().filter(member -> !down.get(member)).count(),
                worst.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                fates.lastEntry().getValue().stream()
                        .map(each -> Shown.prefix(each.prefix()))
                        .toList(),
                keepsMajority,
                text + (worst == Fate.GOES_ON && !keepsMajority ? ", but without a majority of the nodes" : ""));
    }

    private static String words(Fate fate, Site site) {
        return switch (fate) {
            case GOES_ON -> "go on";
            case STOPS ->
                site.rack.isEmpty() && !site.datacenter.isEmpty()
                        ? "go on after 'ringtail datacenter lose', with all QUORUM writes"
                        : "stop for some or all keys, but keep all QUORUM writes";
            case LOSES_WRITES -> "stop, and may lose QUORUM writes";
            case LOSES_KEYS -> "lose keys";
        };
    }
}
