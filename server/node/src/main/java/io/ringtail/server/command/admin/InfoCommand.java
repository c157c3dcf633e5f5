package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.DataStatistics;
import io.ringtail.server.command.service.Indexing;
import io.ringtail.server.command.service.LastBackup;
import io.ringtail.server.command.service.Quotas;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Release;
import io.ringtail.server.config.Settings;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.metrics.CollectorPauses;
import io.ringtail.server.metrics.LatencyHistogram;
import io.ringtail.server.metrics.LongTurn;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.metrics.NodeUse;
import io.ringtail.server.security.Account;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code INFO}: one method a section, each line a number that was counted or measured. What Redis has and Ringtail has
 * not (replicas) is left out, or stands as the zero it is. Safe for concurrent use.
 */
final class InfoCommand {
    private static final Set<String> ONLY_ON_REQUEST = Set.of("Commandstats", "Latencystats");

    private final Services services;
    private final ClusterSections ofCluster;
    private final Map<String, BiConsumer<InfoLines, Call>> sections = new LinkedHashMap<>();
    private final AnsweredKeyCount answeredKeys = new AnsweredKeyCount();

    private InfoCommand(Services services) {
        this.services = services;
        ofCluster = new ClusterSections(services);
        sections.put("Server", this::server);
        sections.put("Clients", this::clients);
        sections.put("Memory", this::memory);
        sections.put("Persistence", this::persistence);
        sections.put("Stats", this::stats);
        sections.put("Replication", ofCluster::replication);
        sections.put("CPU", this::cpu);
        sections.put("Modules", (lines, _) -> ModuleList.descriptions().forEach(text -> lines.add("module", text)));
        sections.put("Search", this::search);
        sections.put("Quotas", this::quotas);
        sections.put("Commandstats", this::commandStats);
        sections.put("Errorstats", this::errorStats);
        sections.put("Latencystats", this::latencyStats);
        sections.put("Cluster", ofCluster::cluster);
        sections.put("Keyspace", this::keyspace);
    }

    static void register(CommandTable table, Services services) {
        InfoCommand info = new InfoCommand(services);
        table.add("info", -1, info::info)
                .flags(LOADING, STALE, WORKER)
                .docs("server", "1.0.0", "O(1)", "Describes the server in sections.", "[section [section ...]]");
    }

    private void info(Call call) {
        boolean wantsAll = names(call, "ALL") || names(call, "EVERYTHING");
        boolean wantsUsual = call.count() == 1 || names(call, "DEFAULT");
        StringBuilder text = new StringBuilder(4096);
        sections.forEach((name, writer) -> {
            boolean isNamed = names(call, name.toUpperCase(Locale.ROOT));
            if (wantsAll || isNamed || (wantsUsual && !ONLY_ON_REQUEST.contains(name))) {
                text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
                writer.accept(new InfoLines(text), call);
            }
        });
        call.reply().verbatim("txt", text.toString());
    }

    private static boolean names(Call call, String word) {
        return IntStream.range(1, call.count()).anyMatch(i -> call.is(i, word));
    }

    private void server(InfoLines lines, Call call) {
        Metrics metrics = services.metrics();
        long uptime = metrics.uptimeSeconds();
        Session session = call.job().session();
        String local = session == null ? ":0" : services.maps().tcpAddressFor(session);
        lines.add("redis_version", services.configuration().text(Settings.REDIS_VERSION))
                .add("ringtail_version", Release.VERSION)
                .add("redis_mode", services.maps().knowsClusters(call.job().session()) ? "cluster" : "standalone")
                .add("os", System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                        + System.getProperty("os.arch"))
                .add("arch_bits", 64)
                .add("jvm_version", Runtime.version())
                .add("process_id", ProcessHandle.current().pid())
                .add("run_id", services.runId())
                .add("ready", services.servesAll() ? 1 : 0)
                .add("tcp_port", local.substring(local.lastIndexOf(':') + 1))
                .add("server_time_usec", System.currentTimeMillis() * 1000)
                .add("uptime_in_seconds", uptime)
                .add("uptime_in_days", uptime / 86400)
                .add("io_threads_active", services.configuration().integer(Settings.IO_THREADS) > 1 ? 1 : 0)
                .add("io_threads", services.configuration().text(Settings.IO_THREADS))
                .add("executable", ProcessHandle.current().info().command().orElse("java"))
                .add("config_file", services.configuration().file() == null ? "" : services.configuration().file().path());
    }

    private void clients(InfoLines lines, Call call) {
        int maxInput = 0;
        long maxOutput = 0;
        int paused = 0;
        int inTransaction = 0;
        for (Session session : services.sessions().all()) {
            maxInput = Math.max(maxInput, session.connection().queryBytes());
            maxOutput = Math.max(maxOutput, session.connection().outputBytes());
            paused += session.isPostponed() || session.isBlocked() ? 1 : 0;
            inTransaction += session.transaction() != null ? 1 : 0;
        }
        WatchedKeys watched = WatchedKeys.of(services.sessions().all());
        lines.add("connected_clients", services.sessions().count())
                .add("cluster_connections", ofCluster.sumOfLinks(link -> link.connects.sum() - link.breaks.sum()))
                .add("maxclients", services.configuration().text(Settings.MAXCLIENTS))
                .add("client_recent_max_input_buffer", maxInput)
                .add("client_recent_max_output_buffer", maxOutput)
                .add("blocked_clients", paused)
                .add("total_blocking_keys", services.waiting().blockingKeys.count())
                .add("total_blocking_keys_on_nokey", services.waiting().blockingKeys.countOfGroups())
                .add("waiting_places", services.waiting().placeCount())
                .add("clients_in_transaction", inTransaction)
                .add("watching_clients", watched.clientCount())
                .add("total_watched_keys", watched.keyCount())
                .add("pubsub_clients", services.sessions().all().stream().filter(Session::isSubscribed).count())
                .add("tracking_clients", services.messaging().tracking().clientCount())
                .add("long_scripts", services.scripts().threads().count())
                .add("monitor_clients", services.sessions().monitors().size());
    }

    private void quotas(InfoLines lines, Call call) {
        List<Quotas.Use> keyspaces = services.quotas().uses();
        List<Account.Use> users = services.security().accounts().limited();
        lines.add("keyspaces_over_quota", keyspaces.stream().filter(Quotas.Use::isExceeded).count())
                .add("users_at_maxclients", users.stream().filter(Account.Use::isFull).count())
                .add("users_at_maxrate", users.stream().filter(Account.Use::isAtRate).count());
        for (int i = 0; i < keyspaces.size(); i++) {
            Quotas.Use use = keyspaces.get(i);
            lines.add("quota" + i, "prefix=" + Quotas.escaped(use.prefix().getBytes(StandardCharsets.UTF_8))
                    + ",used=" + use.bytes() + ",quota=" + use.quotaBytes());
        }
        for (int i = 0; i < users.size(); i++) {
            Account.Use use = users.get(i);
            lines.add("limited_user" + i, "name=" + Quotas.escaped(Topic.bytes(use.name()))
                    + ",clients=" + use.clients() + ",maxclients=" + use.limits().clientsMax()
                    + ",refused_logins=" + use.refusedLogins()
                    + ",maxrate=" + use.limits().commandsPerSecondMax() + ",waits=" + use.waits());
        }
    }

    private void memory(InfoLines lines, Call call) {
        DataStatistics data = services.data().statistics();
        ServerMemory now = ServerMemory.now(data);
        long datasetBytes = data.memtableBytes() + data.residentBytes() + data.cacheBytes();
        lines.add("used_memory", now.usedBytes())
                .add("used_memory_human", human(now.usedBytes()))
                .add("used_memory_rss", now.residentBytes())
                .add("used_memory_rss_human", human(now.residentBytes()))
                .add("used_memory_peak", ServerMemory.peakBytes())
                .add("used_memory_peak_human", human(ServerMemory.peakBytes()))
                .add("used_memory_peak_perc", share(now.usedBytes(), ServerMemory.peakBytes()))
                .add("used_memory_overhead", Math.max(0, now.usedBytes() - datasetBytes))
                .add("used_memory_startup", ServerMemory.startBytes())
                .add("used_memory_dataset", datasetBytes)
                .add("used_memory_dataset_perc", share(datasetBytes, now.usedBytes()))
                .add("used_memory_heap", now.heapUsedBytes())
                .add("heap_committed", now.heapCommittedBytes())
                .add("heap_max", now.heapMaxBytes())
                .add("direct_buffers", now.directBytes())
                .add("mapped_files", now.mappedBytes())
                .add("memtable_bytes", data.memtableBytes())
                .add("resident_collections", data.residentCount())
                .add("resident_collections_bytes", data.residentBytes())
                .add("block_cache_bytes", data.cacheBytes())
                .add("index_bytes", data.indexBytes())
                .add("used_memory_scripts", services.scripts().cache().bytes())
                .add("used_memory_scripts_human", human(services.scripts().cache().bytes()))
                .add("used_memory_scripts_eval", services.scripts().cache().bytes())
                .add("number_of_cached_scripts", services.scripts().cache().count())
                .add("number_of_functions", services.scripts().libraries().functionCount())
                .add("number_of_libraries", services.scripts().libraries().all().size())
                .add("memory_limit", services.configuration().text(Settings.MEMORY_LIMIT))
                .add("total_system_memory", systemMemory())
                .add("total_system_memory_human", human(systemMemory()))
                .add("maxmemory", services.maxmemoryBytes())
                .add("maxmemory_human", human(services.maxmemoryBytes()))
                .add("maxmemory_policy", services.eviction().policy().text())
                // Deleted data leave the disk by compaction. No object waits to be freed.
                .add("lazyfree_pending_objects", 0)
                .add("mem_fragmentation_ratio",
                        String.format(Locale.ROOT, "%.2f", now.residentBytes() / (double) Math.max(1, now.usedBytes())))
                .add("mem_fragmentation_bytes", now.residentBytes() - now.usedBytes())
                .add("mem_clients_normal", services.data().memory().occupiedBytes())
                .add("mem_allocator", "jvm");
        CollectorPauses.Totals pauses = services.metrics().collectorPauses.totals();
        lines.add("gc_pauses", pauses.count())
                .add("gc_pause_millis", pauses.millis())
                .add("gc_pause_max_millis", pauses.longestMillis());
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            String name = "gc_" + collector.getName().toLowerCase(Locale.ROOT).replace(' ', '_');
            lines.add(name + "_collections", collector.getCollectionCount()).add(name + "_millis", collector.getCollectionTime());
        }
    }

    private static String share(long part, long whole) {
        return String.format(Locale.ROOT, "%.2f%%", 100.0 * part / Math.max(1, whole));
    }

    private static long systemMemory() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : 0;
    }

    private static String human(long bytes) {
        if (bytes < 1024) {
            return bytes + "B";
        }
        int power = Math.min(4, (63 - Long.numberOfLeadingZeros(bytes)) / 10);
        return String.format(Locale.ROOT, "%.2f%s", bytes / Math.pow(1024, power), "BKMGT".charAt(power));
    }

    private void persistence(InfoLines lines, Call call) {
        DataStatistics data = services.data().statistics();
        String refusal = services.data().writeRefusal();
        NodeUse.Disk disk = NodeUse.Disk.of(Path.of(services.configuration().text(Settings.DATA_DIR)));
        LastBackup backup = services.data().lastBackup();
        ClusterView view = services.data().cluster();
        lines.add("loading", 0)
                .add("async_loading", 0)
                .add("rdb_changes_since_last_save", data.memtableEntries())
                .add("rdb_bgsave_in_progress", data.flushRunning() ? 1 : 0)
                .add("rdb_last_save_time", services.data().lastFlushMillis() / 1000)
                .add("rdb_last_bgsave_status", refusal == null ? "ok" : "err")
                .add("rdb_saves", data.flushes())
                .add("aof_enabled", 1)
                .add("aof_rewrite_in_progress", 0)
                .add("aof_rewrite_scheduled", 0)
                .add("aof_last_bgrewrite_status", refusal == null ? "ok" : "err")
                .add("aof_last_write_status", refusal == null ? "ok" : "err")
                .add("aof_current_size", data.logBytes())
                .add("aof_pending_bio_fsync", data.syncLagMillis() > 0 ? 1 : 0)
                .add("log_sync_lag_millis", data.syncLagMillis())
                .add("log_syncs", data.logSyncs())
                .add("log_last_sync_usec", data.lastSyncMicros())
                .add("table_files", data.tableCount())
                .add("table_bytes", data.tableBytes())
                .add("disk_used_bytes", data.logBytes() + data.tableBytes())
                .add("change_list_bytes", view == null ? 0 : view.node().catalog().changeListBytes())
                .add("disk_free_bytes", disk.freeBytes())
                .add("disk_total_bytes", disk.totalBytes())
                .add("log_written_bytes", data.logBytesWritten())
                .add("disk_written_bytes", data.bytesWritten())
                .add("last_backup_time", backup.millis() / 1000)
                .add("last_backup_age_seconds", backup.ageSeconds())
                .add("last_backup_overdue", backup.isOverdue(services.configuration()) ? 1 : 0)
                .add("compactions", data.compactions())
                .add("compaction_running", data.compactionRunning() ? 1 : 0);
    }

    private void stats(InfoLines lines, Call call) {
        Metrics metrics = services.metrics();
        DataStatistics data = services.data().statistics();
        Messaging messaging = services.messaging();
        Metrics.Rates rates = metrics.rates();
        lines.add("total_connections_received", metrics.connectionsReceived.sum())
                .add("total_commands_processed", metrics.totalCalls())
                .add("instantaneous_ops_per_sec", rates.commandsPerSecond())
                .add("commands_per_second", String.format(Locale.ROOT, "%.1f", rates.decayingCommandsPerSecond()))
                .add("total_net_input_bytes", metrics.receivedBytes())
                .add("total_net_output_bytes", metrics.sentBytes())
                .add("total_net_repl_input_bytes", ofCluster.sumOfLinks(link -> link.bytesIn.sum()))
                .add("total_net_repl_output_bytes", ofCluster.sumOfLinks(link -> link.bytesOut.sum()))
                .add("instantaneous_input_kbps", String.format(Locale.ROOT, "%.2f", rates.receivedKibPerSecond()))
                .add("instantaneous_output_kbps", String.format(Locale.ROOT, "%.2f", rates.sentKibPerSecond()))
                .add("rejected_connections", metrics.connectionsRejected.sum())
                .add("evicted_keys", metrics.evictedKeys.sum())
                .add("evicted_clients", metrics.evictedClients.sum())
                .add("evicted_scripts", services.scripts().cache().evictedCount())
                .add("total_forks", 0)
                .add("latest_fork_usec", 0)
                .add("keyspace_hits", data.readHits())
                .add("keyspace_misses", data.readMisses())
                .add("block_cache_hits", data.cacheHits())
                .add("block_cache_misses", data.cacheMisses())
                .add("cold_reads", metrics.coldReads.sum())
                .add("long_turns", Arrays.stream(LongTurn.Cause.values())
                        .map(cause -> cause.word() + "=" + metrics.longTurns.count(cause))
                        .collect(Collectors.joining(",")))
                .add("long_turn_max_millis", metrics.longTurns.longestMillis())
                .add("write_pause_millis", metrics.writePauseMillis.sum())
                .add("total_error_replies", metrics.errors.total())
                .add("acl_access_denied_auth", services.security().log().count("auth"))
                .add("acl_access_denied_cmd", services.security().log().count("command"))
                .add("acl_access_denied_key", services.security().log().count("key"))
                .add("acl_access_denied_channel", services.security().log().count("channel"))
                .add("acl_access_denied_db", services.security().log().count("database"))
                .add("protocol_errors", metrics.protocolErrors.sum())
                .add("client_query_buffer_limit_disconnections", metrics.queryLimitDisconnections.sum())
                .add("client_output_buffer_limit_disconnections", metrics.outputLimitDisconnections.sum())
                .add("pubsub_channels", messaging.subscribed(Topic.Kind.CHANNEL, false).count())
                .add("pubsub_patterns", messaging.subscribed(Topic.Kind.PATTERN, false).count())
                .add("pubsubshard_channels", messaging.subscribed(Topic.Kind.SHARD_CHANNEL, false).count())
                .add("pubsub_messages_from_nodes", messaging.receivedCount())
                .add("pubsub_messages_dropped", messaging.droppedCount())
                .add("tracking_total_keys", messaging.tracking().keyCount())
                .add("tracking_total_items", messaging.tracking().itemCount())
                .add("tracking_total_prefixes", messaging.tracking().prefixCount())
                .add("total_reads_processed", data.readHits() + data.readMisses())
                .add("slowlog_entries", services.slowLog().size());
    }

    private void cpu(InfoLines lines, Call call) {
        NodeUse.CpuTime time = NodeUse.CpuTime.now();
        lines.add("used_cpu_sys", String.format(Locale.ROOT, "%.6f", time.systemNanos() / 1e9))
                .add("used_cpu_user", String.format(Locale.ROOT, "%.6f", time.userNanos() / 1e9))
                .add("used_cpu_sys_children", "0.000000")
                .add("used_cpu_user_children", "0.000000")
                .add("cpu_percent", percent(services.metrics().rates().cpuPermille()))
                .add("event_loop_busy_percent", percent(services.metrics().rates().busyPermille()))
                .add("threads", ManagementFactory.getThreadMXBean().getThreadCount());
    }

    private static String percent(long permille) {
        return String.format(Locale.ROOT, "%.1f", permille / 10.0);
    }

    /** It has no names and no counts of documents, because its caller may lack the right to read an index. */
    private void search(InfoLines lines, Call call) {
        Indexing.Figures figures = services.indexing().figures();
        List<Indexing.Index> indexes = figures.indexes();
        lines.add("search_number_of_indexes", indexes.size());
        if (indexes.isEmpty()) {
            return;
        }
        lines.add("search_indexes_building", indexes.stream().filter(index -> index.indexedShare() < 1).count())
                .add("search_built_percent",
                        indexes.stream().mapToInt(Indexing.Index::builtPercent).min().orElseThrow())
                .add("search_disk_bytes", figures.diskBytes())
                .add("search_indexer_stopped", figures.failure() == null ? 0 : 1)
                .add("search_indexer_lag_millis", figures.lagMillis())
                .add("search_queries", figures.queries())
                .add("search_queries_failed", figures.failedQueries())
                .add("search_cursors", figures.cursors());
    }

    private void commandStats(InfoLines lines, Call call) {
        Metrics metrics = services.metrics();
        for (Command command : services.table().indexed()) {
            int index = command.index();
            long calls = metrics.calls(index);
            long rejected = metrics.rejected(index);
            if (calls + rejected > 0) {
                long micros = metrics.nanos(index) / 1000;
                lines.add(
                        "cmdstat_" + command.fullName(),
                        "calls=" + calls + ",usec=" + micros + ",usec_per_call="
                                + String.format(Locale.ROOT, "%.2f", metrics.nanos(index) / 1000.0 / Math.max(1, calls))
                                + ",rejected_calls=" + rejected + ",failed_calls=" + metrics.failed(index));
            }
        }
    }

    private void errorStats(InfoLines lines, Call call) {
        services.metrics().errors.occurred().forEach((code, sum) -> lines.add("errorstat_" + code, "count=" + sum));
    }

    private void latencyStats(InfoLines lines, Call call) {
        List<String> percents = services.configuration().words(Settings.LATENCY_TRACKING_INFO_PERCENTILES);
        if (!services.configuration().isYes(Settings.LATENCY_TRACKING) || percents.getFirst().isEmpty()) {
            return;
        }
        for (Command command : services.table().indexed()) {
            LatencyHistogram histogram = services.metrics().histogram(command.index());
            if (histogram.count() > 0) {
                lines.add(
                        "latency_percentiles_usec_" + command.fullName(),
                        percents.stream()
                                .map(percent -> String.format(Locale.ROOT, "p%s=%.3f", percent,
                                        histogram.percentileNanos(Double.parseDouble(percent)) / 1000.0))
                                .collect(Collectors.joining(",")));
            }
        }
    }

    private void keyspace(InfoLines lines, Call call) {
        TokenRanges answered = call.execution().client().answeredTokens();
        if (answered != null) {
            answeredKeyspace(lines, call, answered);
            return;
        }
        for (int database = 0; database < call.databaseCount(); database++) {
            long keys = services.data().keys(database);
            if (keys > 0) {
                long expires = Math.min(keys, services.data().keysWithExpiry(database));
                lines.add("db" + database, "keys=" + keys + ",expires=" + expires);
            }
        }
    }

    /**
     * For a client that knows clusters, which have one database: of others only the one that it has selected all the
     * same.
     */
    private void answeredKeyspace(InfoLines lines, Call call, TokenRanges answered) {
        for (int database : call.database() == 0 ? new int[] {0} : new int[] {0, call.database()}) {
            AnsweredKeyCount.Count count = answeredKeys.of(call, database, answered);
            if (count != null && count.keys() > 0) {
                lines.add("db" + database, "keys=" + count.keys() + ",expires=" + count.expiring());
            }
        }
    }
}
