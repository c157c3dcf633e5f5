package io.ringtail.server.command.admin;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.server.command.cluster.ClusterChanges;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code maxmemory} and {@code maxmemory-policy} for {@code CONFIG}. They are the eviction of the keyspace of all other
 * keys, which the topology keeps for the whole cluster. The topology has no size without a policy that evicts, but
 * programs set the two one after the other. So such a size waits in this node's configuration. Stateless.
 */
record EvictionSettings(Services services) {
    private static final String SIZE = Settings.MAXMEMORY.name();
    private static final String POLICY = Settings.MAXMEMORY_POLICY.name();

    /**
     * The changes of a {@code CONFIG SET}, with both settings if it names one of them.
     *
     * @param changes by names in lower case
     */
    Map<String, String> completed(Map<String, String> changes) {
        if (!changes.containsKey(SIZE) && !changes.containsKey(POLICY)) {
            return changes;
        }
        Map<String, String> all = new HashMap<>(current());
        all.putAll(changes);
        return all;
    }

    private Map<String, String> current() {
        Eviction now = services.eviction();
        long bytes = now.policy() == Eviction.Policy.NOEVICTION
                ? services.configuration().number(Settings.MAXMEMORY)
                : now.bytesMax();
        return Map.of(SIZE, Long.toString(bytes), POLICY, now.policy().text());
    }

    /** The eviction that {@linkplain #completed completed} changes ask for. */
    Eviction wanted(Map<String, String> changes) {
        if (!changes.containsKey(SIZE)) {
            return services.eviction();
        }
        Configuration tried = new Configuration().with(Map.of(SIZE, changes.get(SIZE), POLICY, changes.get(POLICY)));
        return Eviction.of(tried.number(Settings.MAXMEMORY), tried.text(Settings.MAXMEMORY_POLICY));
    }

    /** Changes the topology. Blocks until a majority of the members has agreed. */
    void apply(Eviction wanted) {
        ClusterChanges.changeKeyspaces(NodeIds.cluster(services), false, now -> {
            List<Keyspace> next = new ArrayList<>(now);
            next.set(0, next.getFirst().withEviction(wanted));
            return next;
        });
    }

    /** Brings what other nodes and {@code RT.KEYSPACE} have set into the configuration, before that is written. */
    void takeOver() {
        current().forEach(services.configuration()::start);
    }
}
