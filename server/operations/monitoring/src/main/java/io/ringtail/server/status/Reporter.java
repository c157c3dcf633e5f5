package io.ringtail.server.status;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Forecast;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Release;
import io.ringtail.server.metrics.CommandLog;
import io.ringtail.server.security.Account;
import io.ringtail.server.session.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Makes this node's {@link NodeReport}, and gathers those of the others. Safe for concurrent use. */
public final class Reporter implements AutoCloseable {
    /** The command and its key; values stay in the slow log. */
    private static final int SHOWN_ARGUMENTS = 2;
    private static final int SHOWN_NAME_BYTES = 128;

    private final Services services;
    private final ClusterView cluster;
    private final ClusterNode node;
    private final Survey survey;
    private final Pulse pulse;
    private final Lookout lookout;
    private final BigKeys bigKeys;
    private final BackupNews backupNews;

    public Reporter(Services services, ClusterView cluster, Survey survey) {
        this.services = services;
        this.cluster = cluster;
        this.survey = survey;
        node = cluster.node();
        pulse = new Pulse(services, cluster);
        lookout = new Lookout(services, cluster);
        bigKeys = new BigKeys(node);
        backupNews = new BackupNews(node, survey, services.data().lastBackup());
        survey.answer(Survey.Subject.REPORT, _ -> Status.JSON.toJson(report()).getBytes(StandardCharsets.UTF_8));
    }

    /** Does not block. */
    public void everySecond() {
        pulse.everySecond(lookout.unservedPercent());
        lookout.everySecond();
        backupNews.everySecond();
    }

    /** The reports of the nodes that answer, by id. Blocks. */
    Map<String, NodeReport> gather() {
        CompletableFuture<Map<Long, byte[]>> others = survey.ask(Survey.Subject.REPORT, new byte[0]);
        Map<String, NodeReport> reports = new TreeMap<>();
        reports.put(NodeIds.name(node.selfId()), report());
        others.join().forEach((id, json) -> reports.put(
                NodeIds.name(id), Status.JSON.fromJson(new String(json, StandardCharsets.UTF_8), NodeReport.class)));
        return reports;
    }

    private NodeReport report() {
        Topology topology = node.ring().topology();
        String self = address(topology, node.selfId());
        Forecast.Headway headway = node.transfers().headway();
        List<Status.HotKey> hotKeys = services.metrics().hotKeys.hottest().stream()
                .limit(2L * Status.LISTED)
                .map(hot -> new Status.HotKey(
                        hot.database(), Shown.name(Topic.bytes(hot.name()), hot.isCut()),
                        Math.round(hot.perSecond()), self))
                .toList();
        return new NodeReport(
                topology.epoch(),
                pulse.history.seconds(),
                pulse.waits(),
                hotKeys,
                bigKeys.largest(),
                bigKeys.searchedPercent(),
                services.slowLog().newest(Status.LISTED).stream().map(entry -> slow(entry, self)).toList(),
                services.metrics().cacheBytes,
                services.data().statistics().syncLagMillis(),
                headway.part(),
                headway.millis(),
                node.transfers().progress().bytesPerSecond(),
                cluster.availability().gaps(),
                new NodeReport.Run(Release.VERSION, pulse.history.minutes(), lookout.events()),
                SlowKinds.of(services.slowLog(), services.table()),
                bigKeys.sample(),
                IndexSummary.ofNode(services.indexing().figures()),
                reachedLimits());
    }

    private List<NodeReport.Limit> reachedLimits() {
        List<NodeReport.Limit> reached = new ArrayList<>();
        for (Account.Use use : services.security().accounts().limited()) {
            String name = Shown.beginning(Topic.bytes(use.name()), SHOWN_NAME_BYTES);
            if (use.isFull()) {
                reached.add(new NodeReport.Limit(name, "maxclients", use.limits().clientsMax()));
            }
            if (use.isAtRate()) {
                reached.add(new NodeReport.Limit(name, "maxrate", use.limits().commandsPerSecondMax()));
            }
        }
        return reached.stream().limit(Status.LISTED).toList();
    }

    /** Where clients find a member; its id if it is none. */
    static String address(Topology topology, long id) {
        int index = topology.indexOf(id);
        return index < 0 ? NodeIds.name(id) : NodeIds.address(topology.members().get(index));
    }

    private static Status.SlowCommand slow(CommandLog.Entry entry, String self) {
        String command = entry.arguments().stream()
                .limit(SHOWN_ARGUMENTS)
                .map(Shown::loggedArgument)
                .collect(Collectors.joining(" ", "", entry.arguments().size() > SHOWN_ARGUMENTS ? " ..." : ""));
        long secondsAgo = Math.max(0, System.currentTimeMillis() / 1000 - entry.unixSeconds());
        return new Status.SlowCommand(command, entry.amount(), secondsAgo, entry.peer(), self);
    }

    @Override
    public void close() {
        bigKeys.close();
    }
}
