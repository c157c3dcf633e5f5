package io.ringtail.server.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the directives of {@code redis.conf} mean here, as far as Ringtail has no setting of the same name: those of
 * Redis 6 to 8 and of Valkey 7 to 9. Immutable.
 *
 * <p>Three kinds: some have a setting of another name; some are about what Ringtail does in its own way, and may be
 * passed over; and some are promises (of secrecy, or of where data go) that would be broken in silence if they were
 * passed over. The last must stop a start, unless their value says that the promise is not wanted.
 */
final class RedisDirectives {
    /** A directive that must not be passed over. {@code harmless} are the values that ask for nothing. */
    private record Promise(String reason, List<String> harmless) {}

    private static final Map<String, String> RENAMED = Map.of(
            "dir", "data-dir",
            "cluster-announce-ip", "announce-address",
            "cluster-port", "node-port");

    /** The values by which Redis leaves a renamed setting to the server. Here they mean something else, or nothing. */
    private static final Map<String, String> UNSET = Map.of("cluster-announce-ip", "", "cluster-port", "0");

    private static final String NO_MASTER = "no node has a master here; 'join HOST:NODE-PORT' makes it a member of a cluster";
    private static final String NO_MASTER_PASSWORD = "no node has a master here; nodes prove with 'cluster-secret' that they belong together";

    private static final Map<String, Promise> PROMISES = Map.ofEntries(
            Map.entry("rename-command", new Promise("commands cannot be renamed here; deny them by ACL", List.of())),
            Map.entry("replicaof", new Promise(NO_MASTER, List.of("", "no one"))),
            Map.entry("slaveof", new Promise(NO_MASTER, List.of("", "no one"))),
            Map.entry("masterauth", new Promise(NO_MASTER_PASSWORD, List.of(""))),
            Map.entry("primaryauth", new Promise(NO_MASTER_PASSWORD, List.of(""))),
            Map.entry("masteruser", new Promise(NO_MASTER_PASSWORD, List.of(""))),
            Map.entry("primaryuser", new Promise(NO_MASTER_PASSWORD, List.of(""))),
            Map.entry("sentinel", new Promise(
                    "this is a configuration of Redis Sentinel; with sentinel-port every node is a Sentinel",
                    List.of())));

    private static final Set<String> WITHOUT_EFFECT = Set.of(
            """
            active-expire-effort activedefrag activerehashing always-show-logo
            active-defrag-cycle-max active-defrag-cycle-min active-defrag-cycle-us active-defrag-ignore-bytes
            active-defrag-max-scan-fields active-defrag-threshold-lower active-defrag-threshold-upper
            aof-disable-auto-gc aof-load-truncated aof-load-corrupt-tail-max-size aof-rewrite-cpulist aof_rewrite_cpulist
            aof-rewrite-incremental-fsync aof-timestamp-enabled aof-use-rdb-preamble appenddirname appendfilename
            array-slice-size array-sparse-kmax array-sparse-kmin
            auto-aof-rewrite-min-size auto-aof-rewrite-percentage availability-zone bgsave-cpulist bgsave_cpulist
            bind-source-addr bio-cpulist bio_cpulist
            cluster-allow-pubsubshard-when-down cluster-allow-reads-when-down cluster-allow-replica-migration
            cluster-announce-bus-port cluster-announce-client-ipv4 cluster-announce-client-ipv6
            cluster-announce-client-port cluster-announce-client-tls-port cluster-announce-hostname
            cluster-announce-human-nodename cluster-announce-port cluster-announce-tls-port cluster-blacklist-ttl
            cluster-compatibility-sample-ratio cluster-config-file cluster-databases cluster-link-sendbuf-limit
            cluster-config-save-behavior cluster-message-gossip-perc cluster-slot-migration-sync-buffer-drain-timeout
            cluster-manual-failover-timeout cluster-migration-barrier cluster-node-timeout cluster-ping-interval
            cluster-preferred-endpoint-type cluster-replica-no-failover cluster-replica-validity-factor
            cluster-require-full-coverage cluster-slave-no-failover cluster-slave-validity-factor
            cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-log-max-len
            cluster-slot-migration-max-archived-tasks cluster-slot-migration-write-pause-timeout
            crash-log-enabled crash-memcheck-enabled
            debug-context enable-debug-assert hash-seed io-threads-always-active key-load-delay
            loading-process-events-interval-bytes min-io-threads-avoid-copy-reply min-string-size-avoid-copy-reply
            min-string-size-avoid-copy-reply-threaded rdb-key-save-delay use-exit-on-panic watchdog-period
            dbfilename disable-thp dual-channel-replication-enabled dynamic-hz
            enable-debug-command enable-module-command enable-protected-configs extended-redis-compatibility
            gopher-enabled hash-max-listpack-entries hash-max-listpack-value hash-max-ziplist-entries hash-max-ziplist-value
            hide-user-data-from-log hz ignore-warnings import-mode io-threads-do-reads jemalloc-bg-thread
            key-memory-histograms
            lazyexpire-nested-arbitrary-keys lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del
            lazyfree-lazy-user-del lazyfree-lazy-user-flush lfu-decay-time lfu-log-factor
            list-compress-depth list-max-listpack-size list-max-ziplist-entries list-max-ziplist-size list-max-ziplist-value
            loadmodule locale-collate log-format log-timestamp-format lookahead
            lua-enable-deprecated-api lua-enable-insecure-api lua-replicate-commands
            max-new-connections-per-cycle max-new-tls-connections-per-cycle
            maxmemory-clients maxmemory-eviction-tenacity maxmemory-samples
            min-replicas-max-lag min-replicas-to-write min-slaves-max-lag min-slaves-to-write mptcp
            no-appendfsync-on-rewrite oom-score-adj oom-score-adj-values
            prefetch-batch-max-size proc-title-template propagation-error-behavior
            rdb-del-sync-files rdb-save-incremental-fsync rdb-version-check rdbchecksum rdbcompression
            rdma-bind rdma-completion-vector rdma-port rdma-rx-size
            repl-backlog-size repl-backlog-ttl repl-disable-tcp-nodelay repl-diskless-load repl-diskless-sync
            repl-diskless-sync-delay repl-diskless-sync-max-replicas repl-diskless-sync-period repl-mptcp
            repl-ping-replica-period repl-ping-slave-period repl-rdb-channel repl-timeout
            replica-announce-ip replica-announce-port replica-announced replica-full-sync-buffer-limit
            replica-ignore-disk-write-errors replica-ignore-maxmemory replica-lazy-flush replica-priority
            replica-serve-stale-data sanitize-dump-payload server-cpulist server_cpulist
            set-max-intset-entries set-max-listpack-entries set-max-listpack-value set-proc-title
            shutdown-on-sigint shutdown-on-sigterm
            slave-announce-ip slave-announce-port slave-ignore-maxmemory slave-lazy-flush slave-priority slave-read-only
            slave-serve-stale-data slot-migration-max-failover-repl-bytes slowlog-entry-max-argc socket-mark-id
            slowlog-entry-max-string-len
            stop-writes-on-bgsave-error stream-node-max-bytes
            syslog-enabled syslog-facility syslog-ident tcp-keepalive-probes
            tls-auth-clients-user tls-dh-params-file tls-session-cache-size tls-session-cache-timeout
            tls-auto-reload-interval tls-session-caching
            vset-force-single-threaded-execution
            zset-max-listpack-entries zset-max-listpack-value zset-max-ziplist-entries zset-max-ziplist-value
            """
                    .strip()
                    .split("\\s+", -1));

    /** Settings of the modules that come with Redis 8. */
    private static final List<String> MODULE_PREFIXES = List.of("bf-", "cf-", "search-", "ts-");

    private RedisDirectives() {}

    /** The name of the setting that a name of either kind means, in lower case. */
    static String settingName(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return RENAMED.getOrDefault(lower, lower);
    }

    /** The names that set something here or stop a start, besides those of {@link Settings}. */
    static Stream<String> effectiveNames() {
        return Stream.of(RENAMED, Settings.ALIASES, PROMISES).flatMap(names -> names.keySet().stream());
    }

    /** Whether a directive, named in lower case, only spells out that it is not used. */
    static boolean isUnset(String name, String value) {
        return value.equals(UNSET.get(name));
    }

    /** Why a directive must not be passed over; null when it may be, or is none of these. */
    static @Nullable String refusal(String name, String value) {
        Promise promise = PROMISES.get(name.toLowerCase(Locale.ROOT));
        return promise == null || promise.harmless().contains(value.toLowerCase(Locale.ROOT)) ? null : promise.reason();
    }

    /** Whether a directive is known and asks for nothing that Ringtail has to do, {@link #refusal} aside. */
    static boolean isWithoutEffect(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return WITHOUT_EFFECT.contains(lower) || PROMISES.containsKey(lower) || isOfModule(lower);
    }

    /** {@code ts-port} is no setting of time series, but a misspelt {@code tls-port}. */
    private static boolean isOfModule(String name) {
        return MODULE_PREFIXES.stream().anyMatch(name::startsWith)
                && Misspelling.of(name, Settings.all().stream().map(Setting::name), 1) == null;
    }
}
