package io.ringtail.server.sentinel;

import io.netty.channel.Channel;
import io.ringtail.cluster.gossip.SentinelState;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.health.Health;
import io.ringtail.server.loop.SidePorts;
import io.ringtail.server.tls.OptionalTls;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on {@code sentinel-port}. Opened and closed by the thread that starts the server; all else is confined to its
 * own thread.
 *
 * <p>A Sentinel that knows no node that can serve closes its connections. Every client then tries the next Sentinel,
 * which some would not do after an error or an empty reply.
 */
public final class Sentinel implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sentinel.class);

    /** A stop waits for so many rounds of gossip, so that the other Sentinels name another node first. */
    private static final int FAREWELL_ROUNDS = 3;

    private static final long FAREWELL_MILLIS_MAX = 2_000;

    private final Services services;
    private final ClusterNode node;
    private final Health health;
    private final Survey survey;
    private final SidePorts ports = new SidePorts("sentinel");
    private final Set<SentinelClient> clients = new LinkedHashSet<>();

    /** The last node of each name. It stays while no node serves. */
    private final Map<String, Instance> named = new HashMap<>();

    private volatile Choice choice = Choice.NONE;
    private @Nullable Watch watch;
    private int port;
    private long switches;

    public Sentinel(Services services, ClusterNode node, Health health, Survey survey) {
        this.services = services;
        this.node = node;
        this.health = health;
        this.survey = survey;
        survey.answer(Survey.Subject.STEP_BACK, question -> {
            if (Arrays.equals(question, idBytes(node.selfId()))) {
                stepBack();
            }
            return question;
        });
    }

    /** Returns the port. */
    public int listen() throws IOException {
        Configuration configuration = services.configuration();
        Setting setting = Settings.SENTINEL_PORT;
        port = ports.listen(
                setting.name(), configuration.words(Settings.BIND), configuration.text(setting), this::accept);
        // The other Sentinels count this one while its node starts.
        node.sentinel(new SentinelState(port, 0, 0));
        return port;
    }

    /** @param tlsPort of the data; 0 for none */
    public void start(int tlsPort) {
        Watch begun = new Watch(services, node, health, port, tlsPort);
        services.metrics().errors.whenOutage(begun::outage);
        ports.loop().execute(() -> watch = begun);
        var unused =
                ports.loop().scheduleWithFixedDelay(() -> look(begun), 0, Watch.LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look(Watch at) {
        try {
            follow(at.look());
        } catch (RuntimeException | OutOfMemoryError e) {
            // A task that throws is never run again.
            LOG.error("the Sentinel could not look at the nodes", e);
        }
    }

    private void follow(Choice next) {
        choice = next;
        if (next.serving().isEmpty()) {
            List.copyOf(clients).forEach(SentinelClient::close);
            return;
        }
        for (String name : next.names()) {
            Instance to = Objects.requireNonNull(next.master(name));
            Instance from = named.put(name, to);
            if (from != null && !from.dataAddress(false).equals(to.dataAddress(false))) {
                switches++;
                LOG.info(
                        "Sentinel names {}:{} for {}",
                        to.member().host(),
                        to.member().clientPort(),
                        name);
                Switch change =
                        new Switch(name, from, to, next.serves(from.member().id()));
                List.copyOf(clients).forEach(client -> client.tell(change));
            }
        }
    }

    private void accept(Channel channel) {
        Configuration configuration = services.configuration();
        if (choice.serving().isEmpty() || clients.size() >= configuration.integer(Settings.MAXCLIENTS)) {
            channel.close();
            return;
        }
        Tls tls = services.security().tls();
        if (configuration.differs(Settings.TLS_PORT)) {
            channel.pipeline()
                    .addLast(configuration.isTlsOnly() ? tls.forClient(channel.alloc()) : new OptionalTls(tls));
        }
        MasterCommands masters = new MasterCommands(node.selfId(), () -> choice, () -> switches, this::failOver);
        SentinelClient client = new SentinelClient(channel, services, masters, new OtherClients(clients));
        clients.add(client);
        channel.closeFuture().addListener(_ -> clients.remove(client));
        channel.pipeline().addLast(client);
    }

    private void failOver(Instance master) {
        if (master.member().id() == node.selfId()) {
            stepBack();
        } else {
            var unused =
                    survey.ask(Survey.Subject.STEP_BACK, idBytes(master.member().id()));
        }
    }

    private void stepBack() {
        ports.loop().execute(() -> Optional.ofNullable(watch).ifPresent(Watch::stepBack));
    }

    private static byte[] idBytes(long memberId) {
        return ByteBuffer.allocate(Long.BYTES).putLong(memberId).array();
    }

    /** Blocks while clients and other Sentinels learn that this node stops. Health says so already. */
    public void awaitFarewell() {
        if (choice.serving().stream().anyMatch(each -> each.member().id() != node.selfId())) {
            long millis = FAREWELL_ROUNDS * services.configuration().number(Settings.GOSSIP_INTERVAL);
            long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(millis, FAREWELL_MILLIS_MAX));
            while (System.nanoTime() - endNanos < 0) {
                LockSupport.parkNanos(endNanos - System.nanoTime());
            }
        }
    }

    @Override
    public void close() {
        ports.close();
    }
}
