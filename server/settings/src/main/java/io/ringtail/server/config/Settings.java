package io.ringtail.server.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table of all settings. Everything that knows a setting by name reads it: the file, the command line,
 * {@code CONFIG}, the help. Immutable once the class is initialised.
 */
public final class Settings {
    private static final Map<String, Setting> BY_NAME = new LinkedHashMap<>();
    private static final long GIB = 1L << 30;

    public static final Setting PORT = fixedAtStart(
            "port", SettingType.numberOrAuto(0, 65535, "PORT"), "6379",
            "TCP port to listen on; auto is any free one, and so is 0 without tls-port and unixsocket");
    public static final Setting UNIXSOCKET = fixedAtStart(
            "unixsocket", SettingType.socketPath(), "", "Unix socket to listen on; with it, port 0 is none");
    public static final Setting UNIXSOCKETPERM = fixedAtStart(
            "unixsocketperm", SettingType.permissions(), "0", "its permissions, such as 770; 0 follows the umask");
    public static final Setting UNIXSOCKETGROUP =
            fixedAtStart("unixsocketgroup", SettingType.text("GROUP"), "", "the group that its file belongs to");
    public static final Setting BIND = fixedAtStart(
            "bind", SettingType.words("ADDRESS ...", 16), "127.0.0.1", "addresses to listen on; * is every one");
    public static final Setting DATA_DIR =
            fixedAtStart("data-dir", SettingType.text("DIRECTORY"), "./data", "where the data are kept");
    public static final Setting APPENDFSYNC = changeable(
            "appendfsync",
            SettingType.oneOf("always", "everysec", "no"),
            "everysec",
            "when a write is synced to disk: before its reply, once a second, or when the system pleases");
    public static final Setting MEMORY_LIMIT = fixedAtStart(
            "memory-limit",
            SettingType.bytes(64L << 20, Long.MAX_VALUE),
            Long.toString(defaultMemoryLimit()),
            "memory for memtables and caches; default a quarter of what the machine or the container has");
    public static final Setting DATABASES = fixedAtStart(
            "databases", SettingType.number(1, 255, "COUNT"), "16", "how many databases SELECT knows");
    public static final Setting REDIS_VERSION = fixedAtStart(
            "redis-version", SettingType.version(), "7.4.0", "the version of Redis that clients are told");
    public static final Setting MAXCLIENTS = changeable(
            "maxclients", SettingType.number(1, 1_000_000, "COUNT"), "10000", "connections served at one time");
    public static final Setting TIMEOUT = changeable(
            "timeout",
            SettingType.number(0, Integer.MAX_VALUE, "SECONDS"),
            "0",
            "close a client idle for so long; 0 is never");
    public static final Setting TCP_KEEPALIVE = changeable(
            "tcp-keepalive",
            SettingType.number(0, Integer.MAX_VALUE, "SECONDS"),
            "300",
            "probe an idle peer after so long; 0 is never");
    public static final Setting TCP_BACKLOG = fixedAtStart(
            "tcp-backlog", SettingType.number(1, 65535, "COUNT"), "511", "connections that wait to be accepted");
    public static final Setting REQUIREPASS =
            changeable("requirepass", SettingType.text("PASSWORD"), "", "what AUTH must say; empty asks for none");
    public static final Setting PROTECTED_MODE = changeable(
            "protected-mode",
            SettingType.yesNo(),
            "yes",
            "without a password, serve nobody but this machine");
    public static final Setting PROTO_MAX_BULK_LEN = changeable(
            "proto-max-bulk-len",
            SettingType.bytes(1 << 20, 1 << 30),
            Long.toString(512L << 20),
            "bytes of one argument");
    public static final Setting HLL_SPARSE_MAX_BYTES = changeable(
            "hll-sparse-max-bytes",
            SettingType.bytes(0, Long.MAX_VALUE),
            "3000",
            "bytes of a HyperLogLog before it takes its dense form");
    public static final Setting STREAM_NODE_MAX_ENTRIES = changeable(
            "stream-node-max-entries",
            SettingType.number(0, Long.MAX_VALUE, "COUNT"),
            "100",
            "entries of a stream that a trim with ~ removes together");
    public static final Setting STREAM_IDMP_DURATION = changeable(
            "stream-idmp-duration",
            SettingType.number(1, 86_400, "SECONDS"),
            "100",
            "seconds for which a stream remembers a message of XADD with IDMP");
    public static final Setting STREAM_IDMP_MAXSIZE = changeable(
            "stream-idmp-maxsize",
            SettingType.number(1, 10_000, "COUNT"),
            "100",
            "messages of each producer that a stream remembers");
    public static final Setting DUMP_BACK_LENGTH = changeable(
            "dump-back-length",
            SettingType.oneOf("wide", "narrow"),
            "wide",
            "narrow if DUMP is for Redis 8.8, Valkey 9.1 or later, which read some streams in another form");
    public static final Setting CLIENT_QUERY_BUFFER_LIMIT = changeable(
            "client-query-buffer-limit",
            SettingType.bytes(1 << 20, Long.MAX_VALUE),
            Long.toString(GIB),
            "bytes kept of one client's unfinished requests");
    public static final Setting CLIENT_OUTPUT_BUFFER_LIMIT = changeable(
            "client-output-buffer-limit",
            SettingType.outputLimits(),
            "normal " + (256L << 20) + " 0 0 slave " + (256L << 20) + " " + (64L << 20) + " 60 pubsub " + (32L << 20)
                    + " " + (8L << 20) + " 60",
            "bytes of replies a client may leave unread, by class, before it is closed");
    public static final Setting NOTIFY_KEYSPACE_EVENTS = changeable(
            "notify-keyspace-events", new SettingType("LETTERS", EventFlags::canonical), "",
            "which events of keys are published, in Redis' letters");
    public static final Setting TRACKING_TABLE_MAX_KEYS = changeable(
            "tracking-table-max-keys",
            SettingType.number(0, Integer.MAX_VALUE, "COUNT"),
            "1000000",
            "keys remembered for CLIENT TRACKING; 0 is as many as memory allows");
    public static final Setting SCRIPT_TIME_LIMIT = changeable(
            "script-time-limit",
            SettingType.number(1, 300_000, "MILLISECONDS"),
            "60000",
            "a script that runs for longer ends without any effect");
    public static final Setting SCRIPT_MEMORY_LIMIT = fixedAtStart(
            "script-memory-limit",
            SettingType.bytes(1 << 20, 1L << 30),
            Long.toString(64L << 20),
            "bytes of the values of one script");
    public static final Setting BUSY_REPLY_THRESHOLD = changeable(
            "busy-reply-threshold",
            SettingType.number(0, Integer.MAX_VALUE, "MILLISECONDS"),
            "0",
            "other commands are answered BUSY while a script runs for longer; 0 is never");
    public static final Setting IO_THREADS = fixedAtStart(
            "io-threads",
            SettingType.number(1, 128, "COUNT"),
            // The other half is for the kernel's networking, flushes, compactions and the compilers.
            Integer.toString(Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 16)),
            "event loops that serve connections; by default half of the cores, and at most 16");
    public static final Setting WORKER_THREADS = fixedAtStart(
            "worker-threads",
            SettingType.number(1, 256, "COUNT"),
            "4",
            "threads for commands that wait for the disk or take long");
    public static final Setting COMPRESSION = fixedAtStart(
            "compression", SettingType.oneOf("none", "lz4", "zstd"), "lz4", "how blocks on disk are compressed");
    public static final Setting LOGLEVEL = changeable(
            "loglevel",
            SettingType.oneOf("debug", "verbose", "notice", "warning", "nothing"),
            "notice",
            "how much is logged");
    public static final Setting LOGFILE =
            fixedAtStart("logfile", SettingType.text("FILE"), "", "where the log goes; empty is standard output");
    public static final Setting PIDFILE = fixedAtStart(
            "pidfile", SettingType.text("FILE"), "", "where the number of the process is written while it runs; empty is nowhere");
    public static final Setting DAEMONIZE = fixedAtStart(
            "daemonize", SettingType.yesNo(), "no", "whether the server goes on in the background once it serves");
    public static final Setting SUPERVISED = fixedAtStart(
            "supervised",
            SettingType.oneOf("no", "systemd", "upstart", "auto"),
            "no",
            "whom to tell that the server serves: systemd is told at NOTIFY_SOCKET, auto does so where there is one");
    public static final Setting CONSOLE_PORT = fixedAtStart(
            "console-port", SettingType.numberOrAuto(0, 65535, "PORT"), "0",
            "HTTP port of the console for browsers; 0 is none, auto any free one");
    public static final Setting METRICS_PORT = fixedAtStart(
            "metrics-port", SettingType.numberOrAuto(0, 65535, "PORT"), "0",
            "HTTP port of the metrics for Prometheus; 0 is none, auto any free one");
    public static final Setting SENTINEL_PORT = fixedAtStart(
            "sentinel-port", SettingType.numberOrAuto(0, 65535, "PORT"), "0",
            "TCP port for clients of Redis Sentinel, usually 26379; 0 is none, auto any free one");
    public static final Setting SENTINEL_MASTER_NAME = fixedAtStart(
            "sentinel-master-name", SettingType.words("NAME ...", 64), "mymaster",
            "the names that these clients ask for");
    public static final Setting SENTINEL_DOWN_AFTER = changeable(
            "sentinel-down-after", SettingType.number(50, 3_600_000, "MILLISECONDS"), "250",
            "how long a node is out of reach, at least, before the Sentinel names another");
    public static final Setting SLOWLOG_LOG_SLOWER_THAN = changeable(
            "slowlog-log-slower-than",
            SettingType.number(-1, Long.MAX_VALUE / 1000, "MICROSECONDS"),
            "10000",
            "commands slower than this are kept in SLOWLOG; negative is none, 0 is all");
    public static final Setting SLOWLOG_MAX_LEN = changeable(
            "slowlog-max-len", SettingType.number(0, 1_000_000, "COUNT"), "128", "entries SLOWLOG keeps");
    public static final Setting COMMANDLOG_REQUEST_LARGER_THAN = changeable(
            "commandlog-request-larger-than",
            SettingType.number(-1, Long.MAX_VALUE, "COUNT"),
            "1048576",
            "requests of so many bytes or more are kept in COMMANDLOG; -1 is none");
    public static final Setting COMMANDLOG_REPLY_LARGER_THAN = changeable(
            "commandlog-reply-larger-than",
            SettingType.number(-1, Long.MAX_VALUE, "COUNT"),
            "1048576",
            "commands with replies of so many bytes or more are kept in COMMANDLOG; -1 is none");
    public static final Setting COMMANDLOG_LARGE_REQUEST_MAX_LEN = changeable(
            "commandlog-large-request-max-len",
            SettingType.number(0, 1_000_000, "COUNT"),
            "128",
            "large requests kept");
    public static final Setting COMMANDLOG_LARGE_REPLY_MAX_LEN = changeable(
            "commandlog-large-reply-max-len", SettingType.number(0, 1_000_000, "COUNT"), "128", "large replies kept");
    public static final Setting CLUSTER_SLOT_STATS_ENABLED = changeable(
            "cluster-slot-stats-enabled",
            SettingType.slotStatistics(),
            "no",
            "whether CLUSTER SLOT-STATS has the time and the bytes of commands");
    public static final Setting LATENCY_MONITOR_THRESHOLD = changeable(
            "latency-monitor-threshold",
            SettingType.number(0, Integer.MAX_VALUE, "MILLISECONDS"),
            "0",
            "events slower than this are kept in LATENCY; 0 is none");
    public static final Setting LATENCY_TRACKING = changeable(
            "latency-tracking", SettingType.yesNo(), "yes",
            "whether INFO latencystats and LATENCY HISTOGRAM show commands");
    public static final Setting LATENCY_TRACKING_INFO_PERCENTILES = changeable(
            "latency-tracking-info-percentiles", SettingType.percentiles(), "50 99 99.9",
            "what INFO latencystats shows");
    public static final Setting SHUTDOWN_TIMEOUT = changeable(
            "shutdown-timeout",
            SettingType.number(0, 3600, "SECONDS"),
            "10",
            "how long a stop waits for what is under way");
    public static final Setting WARM_UP_MAX = fixedAtStart(
            "warm-up-max",
            SettingType.number(0, 60_000, "MILLISECONDS"),
            "10000",
            "how long a member that is started again may serve itself before it serves clients, if all others are there and serve; 0 is not at all");

    public static final Setting LEAVE_ON_SHUTDOWN = changeable(
            "leave-on-shutdown",
            SettingType.yesNo(),
            "no",
            "whether a node that is told to stop (SIGTERM, Ctrl-C) first hands over what it owns and leaves the cluster");
    public static final Setting LEAVE_TIMEOUT = changeable(
            "leave-timeout",
            SettingType.number(1, Integer.MAX_VALUE, "SECONDS"),
            "3600",
            "how long that may take; then it stops as it is");

    // Users and TLS.
    public static final Setting REQUIREPASS_GRACE = changeable(
            "requirepass-grace", SettingType.number(0, 31_536_000, "SECONDS"), "0",
            "how long the former requirepass stays valid after CONFIG SET");
    public static final Setting CLUSTER_SECRET_GRACE = changeable(
            "cluster-secret-grace", SettingType.number(0, 31_536_000, "SECONDS"), "3600",
            "how long the former cluster-secret stays valid after CONFIG SET");
    public static final Setting ACLFILE = fixedAtStart(
            "aclfile", SettingType.text("FILE"), "", "the users, one on each line");
    public static final Setting ACL_PUBSUB_DEFAULT = changeable(
            "acl-pubsub-default", SettingType.oneOf("resetchannels", "allchannels"), "resetchannels",
            "the channels of a new user");
    public static final Setting ACLLOG_MAX_LEN = changeable(
            "acllog-max-len", SettingType.number(0, 1_000_000, "COUNT"), "128", "entries that ACL LOG keeps");
    public static final Setting TLS_PORT = fixedAtStart(
            "tls-port", SettingType.numberOrAuto(0, 65535, "PORT"), "0",
            "TCP port for clients with TLS; 0 is none, auto any free one; with it, port 0 is none");
    public static final Setting TLS_CLUSTER = fixedAtStart(
            "tls-cluster", SettingType.yesNo(), "no", "whether nodes use TLS between them");
    public static final Setting TLS_REPLICATION = fixedAtStart(
            "tls-replication", SettingType.yesNo(), "no", "the same as tls-cluster");
    public static final Setting TLS_CERT_FILE = changeable(
            "tls-cert-file", SettingType.text("FILE"), "", "the node's certificate, followed by intermediate ones");
    public static final Setting TLS_KEY_FILE = changeable(
            "tls-key-file", SettingType.text("FILE"), "", "the private key of tls-cert-file");
    public static final Setting TLS_KEY_FILE_PASS = add(new Setting(
            "tls-key-file-pass", SettingType.text("PASSWORD"), "", true, true, "decrypts tls-key-file"));
    public static final Setting TLS_CLIENT_CERT_FILE = changeable(
            "tls-client-cert-file", SettingType.text("FILE"), "",
            "the certificate for connecting to other nodes, in place of tls-cert-file");
    public static final Setting TLS_CLIENT_KEY_FILE = changeable(
            "tls-client-key-file", SettingType.text("FILE"), "", "the private key of tls-client-cert-file");
    public static final Setting TLS_CLIENT_KEY_FILE_PASS = add(new Setting(
            "tls-client-key-file-pass", SettingType.text("PASSWORD"), "", true, true, "decrypts tls-client-key-file"));
    public static final Setting TLS_CA_CERT_FILE = changeable(
            "tls-ca-cert-file", SettingType.text("FILE"), "",
            "the authorities that sign certificates of clients and nodes");
    public static final Setting TLS_CA_CERT_DIR = changeable(
            "tls-ca-cert-dir", SettingType.text("DIRECTORY"), "", "a directory with more authorities");
    public static final Setting TLS_AUTH_CLIENTS = changeable(
            "tls-auth-clients", SettingType.oneOf("yes", "no", "optional"), "yes",
            "whether clients need a certificate");
    public static final Setting TLS_PROTOCOLS = changeable(
            "tls-protocols", SettingType.text("PROTOCOL ..."), "", "TLSv1.2 or TLSv1.3; empty is both");
    public static final Setting TLS_CIPHERS = changeable(
            "tls-ciphers", SettingType.text("LIST"), "", "the ciphers of TLS 1.2, in OpenSSL's notation");
    public static final Setting TLS_CIPHERSUITES = changeable(
            "tls-ciphersuites", SettingType.text("LIST"), "", "the ciphers of TLS 1.3, separated by colons");
    public static final Setting TLS_PREFER_SERVER_CIPHERS = changeable(
            "tls-prefer-server-ciphers", SettingType.yesNo(), "no",
            "whether the order of tls-ciphers counts, and not the client's");

    // The other nodes of the cluster.
    public static final Setting CLUSTER_NAME = fixedAtStart(
            "cluster-name",
            SettingType.name("NAME", 255),
            "ringtail",
            "nodes of another cluster name are refused");
    public static final Setting CLUSTER_SECRET = add(new Setting(
            "cluster-secret",
            SettingType.text("SECRET"),
            "",
            true,
            true,
            "what nodes prove to each other that they know; empty asks for none"));
    public static final Setting NODE_PORT = fixedAtStart(
            "node-port",
            SettingType.numberOrAuto(0, 65535, "PORT"),
            "auto",
            "TCP port for other nodes: 10000 above port (below, where that is too high) unless given; 0 takes any free one");
    public static final Setting CLUSTER_CLIENT_PORT = fixedAtStart(
            "cluster-client-port",
            SettingType.numberOrAutoOrOff(0, 65535, "PORT"),
            "auto",
            "TCP port for clients that know Redis Cluster: 5000 above port (below, where that is too high) if it is free, unless given; 0 takes any free one, off none");
    public static final Setting CLUSTER_REDIRECT_CLIENTS = changeable(
            "cluster-redirect-clients",
            SettingType.words("LIBRARY ...", 32),
            "none",
            "client libraries that get MOVED on cluster-client-port if their map of slots is old; or none, or all");
    public static final Setting NODE_BIND = fixedAtStart(
            "node-bind",
            SettingType.text("ADDRESS ..."),
            "",
            "addresses to listen on for other nodes; empty is those of bind");
    public static final Setting JOIN = fixedAtStart(
            "join",
            SettingType.text("HOST:PORT[,HOST:PORT]..."),
            "",
            "members of the cluster to join, with their node ports; empty begins a cluster of its own");
    public static final Setting BOOTSTRAP_EXPECT = fixedAtStart(
            "bootstrap-expect",
            SettingType.number(0, 4096, "COUNT"),
            "0",
            "so many empty nodes of join begin a cluster together, unless they find one; 0 is never");
    public static final Setting ANNOUNCE_ADDRESS = fixedAtStart(
            "announce-address",
            SettingType.name("HOST", 255),
            "auto",
            "where clients and other nodes reach this one; auto is the first of bind, or where that is every address the one by which this machine reaches the cluster");
    public static final Setting RACK =
            fixedAtStart("rack", SettingType.text("NAME"), "", "what fails together with this node: replicas are spread over racks");
    public static final Setting DATACENTER = fixedAtStart(
            "datacenter", SettingType.text("NAME"), "", "what is near to this node: keyspaces may have so many replicas in each data center");
    public static final Setting WEIGHT = fixedAtStart(
            "weight", SettingType.number(1, 1000, "NUMBER"), "1", "this node's share of the data, relative to other nodes'");
    public static final Setting PARTITIONS = fixedAtStart(
            "partitions",
            SettingType.number(1, 16384, "COUNT"),
            "1024",
            "pieces the ring is cut into, a power of two; the cluster's first node decides");
    public static final Setting REPLICATION_FACTOR = fixedAtStart(
            "replication-factor",
            SettingType.numberOrNumbers(1, 15, "COUNT"),
            "3",
            "replicas of each key, as far as there are nodes, in all or in each data center; the cluster's first node decides");
    public static final Setting READ_CONSISTENCY = fixedAtStart(
            "read-consistency",
            SettingType.name("LEVEL", 32),
            "QUORUM",
            "how many replicas a read asks: ONE TWO THREE QUORUM ALL or a number; the cluster's first node decides");
    public static final Setting WRITE_CONSISTENCY = fixedAtStart(
            "write-consistency",
            SettingType.name("LEVEL", 32),
            "QUORUM",
            "how many replicas must have a write before it is answered; the cluster's first node decides");
    public static final Setting QUORUM = fixedAtStart(
            "quorum",
            SettingType.oneOf("strict", "sloppy"),
            "strict",
            "strict refuses what it cannot do at a true quorum; sloppy lets healthy nodes stand in; the cluster's first node decides");
    public static final Setting KEYSPACE = fixedAtStart(
            "keyspace",
            SettingType.text("PREFIX NAME VALUE ..."),
            "",
            "for keys of a prefix: replication-factor, quorum, read-consistency, write-consistency, conflict, quota; several times, or separated by semicolons");
    public static final Setting MAXMEMORY = changeable(
            "maxmemory",
            SettingType.bytes(0, Long.MAX_VALUE),
            "0",
            "size of the data beyond which maxmemory-policy evicts keys; at a start also the default of memory-limit");
    public static final Setting MAXMEMORY_POLICY = changeable(
            "maxmemory-policy",
            SettingType.oneOf(
                    "noeviction", "allkeys-lru", "allkeys-lfu", "allkeys-random",
                    "volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl"),
            "noeviction",
            "which keys are evicted first; a store that exists takes it only from CONFIG SET");
    public static final Setting READ_TIMEOUT = fixedAtStart(
            "read-timeout",
            SettingType.number(10, 600_000, "MILLISECONDS"),
            "2000",
            "how long a read waits for replicas");
    public static final Setting WRITE_TIMEOUT = fixedAtStart(
            "write-timeout",
            SettingType.number(10, 600_000, "MILLISECONDS"),
            "2000",
            "how long a write waits for replicas");
    public static final Setting PENDING_WRITE_BYTES_MAX = fixedAtStart(
            "pending-write-bytes-max",
            SettingType.bytes(1 << 20, 1L << 36),
            Long.toString(256L << 20),
            "bytes of writes that wait for replicas, per event loop, before clients are no longer read from");
    public static final Setting LOG_ARCHIVE_BYTES_MAX = changeable(
            "log-archive-bytes-max",
            SettingType.bytes(0, 1L << 50),
            Long.toString(GIB),
            "bytes of old commit log that a node keeps for the next backup, once it has had one");
    public static final Setting CHANGE_LIST_BYTES_MAX = changeable(
            "change-list-bytes-max",
            SettingType.bytes(1 << 20, 1L << 50),
            Long.toString(GIB),
            "bytes of names of changed keys that a node keeps for search indexes, feeds and followers");
    public static final Setting FEED_BYTES_MAX = changeable(
            "feed-bytes-max",
            SettingType.bytes(1 << 20, 1L << 50),
            Long.toString(GIB / 4),
            "bytes of a feed's stream beyond which acknowledged entries are trimmed");
    public static final Setting PSYNC_TARGET = changeable(
            "psync-target",
            SettingType.server(),
            "auto",
            "the server that follows this node, such as redis-7.4 or valkey-9.1; auto goes by what it announces");
    public static final Setting PSYNC_JSON = changeable(
            "psync-json", SettingType.yesNo(), "yes", "whether a follower that is no Ringtail gets JSON documents");
    public static final Setting SEARCH_TIMEOUT = changeable(
            "search-timeout",
            SettingType.number(1, 3_600_000, "MILLISECONDS"),
            "10000",
            "after which a search that names no TIMEOUT fails");
    public static final Setting SEARCH_DEFAULT_DIALECT = changeable(
            "search-default-dialect", SettingType.number(1, 4, "NUMBER"), "1", "of a query that names no DIALECT");
    public static final Setting BACKUP_AGE_MAX = changeable(
            "backup-age-max",
            SettingType.number(0, 366 * 86_400, "SECONDS"),
            "93600",
            "after which the last backup is overdue, for ringtail status and the alert; 0 is never");
    public static final Setting HINT_BYTES_MAX = fixedAtStart(
            "hint-bytes-max",
            SettingType.bytes(0, 1L << 50),
            Long.toString(GIB),
            "bytes of writes kept for nodes that are down");
    public static final Setting HINT_AGE_MAX = fixedAtStart(
            "hint-age-max",
            SettingType.number(1, Integer.MAX_VALUE, "SECONDS"),
            "10800",
            "how long writes are kept for a node that is down");
    public static final Setting HINT_RATE = fixedAtStart(
            "hint-rate",
            SettingType.bytes(1024, 1L << 40),
            Long.toString(10L << 20),
            "bytes a second at which they are delivered when it is back");
    public static final Setting REPAIR_RATE = changeable(
            "repair-rate",
            SettingType.bytes(1024, 1L << 40),
            Long.toString(4L << 20),
            "bytes a second that this node exchanges with replicas to find and mend what differs");
    public static final Setting REPAIR_INTERVAL = changeable(
            "repair-interval",
            SettingType.number(0, 86_400, "SECONDS"),
            "60",
            "in which all data are compared with every other replica's, if the rate allows; 0 is never");
    public static final Setting TOMBSTONE_GRACE = fixedAtStart(
            "tombstone-grace",
            SettingType.number(1, 315_360_000, "SECONDS"),
            "600",
            "how old a deletion must be at least before it is forgotten, besides that all replicas have it");
    public static final Setting STREAM_RATE = fixedAtStart(
            "stream-rate",
            SettingType.bytes(1024, 1L << 40),
            Long.toString(50L << 20),
            "bytes a second at which data are handed over to nodes that join, or by one that leaves");
    public static final Setting DATACENTER_STREAM_RATE = fixedAtStart(
            "datacenter-stream-rate",
            SettingType.bytes(0, 1L << 40),
            "0",
            "bytes a second of stream-rate that may go to other data centers; 0 for all");
    public static final Setting GOSSIP_INTERVAL = fixedAtStart(
            "gossip-interval",
            SettingType.number(10, 30_000, "MILLISECONDS"),
            "200",
            "between two rounds of heartbeats");
    public static final Setting CLOCK_DRIFT_MAX = fixedAtStart(
            "clock-drift-max",
            SettingType.number(1, 86_400, "SECONDS"),
            "600",
            "how far ahead of this node's clock another's may be before its writes are refused");
    public static final Setting PEER_TIMEOUT = fixedAtStart(
            "peer-timeout",
            SettingType.number(100, 60_000, "MILLISECONDS"),
            "500",
            "a node from which nothing was heard for so long is not asked");
    public static final Setting PEER_QUEUE_BYTES = fixedAtStart(
            "peer-queue-bytes",
            SettingType.bytes(1 << 20, 1L << 30),
            Long.toString(64L << 20),
            "bytes that may wait to be sent on one connection to another node");
    public static final Setting FORWARDED_MESSAGE_RATE = fixedAtStart(
            "forwarded-message-rate",
            SettingType.number(10, 1_000_000_000, "messages"),
            "10000",
            "messages with forwarded commands that an event loop takes in a second before it asks for larger ones");
    public static final Setting SOLE_LEADER_RATE = fixedAtStart(
            "sole-leader-rate",
            SettingType.number(0, 1_000_000_000, "writes"),
            "100",
            "writes of a node's clients in a second, from which on it may lead a whole cluster of three; 0 for never");
    public static final Setting PEER_COMPRESSION = changeable(
            "peer-compression",
            SettingType.oneOf("none", "datacenters", "all"),
            "none",
            "which nodes get compressed messages: none, those of other data centers, or all");
    public static final Setting NODE_FRAME_BYTES_MAX = fixedAtStart(
            "node-frame-bytes-max",
            SettingType.bytes(1 << 20, 1L << 30),
            Long.toString(600L << 20),
            "bytes of one message between nodes");

    // What clients of Redis ask for, answered as it is here.
    public static final Setting DIR = compatible("dir", "", "data-dir, as an absolute path");
    public static final Setting SAVE = compatible("save", "", "no periodic snapshots: every write is logged");
    public static final Setting APPENDONLY = compatible("appendonly", "yes", "every write is logged");
    public static final Setting CLUSTER_ENABLED = compatible("cluster-enabled", "yes", "told to clients that have come by cluster-client-port; others are told no");
    public static final Setting MASTERAUTH = compatible("masterauth", "", "no node has a master");
    public static final Setting REPLICA_READ_ONLY = compatible("replica-read-only", "yes", "there are no replicas");

    /** Further names that Redis or Valkey have for some settings. */
    public static final Map<String, Setting> ALIASES = Map.of(
            "lua-time-limit", BUSY_REPLY_THRESHOLD,
            "commandlog-execution-slower-than", SLOWLOG_LOG_SLOWER_THAN,
            "commandlog-slow-execution-max-len", SLOWLOG_MAX_LEN);

    private Settings() {}

    /** The setting of that name, in any case; null when there is none. */
    public static @Nullable Setting find(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return BY_NAME.getOrDefault(lower, ALIASES.get(lower));
    }

    /** All of them, in the order of the help. */
    public static Collection<Setting> all() {
        return Collections.unmodifiableCollection(BY_NAME.values());
    }

    /** All that an operator may give at start. */
    public static Collection<Setting> settable() {
        Collection<Setting> settable = new ArrayList<>(BY_NAME.values());
        settable.removeIf(setting -> !setting.isSettable());
        return settable;
    }

    private static Setting changeable(String name, SettingType type, String defaultText, String help) {
        return add(new Setting(name, type, defaultText, true, false, help));
    }

    private static Setting fixedAtStart(String name, SettingType type, String defaultText, String help) {
        return add(new Setting(name, type, defaultText, false, false, help));
    }

    private static Setting compatible(String name, String value, String help) {
        return add(new Setting(name, SettingType.fixed(value), value, true, false, help));
    }

    private static Setting add(Setting setting) {
        if (BY_NAME.put(setting.name(), setting) != null || !setting.parse(setting.defaultText()).equals(setting.defaultText())) {
            throw new IllegalStateException("setting " + setting.name() + " is there twice or has a bad default");
        }
        return setting;
    }

    /** The launcher sizes the heap by it, and says here what it went by: two answers would not fit together. */
    private static long defaultMemoryLimit() {
        Long launchers = Long.getLong("ringtail.memory-limit");
        if (launchers != null) {
            return launchers;
        }
        long physical = GIB;
        if (java.lang.management.ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.OperatingSystemMXBean system) {
            // Within a container this is the container's.
            physical = system.getTotalMemorySize();
        }
        return Math.max(64L << 20, physical / 4 >> 20 << 20);
    }
}
