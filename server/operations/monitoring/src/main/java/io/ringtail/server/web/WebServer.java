package io.ringtail.server.web;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.SidePorts;
import io.ringtail.server.tls.OptionalTls;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/** Listens on {@code console-port} and {@code metrics-port}. Opened and closed by the thread that starts the server. */
public final class WebServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 128;

    /** A connection carries one request, and ends after this time whatever has come of it. */
    private static final int CONNECTION_SECONDS = 20;

    private final Services services;
    private final KeyRoutes keyRoutes;
    private final Routes routes;
    private final SidePorts ports = new SidePorts("web");

    /** The oldest first. Confined to the loop. */
    private final SequencedSet<Channel> connections = new LinkedHashSet<>();

    public WebServer(Services services, OwnCommands commands, Probes probes) {
        this.services = services;
        keyRoutes = new KeyRoutes(services, commands);
        routes = new Routes(services, commands, probes, keyRoutes);
    }

    /** Listens at the addresses of {@code bind}; returns the port. */
    public int listen(Setting setting) throws IOException {
        Configuration configuration = services.configuration();
        return ports.listen(
                setting.name(),
                configuration.words(Settings.BIND),
                configuration.text(setting),
                channel -> accept(channel, setting.equals(Settings.CONSOLE_PORT)));
    }

    /** Until this is called, only probes are answered. */
    public void serve() {
        routes.serve();
    }

    private void accept(Channel channel, boolean isConsole) {
        if (connections.size() == CONNECTIONS_MAX) {
            // Idle connections must not keep a probe out, or the node would be restarted for them.
            connections.removeFirst().close();
        }
        connections.add(channel);
        var deadline = channel.eventLoop().schedule((Runnable) channel::close, CONNECTION_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> {
            connections.remove(channel);
            deadline.cancel(false);
        });
        if (services.configuration().differs(Settings.TLS_PORT)) {
            channel.pipeline().addLast(new OptionalTls(services.security().tls()));
        }
        channel.pipeline().addLast(new HttpServerCodec(), new Exchange(routes, isConsole));
    }

    @Override
    public void close() {
        ports.close();
        keyRoutes.close();
    }
}
