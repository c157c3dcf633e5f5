package io.ringtail.server.data;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What {@code maxmemory} and {@code maxmemory-policy} ask for at a start. Only a new cluster takes it: a file that is
 * copied beside existing data must not make the node delete them. Stateless.
 */
final class ConfiguredEviction {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredEviction.class);

    private ConfiguredEviction() {}

    static Eviction of(Configuration configuration) {
        return Eviction.of(configuration.number(Settings.MAXMEMORY), configuration.text(Settings.MAXMEMORY_POLICY));
    }

    /** Logs that keys are evicted, or that the cluster evicts otherwise than the settings say. */
    static void tell(Eviction configured, Eviction inForce) {
        if (!configured.equals(inForce) && !configured.equals(Eviction.NONE)) {
            LOG.warn(
                    "the settings say {}, but this store or cluster exists already, and {};"
                            + " to change that: CONFIG SET {}",
                    words(configured),
                    inForce.isOn() ? "keeps " + words(inForce) : "evicts nothing",
                    words(configured));
        } else if (inForce.isOn()) {
            LOG.info("this store is a cache, and evicts keys: {}", words(inForce));
        }
    }

    private static String words(Eviction eviction) {
        return "maxmemory " + eviction.bytesMax() + " maxmemory-policy "
                + eviction.policy().text();
    }
}
