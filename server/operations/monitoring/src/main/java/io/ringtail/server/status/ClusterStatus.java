package io.ringtail.server.status;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.SKIP_SLOWLOG;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Rebalancer;
import io.ringtail.protocol.Printable;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.LastBackup;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Quotas;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code RT.STATUS}: joins {@code RT.NODES} and the reports of all nodes into one {@link Status}. So whoever can reach
 * one node sees all of them. Made for one call; confined to its worker.
 */
public final class ClusterStatus {
    /** Rates of keys are compared with the mean of so many seconds. */
    private static final int RATE_SECONDS = 5;

    private final Topology topology;
    private final Map<String, NodeReport> reports;
    private final boolean hasMajority;
    private final Findings findings;
    private final boolean allKnowTeams;
    private final DeadNodes deadNodes;
    private final DatacenterFindings datacenters;
    private final @Nullable List<Status.Loss> losses;
    private final LocalShards local;
    private final List<Status.Quota> quotas;

    private ClusterStatus(ClusterNode node, Map<String, NodeReport> reports, List<Quotas.Use> uses) {
        Ring ring = node.ring();
        Liveness liveness = node.liveness();
        this.topology = ring.topology();
        this.reports = reports;
        quotas = uses.stream()
                .map(use -> new Status.Quota(Shown.prefix(use.prefix()), use.bytes(), use.quotaBytes()))
                .toList();
        // A node that is cut off suspects the others, and no second node agrees that they are down.
        LongPredicate isSilent = id -> liveness.isDown(id) || liveness.isSuspected(id);
        hasMajority = topology.electorate().isQuorum(isSilent.negate());
        Findings.Changes changes = !hasMajority ? Findings.Changes.NONE
                : Rebalancer.canDoWithout(ring, liveness::isDown) ? Findings.Changes.ALL : Findings.Changes.NO_REMOVAL;
        findings = new Findings(changes);
        allKnowTeams = node.allSpeak(ProtocolVersion.TEAMS);
        deadNodes = new DeadNodes(topology, liveness::isDown, changes, node.membership().waitingNodes());
        datacenters = new DatacenterFindings(ring, isSilent);
        losses = Survival.of(ring, isSilent);
        local = node.leadership().local;
    }

    /**
     * @param reporter asked only on a member of a cluster
     * @param nodes gives the reply to {@code RT.NODES}
     */
    public static void register(
            CommandTable table, Services services, Supplier<Reporter> reporter, Supplier<List<Fields>> nodes) {
        table.add("rt.status", 1, call -> {
                    Newcomer.throwIfWaiting(NodeIds.cluster(services));
                    ClusterNode node = NodeIds.member(services);
                    long askedUnixMillis = System.currentTimeMillis();
                    Map<String, NodeReport> reports = reporter.get().gather();
                    ReadableKeys readable = new ReadableKeys(table, call.caller());
                    Status status = new ClusterStatus(node, reports, services.quotas().uses())
                            .of(figures(nodes.get()), lastBackup(services), askedUnixMillis, readable);
                    call.reply().verbatim("txt", Printable.json(Status.JSON.toJson(status)));
                })
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER, SKIP_SLOWLOG, ALLOW_BUSY)
                .docs("ringtail", "0.1.0", "O(N^2), N members", "Describes the state of the cluster, in JSON.", "");
    }

    private static List<Map<String, String>> figures(List<Fields> nodes) {
        return nodes.stream()
                .map(Fields::asTexts)
                .sorted(Comparator.comparing(node -> node.get("datacenter") + " " + node.get("address")))
                .toList();
    }

    private static Status.Backup lastBackup(Services services) {
        LastBackup last = services.data().lastBackup();
        return new Status.Backup(last.millis(), last.ageSeconds(), last.isOverdue(services.configuration()));
    }

    private Status of(
            List<Map<String, String>> figures, Status.Backup lastBackup, long askedUnixMillis, ReadableKeys readable) {
        Movement movement = new Movement(topology);
        AnswerTimes times = new AnswerTimes(
                topology.members().stream().collect(Collectors.toMap(Member::name, Member::datacenter)), reports);
        Map<String, List<Availability.Gap>> gaps = byAddress(NodeReport::gaps);
        Outages.of(topology, gaps).forEach(findings::add);
        datacenters.all(this::leaders).forEach(findings::add);
        deadNodes.findings(datacenters).forEach(findings::add);
        List<Status.Node> nodes = figures.stream().map(each -> node(each, times, movement)).toList();
        List<String> ids = nodes.stream().map(node -> node.text("id")).toList();
        int[] indexes = topology.members().stream().mapToInt(member -> ids.indexOf(member.name())).toArray();
        List<Status.HotKey> hotKeys = hotKeys();
        List<Status.Cache> caches = caches();
        hotKeys.stream().limit(1).forEach(key -> findings.ofKey(key, commandsPerSecond()));
        caches.forEach(findings::ofCache);
        quotas.forEach(findings::ofQuota);
        findings.ofBackup(lastBackup);
        findings.ofPlacement(topology, allKnowTeams);
        return new Status(
                topology.clusterName(),
                topology.epoch(),
                service(gaps),
                lastBackup,
                findings.all(),
                Timeline.of(
                        byAddress(report ->
                                report.run() == null ? null : report.run().events()),
                        askedUnixMillis),
                nodes,
                IntStream.of(topology.owners())
                        .mapToObj(owner -> indexes[owner])
                        .toList(),
                movement.change(reports.values(), !hasMajority),
                hotKeys,
                BigKeys.largest(all(NodeReport::bigKeys)),
                reports.values().stream()
                        .mapToInt(NodeReport::searchedPercent)
                        .min()
                        .orElse(0),
                all(NodeReport::slowCommands)
                        .sorted(Comparator.comparingLong(Status.SlowCommand::secondsAgo))
                        .limit(Status.LISTED)
                        .toList(),
                SlowKinds.costliest(
                        byAddress(NodeReport::slowKinds).values().stream().flatMap(List::stream)),
                PrefixCounts.estimate(
                        present(NodeReport::sample),
                        prefix -> readable.hasAllWith(prefix.database(), Topic.bytes(prefix.name()))),
                caches,
                quotas,
                IndexSummary.ofCluster(present(NodeReport::search)),
                losses);
    }

    private List<Long> leaders(Keyspace keyspace) {
        Shards shards = local.shards();
        // The shards may be of a later epoch.
        Keyspace current = Placement.keyspace(shards.ring.topology(), keyspace.prefix());
        return IntStream.range(0, topology.partitions())
                .boxed()
                .flatMap(partition -> Stream.ofNullable(local.routes().of(shards.of(current, partition))))
                .map(Claim::memberId)
                .toList();
    }

    /** One part of each report. Older nodes whose reports lack the part are left out. */
    private <T> Map<String, List<T>> byAddress(Function<NodeReport, @Nullable List<T>> part) {
        Map<String, List<T>> parts = new TreeMap<>();
        reports.forEach((id, report) -> {
            List<T> own = part.apply(report);
            if (own != null) {
                parts.put(Reporter.address(topology, NodeIds.parse(id)), own);
            }
        });
        return parts;
    }

    private Status.Service service(Map<String, List<Availability.Gap>> gapsByNode) {
        Map<String, Shares> shares = new TreeMap<>();
        gapsByNode.forEach((address, gaps) -> shares.put(address, Shares.of(topology, gaps)));
        return Shares.service(shares, topology.members().size());
    }

    private <T> Stream<T> all(Function<NodeReport, List<T>> part) {
        return reports.values().stream().flatMap(report -> part.apply(report).stream());
    }

    private <T> List<T> present(Function<NodeReport, @Nullable T> part) {
        return reports.values().stream().flatMap(report -> Stream.ofNullable(part.apply(report))).toList();
    }

    private long commandsPerSecond() {
        return Math.round(reports.values().stream()
                .map(report -> report.seconds().reversed().stream().limit(RATE_SECONDS))
                .mapToDouble(seconds -> seconds.mapToLong(Status.Second::commands).average().orElse(0))
                .sum());
    }

    private Status.Node node(Map<String, String> figures, AnswerTimes times, Movement movement) {
        String id = figures.getOrDefault("id", "");
        String state = figures.getOrDefault("state", "");
        boolean isDown = state.equals("down");
        NodeReport report = reports.get(id);
        List<String> marks = new ArrayList<>();
        marks.add(!isDown && times.isSlow(id) ? "slow" : state.equals("up") && report == null ? "silent" : state);
        movement.mark(NodeIds.parse(id)).ifPresent(marks::add);
        NodeReport.Run run = report == null ? null : report.run();
        Status.Node node = new Status.Node(
                figures,
                marks,
                isDown ? 0 : times.micros(id),
                report == null ? List.of() : report.seconds(),
                run == null ? null : run.minutes(),
                run == null ? null : run.version());
        findings.ofNode(node, report, times.usualMicros(id));
        return node;
    }

    private List<Status.HotKey> hotKeys() {
        Comparator<Status.HotKey> hottestFirst = Comparator.comparingLong(Status.HotKey::perSecond).reversed();
        Map<String, Status.HotKey> sums = new HashMap<>();
        all(NodeReport::hotKeys).sorted(hottestFirst).forEach(key -> sums.merge(key.database() + " " + key.name(), key,
                (sum, _) ->
                        new Status.HotKey(key.database(), key.name(), sum.perSecond() + key.perSecond(), sum.node())));
        return sums.values().stream().sorted(hottestFirst).limit(Status.LISTED).toList();
    }

    private List<Status.Cache> caches() {
        return topology.keyspaces().stream()
                .filter(keyspace -> keyspace.eviction().isOn())
                .map(cache -> new Status.Cache(
                        Shown.prefix(cache.prefix()),
                        cache.eviction().policy().text(),
                        reports.values().stream()
                                .mapToLong(of -> of.cacheBytes().getOrDefault(cache.prefix(), 0L)).sum(),
                        cache.eviction().bytesMax()))
                .toList();
    }
}
