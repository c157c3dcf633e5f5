package io.ringtail.server.data;

import io.ringtail.cluster.membership.MembershipSettings;
import io.ringtail.cluster.membership.Seed;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.KeyspaceSyntax;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.transfer.StreamRates;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from the configuration what a node is told about its cluster. Pure but for asking the machine its address. */
final class ClusterSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSettings.class);

    private ClusterSettings() {}

    /**
     * @param clientPort the one that clients are really served at
     * @param nodePort the one that nodes are
     * @param isEmpty whether the store has never held data. Only then do the settings make a cache of it
     * @throws IOException naming the setting that is wrong
     */
    static MembershipSettings of(
            Configuration configuration, long nodeId, int clientPort, int nodePort, boolean isEmpty)
            throws IOException {
        Member self = new Member(
                nodeId,
                AnnouncedAddress.of(configuration),
                nodePort,
                clientPort,
                configuration.integer(Settings.WEIGHT),
                configuration.text(Settings.RACK),
                datacenter(configuration));
        List<Seed> seeds = seeds(configuration.text(Settings.JOIN));
        if (isOfThisMachine(self.host()) && !seeds.stream().allMatch(seed -> isOfThisMachine(seed.host()))) {
            LOG.warn("this node announces {}, by which members on other machines reach themselves: set bind or announce-address", self.host());
        }
        Path directory = Path.of(configuration.text(Settings.DATA_DIR));
        if (!configuration.hasNodePort() && !TopologyFile.othersBefore(new LocalFileSystem(), directory).isEmpty()) {
            throw new IOException("'port 0' with 'unixsocket' opens no TCP port, and this node is a member of a"
                    + " cluster: give 'node-port'");
        }
        int partitions = configuration.integer(Settings.PARTITIONS);
        if (Integer.bitCount(partitions) != 1) {
            throw new IOException("partitions " + partitions + " is no power of two");
        }
        int expected = configuration.integer(Settings.BOOTSTRAP_EXPECT);
        if (expected > 1 && seeds.isEmpty()) {
            throw new IOException("bootstrap-expect " + expected + " needs join, to find the other nodes");
        }
        return new MembershipSettings(
                configuration.text(Settings.CLUSTER_NAME),
                self,
                partitions,
                keyspaces(configuration, isEmpty ? ConfiguredEviction.of(configuration) : Eviction.NONE),
                seeds,
                expected,
                Set.of());
    }

    static StreamRates streamRates(Configuration configuration) {
        long inAll = configuration.number(Settings.STREAM_RATE);
        long far = configuration.number(Settings.DATACENTER_STREAM_RATE);
        return new StreamRates(inAll, far == 0 ? inAll : far);
    }

    private static boolean isOfThisMachine(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    private static List<Keyspace> keyspaces(Configuration configuration, Eviction eviction) throws IOException {
        try {
            Keyspace others = new Keyspace(
                    "",
                    replication(configuration),
                    ConsistencyLevel.of(configuration.text(Settings.READ_CONSISTENCY)),
                    ConsistencyLevel.of(configuration.text(Settings.WRITE_CONSISTENCY)),
                    configuration.text(Settings.QUORUM).equals("sloppy")).withEviction(eviction);
            List<Keyspace> keyspaces = new ArrayList<>();
            keyspaces.add(others);
            for (String part : configuration.text(Settings.KEYSPACE).split(";", -1)) {
                if (!part.isBlank() && KeyspaceSyntax.prefix(part).isEmpty()) {
                    keyspaces.set(0, KeyspaceSyntax.parse(part, others));
                } else if (!part.isBlank()) {
                    keyspaces.add(KeyspaceSyntax.parse(part, others));
                }
            }
            return keyspaces;
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Replication replication(Configuration configuration) {
        try {
            return Replication.parse(configuration.text(Settings.REPLICATION_FACTOR));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("replication-factor " + e.getMessage(), e);
        }
    }

    private static String datacenter(Configuration configuration) throws IOException {
        String name = configuration.text(Settings.DATACENTER);
        if (!Replication.isDatacenterName(name)) {
            throw new IOException("datacenter '" + name + "': a name has no blanks, quotes, colons, commas or semicolons");
        }
        return name;
    }

    static List<Seed> seeds(String text) throws IOException {
        List<Seed> seeds = new ArrayList<>();
        for (String part : text.split("[,\\s]+", -1)) {
            if (part.isEmpty()) {
                continue;
            }
            String host = NodeIds.host(part);
            String port = part.substring(part.lastIndexOf(':') + 1);
            if (host.isEmpty() || !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65535) {
                throw new IOException("join: '" + part + "' is no HOST:PORT");
            }
            seeds.add(new Seed(host, Integer.parseInt(port)));
        }
        return seeds;
    }
}
