package io.ringtail.server.data;

import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.engine.StoreOptions;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The host that clients and other nodes are told to reach this one at: as configured, else the address it listens on,
 * else one of the machine's. Stateless.
 */
public final class AnnouncedAddress {
    private AnnouncedAddress() {}

    /** @throws IOException when the name to listen on is unknown, a seed is none, or the topology file is damaged */
    public static String of(Configuration configuration) throws IOException {
        String address = configuration.text(Settings.ANNOUNCE_ADDRESS);
        if (!address.equals("auto")) {
            return address;
        }
        String first = configuration.words(Settings.BIND).getFirst();
        String bound = first.startsWith("-") ? first.substring(1) : first;
        if (!bound.equals("*") && !InetAddress.getByName(bound).isAnyLocalAddress()) {
            return bound;
        }
        List<InetSocketAddress> members = new ArrayList<>();
        ClusterSettings.seeds(configuration.text(Settings.JOIN)).forEach(seed -> members.add(new InetSocketAddress(seed.host(), seed.port())));
        // One that is started again without --join knows them from before.
        Path directory = Path.of(configuration.text(Settings.DATA_DIR));
        TopologyFile.othersBefore(StoreOptions.of(directory).fileSystem(), directory)
                .forEach(member -> members.add(new InetSocketAddress(member.host(), member.nodePort())));
        return MachineAddress.towards(members);
    }
}
