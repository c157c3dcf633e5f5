package io.ringtail.server;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.cache.EvictCommand;
import io.ringtail.server.cache.Evictor;
import io.ringtail.server.checkpoint.CheckpointCommand;
import io.ringtail.server.checkpoint.Checkpointer;
import io.ringtail.server.command.cluster.RingCommands;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.feed.FeedCommands;
import io.ringtail.server.health.Health;
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.net.Listener;
import io.ringtail.server.orphan.CollectCommand;
import io.ringtail.server.orphan.OrphanCollector;
import io.ringtail.server.psync.PsyncCommands;
import io.ringtail.server.search.command.SearchCommands;
import io.ringtail.server.search.command.SearchContext;
import io.ringtail.server.sentinel.Sentinel;
import io.ringtail.server.status.ClusterStatus;
import io.ringtail.server.status.Reporter;
import io.ringtail.server.web.Probes;
import io.ringtail.server.web.WebServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a server does besides answering clients: search, feeds, followers, reports, eviction, orphans, checkpoints,
 * health, the console, metrics and the Sentinel. Only wires them. Called by the thread that starts the server, in the
 * order of the methods.
 */
final class Upkeep {
    /** What exists only if the data are those of a node. */
    private record OfNode(Reporter reporter, Evictor evictor, OrphanCollector orphans, Checkpointer checkpointer) {}

    private final Map<Setting, Integer> ports = new ConcurrentHashMap<>();
    private volatile @Nullable OfNode ofNode;
    private volatile @Nullable WebServer web;
    private volatile @Nullable Health health;
    private volatile @Nullable Sentinel sentinel;
    private volatile @Nullable SearchResources search;
    private volatile @Nullable Outflow outflow;

    void register(Services services) {
        health = new Health(services);
        health().register(services.table());
        ClusterStatus.register(services.table(), services,
                () -> Objects.requireNonNull(ofNode).reporter, () -> RingCommands.nodes(services));
        EvictCommand.register(services.table(), services);
        CollectCommand.register(services.table());
        CheckpointCommand.register(services.table());
        SearchCommands.register(services.table(), () -> searchOf(services));
        FeedCommands.register(services.table(), () -> outflowOf(services).feeds());
        PsyncCommands.register(services.table(), () -> outflowOf(services).followers());
    }

    private Outflow outflowOf(Services services) {
        ClusterNode ignored = NodeIds.member(services);
        return Objects.requireNonNull(outflow);
    }

    private SearchContext searchOf(Services services) {
        ClusterNode ignored = NodeIds.member(services);
        return Objects.requireNonNull(search).search.context();
    }

    /** Before the node starts, so that a port that is taken does not end a node that has just joined. */
    void open(Services services, Listener listener) throws IOException {
        ClusterView cluster = services.data().cluster();
        if (cluster != null) {
            Survey survey = new Survey(cluster.node());
            health().compareWith(cluster.node(), survey);
            search = new SearchResources(services, cluster.node(), listener.ownCommands());
            outflow = Outflow.of(services, cluster.node(), survey, listener.ownCommands());
            ofNode = new OfNode(
                    new Reporter(services, cluster, survey),
                    new Evictor(services, cluster.node(), survey, listener.ownCommands(), ThreadHost.SYSTEM),
                    new OrphanCollector(cluster.node(), listener.ownCommands()),
                    new Checkpointer(cluster.node().wantedCheckpoints(), listener.ownCommands()));
            if (services.configuration().differs(Settings.SENTINEL_PORT)) {
                Sentinel made = new Sentinel(services, cluster.node(), health(), survey);
                sentinel = made;
                ports.put(Settings.SENTINEL_PORT, made.listen());
            }
        }
        Probes probes = new Probes(health(), listener::pingLoops);
        for (Setting setting : List.of(Settings.CONSOLE_PORT, Settings.METRICS_PORT)) {
            if (services.configuration().differs(setting)) {
                WebServer shared = web == null ? new WebServer(services, listener.ownCommands(), probes) : web;
                web = shared;
                ports.put(setting, shared.listen(setting));
            }
        }
    }

    /** Once clients are served: by then the node knows the current users and keyspaces. */
    void start(Listener listener) {
        health().started();
        if (sentinel != null) {
            sentinel.start(listener.tlsPort());
        }
        if (ofNode != null) {
            listener.every(1000, ofNode.reporter::everySecond);
            listener.every(Evictor.LOOK_MILLIS, ofNode.evictor::look);
            ofNode.orphans.start();
            ofNode.checkpointer.start();
        }
        if (outflow != null) {
            listener.every(1000, outflow.followers()::everySecond);
        }
        if (web != null) {
            web.serve();
        }
    }

    int port(Setting setting) {
        return ports.getOrDefault(setting, 0);
    }

    private Health health() {
        return Objects.requireNonNull(health);
    }

    /** Tells balancers and the clients of Sentinels that the node stops, while it still serves. */
    void stopping() {
        health().stopping();
        // A follower that reads nothing would hold up the end of the connections.
        if (outflow != null) {
            outflow.close();
        }
        if (sentinel != null) {
            sentinel.awaitFarewell();
        }
    }

    void close() {
        if (sentinel != null) {
            sentinel.close();
        }
        if (web != null) {
            web.close();
        }
        
        if (search != null) {
            search.close();
        }
        if (ofNode != null) {
            ofNode.checkpointer.stop();
            ofNode.orphans.close();
            ofNode.reporter.close();
            ofNode.evictor.close();
        }
    }
}
