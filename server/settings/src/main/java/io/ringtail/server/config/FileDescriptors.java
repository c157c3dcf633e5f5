package io.ringtail.server.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many clients there may be, by the files that the system lets a process open: each connection is one, and a store
 * that cannot open a file refuses all writes.
 *
 * <p>Pure but for {@link #reserve}. On Linux the JVM has raised the soft limit to the hard one as it started.
 */
public final class FileDescriptors {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);

    /** The program's jars, what an event loop waits with, and the log of the store and of hints. */
    private static final int OF_THE_PROCESS = 64;
    /** What flushes, compactions and hand-overs have open at one time, and connections that are just being refused. */
    private static final int OF_THE_STORE = 64;
    private static final int OF_AN_EVENT_LOOP = 4;
    /**
     * As many other nodes can have links to every event loop, both ways; where there are few descriptors links get a
     * quarter of them.
     */
    private static final int NODES = 64;

    private FileDescriptors() {}

    /** How many of {@code max} descriptors clients must leave alone. */
    static long reserved(long max, int eventLoops) {
        long links = Math.min(max / 4, 2L * NODES * (eventLoops + 1));
        return OF_THE_PROCESS + OF_THE_STORE + (long) OF_AN_EVENT_LOOP * eventLoops + links;
    }

    /**
     * Lowers {@code maxclients} to what the system allows, and has {@code CONFIG SET} keep to it.
     *
     * @throws ConfigurationException when not even one client could be served
     */
    public static void reserve(Configuration configuration) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            reserve(configuration, system.getMaxFileDescriptorCount());
        }
    }

    static void reserve(Configuration configuration, long max) {
        if (max <= 0) {
            // The system does not say.
            return;
        }
        long reserved = reserved(max, configuration.integer(Settings.IO_THREADS));
        long clients = max - reserved;
        if (clients < 1) {
            throw new ConfigurationException("this process may open " + max + " files (ulimit -n), and needs " + (reserved + 1) + " to serve a single client; raise the limit");
        }
        long wanted = configuration.number(Settings.MAXCLIENTS);
        configuration.ceiling(
                Settings.MAXCLIENTS, clients, "The operating system is not able to handle the specified number of clients, try with " + clients);
        if (wanted > clients) {
            LOG.warn("maxclients is {} instead of {}: this process may open {} files (ulimit -n), of which {} are for the store and for other nodes", clients, wanted, max, reserved);
        }
    }
}
