package io.ringtail.embed;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of a node to be started. Each {@link #start} starts another node with them.
 *
 * <p>Confined to one thread.
 */
public final class RingtailBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(RingtailBuilder.class);

    /** Settings of a server's own process, which an embedded node does not have. */
    private static final Set<Setting> OF_A_PROCESS = Set.of(
            Settings.DAEMONIZE, Settings.SUPERVISED, Settings.PIDFILE, Settings.LOGFILE, Settings.LOGLEVEL, Settings.LEAVE_ON_SHUTDOWN, Settings.LEAVE_TIMEOUT);

    private record Given(String name, String value) {}

    /** For a node that shares its process: little memory, and any free ports. */
    private static final List<Given> DEFAULTS = List.of(
            new Given("port", "0"),
            new Given("node-port", "0"),
            new Given("cluster-client-port", "0"),
            new Given("memory-limit", "64mb"),
            new Given("warm-up-max", "0"));

    private final List<Given> given = new ArrayList<>();
    private @Nullable Path dataDirectory;

    RingtailBuilder() {}

    /** The port that clients connect to. The default, 0, takes any free port. */
    public RingtailBuilder port(int port) {
        return setting("port", Integer.toString(port));
    }

    /**
     * The directory of the node's data. It is made if it is missing; data that it holds are opened. By default the data
     * are in a temporary folder, which {@link Ringtail#close} deletes.
     */
    public RingtailBuilder dataDirectory(Path directory) {
        dataDirectory = directory;
        return this;
    }

    /** The password that clients must give with {@code AUTH}. */
    public RingtailBuilder password(String password) {
        return setting("requirepass", password);
    }

    /**
     * Any setting of a server, by its name in the configuration file: {@code setting("appendfsync", "always")}.
     *
     * @throws IllegalArgumentException when there is no such setting, when the setting does not take the value, or when
     * the setting is about the process of a server, as {@code daemonize} is
     */
    public RingtailBuilder setting(String name, String value) {
        if (Settings.find(name) instanceof Setting setting) {
            if (OF_A_PROCESS.contains(setting)) {
                throw new IllegalArgumentException("'" + name + "' is for servers that have a process of their own");
            }
            if (setting == Settings.DATA_DIR) {
                return dataDirectory(Path.of(value));
            }
        }
        Given added = new Given(name, value);
        SettingsReader ignored = read(List.of(added), new Configuration());
        given.add(added);
        return this;
    }

    private static SettingsReader read(List<Given> settings, Configuration into) {
        SettingsReader reader = new SettingsReader(into);
        settings.forEach(each -> reader.setting(each.name(), each.value()));
        if (into.isSocketOnly()) {
            // An embedded node always has an address.
            reader.setting(Settings.PORT.name(), "auto");
        }
        reader.finish();
        if (!reader.problems().isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", reader.problems()));
        }
        return reader;
    }

    /**
     * Starts a node, and returns when it serves.
     *
     * @throws RingtailException when the node cannot start: the port is taken, say, or another node uses the directory
     */
    public Ringtail start() {
        return start(List.of());
    }

    /**
     * Starts several nodes that are one cluster, and returns when each of them serves every key. Their data are
     * temporary.
     *
     * @throws IllegalStateException when a port, a socket or a directory was given, which only one node can have
     * @throws RingtailException when one of them cannot start
     */
    public RingtailCluster startCluster(int count) {
        if (count < 1) {
            throw new IllegalArgumentException(count + " nodes");
        }
        if (dataDirectory != null || given.stream().anyMatch(each -> each.name().equalsIgnoreCase("port"))) {
            throw new IllegalStateException("the nodes of a cluster have ports and directories of their own");
        }
        if (count > 1 && given.stream().anyMatch(each -> each.name().equalsIgnoreCase(Settings.UNIXSOCKET.name()))) {
            throw new IllegalStateException("the nodes of a cluster cannot share a Unix socket");
        }
        List<Ringtail> nodes = new ArrayList<>();
        try {
            nodes.add(start());
            Given join = new Given("join", "127.0.0.1:" + nodes.getFirst().nodePort());
            while (nodes.size() < count) {
                nodes.add(start(List.of(join)));
            }
            nodes.forEach(node -> node.awaitMembers(count));
            return new RingtailCluster(nodes);
        } catch (RuntimeException e) {
            try {
                new RingtailCluster(nodes).close();
            } catch (RingtailException another) {
                e.addSuppressed(another);
            }
            throw e;
        }
    }

    /** @param more settings, over those that were given */
    private Ringtail start(List<Given> more) {
        List<Given> all = new ArrayList<>(DEFAULTS);
        all.addAll(given);
        all.addAll(more);
        Configuration configuration = new Configuration();
        read(all, configuration).remarks().forEach(remark -> LOG.warn("settings: {}", remark));
        DataFolder folder;
        try {
            folder = dataDirectory == null ? DataFolder.temporary() : new DataFolder(dataDirectory, false);
        } catch (IOException e) {
            throw new RingtailException("cannot make a temporary folder for the data: " + FileFailure.message(e), e);
        }
        configuration.start(Settings.DATA_DIR.name(), folder.path().toString());
        return new Ringtail(EmbeddedNode.start(configuration, folder), configuration, folder);
    }
}
