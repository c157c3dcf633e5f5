package io.ringtail.server;

import io.ringtail.server.cache.EvictCommand;
import io.ringtail.server.cache.Evictor;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.net.Listener;
import io.ringtail.server.status.ClusterStatus;
import io.ringtail.server.status.Reporter;
import io.ringtail.server.web.WebServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a server does besides answering clients: reports, eviction, the console and metrics. Only wires them. Called by
 * the thread that starts the server, in the order of the methods.
 */
final class Upkeep {
    private final Map<Setting, Integer> ports = new ConcurrentHashMap<>();
    private volatile @Nullable Reporter reporter;
    private volatile @Nullable Evictor evictor;
    private volatile @Nullable WebServer web;

    void register(Services services) {
        ClusterStatus.register(services.table(), services, () -> Objects.requireNonNull(reporter));
        EvictCommand.register(services.table(), services);
    }

    /** Before the node starts, so that a port that is taken does not end a node that has just joined. */
    void open(Services services, Listener listener) throws IOException {
        ClusterView cluster = services.data().cluster();
        if (cluster != null) {
            Survey survey = new Survey(cluster.node());
            reporter = new Reporter(services, cluster, survey);
            evictor = new Evictor(services, cluster.node(), survey, listener.ownCommands());
        }
        for (Setting setting : List.of(Settings.CONSOLE_PORT, Settings.METRICS_PORT)) {
            if (services.configuration().differs(setting)) {
                WebServer shared = web == null ? new WebServer(services, listener.ownCommands()) : web;
                web = shared;
                ports.put(setting, shared.listen(setting));
            }
        }
    }

    /** Once clients are served: by then the node knows the current users and keyspaces. */
    void start(Listener listener) {
        if (reporter != null && evictor != null) {
            listener.every(1000, reporter::everySecond);
            listener.every(Evictor.LOOK_MILLIS, evictor::look);
        }
        if (web != null) {
            web.serve();
        }
    }

    int port(Setting setting) {
        return ports.getOrDefault(setting, 0);
    }

    void close() {
        if (web != null) {
            web.close();
        }
        if (reporter != null && evictor != null) {
            reporter.close();
            evictor.close();
        }
    }
}
