package io.ringtail.server.command.service;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.metrics.LatencyEvents;
import io.ringtail.server.metrics.LatencyHistogram;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.metrics.SlowLog;
import io.ringtail.server.script.Scripts;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Pause;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.waiting.WaitQueues;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * What commands about the server itself work on. Made once by the server's assembly; immutable, and each part is safe
 * for concurrent use.
 *
 * @param runId 40 hexadecimal digits that tell this run of the server, and its node in the cluster, from others
 * @param maps what clients that know clusters are told of this one
 * @param ready whether the start is over: enough of the other members have been there
 * @param shutdown asked to stop the server; the argument says whether to flush memtables to tables first
 */
public record Services(
        Configuration configuration,
        Sessions sessions,
        Messaging messaging,
        Scripts scripts,
        Security security,
        WaitQueues waiting,
        Pause pause,
        Indexing indexing,
        Quotas quotas,
        ChangeReaders readers,
        Metrics metrics,
        SlowLog slowLog,
        LatencyEvents latencyEvents,
        DataSource data,
        CommandTable table,
        String runId,
        ClusterMaps maps,
        AtomicBoolean ready,
        Consumer<Boolean> shutdown) {
    /** Begins to count anew, as {@code CONFIG RESETSTAT} does. */
    public void resetStatistics() {
        metrics.reset();
        security.log().resetCounts();
        data.resetReads();
    }

    /** Whether the start is over, and every key can be read and written now. */
    public boolean servesAll() {
        ClusterView cluster = data.cluster();
        return ready.get() && (cluster == null ? data.writeRefusal() == null : cluster.availability().isWhole());
    }

    /** Of the keys that have no keyspace of their own: what Redis' {@code maxmemory} settings tell. */
    public Eviction eviction() {
        ClusterView cluster = data.cluster();
        return cluster == null ? Eviction.NONE : cluster.node().ring().topology().keyspaces().getFirst().eviction();
    }

    /** What {@code maxmemory} is said to be: the limit in force, or else a size that a command has set ahead. */
    public long maxmemoryBytes() {
        Eviction now = eviction();
        return now.equals(Eviction.NONE) && configuration.wasChanged(Settings.MAXMEMORY)
                ? configuration.number(Settings.MAXMEMORY)
                : now.bytesMax();
    }

    /** How long the commands that read or write data have run. */
    public LatencyHistogram dataDurations() {
        LatencyHistogram all = new LatencyHistogram();
        dataCommands().forEach(index -> metrics.addDurations(index, all));
        return all;
    }

    /** The indexes of those commands. */
    public IntStream dataCommands() {
        return table.indexed().stream()
                .filter(of -> of.has(CommandFlag.READONLY) || of.has(CommandFlag.WRITE) || of.has(CommandFlag.SCRIPT))
                .mapToInt(Command::index);
    }
}
