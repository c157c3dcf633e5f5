package io.ringtail.server.web;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.protocol.Printable;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Quotas;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.metrics.HotKeys;
import io.ringtail.server.metrics.LatencyHistogram;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.peer.PeerMetrics;
import io.ringtail.server.security.Account;
import io.ringtail.server.session.Topic;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One node's metrics in Prometheus' text format. Those without labels are fields of {@code INFO}, and
 * {@code metrics.txt} names them. A name that ends in {@code _total} is a counter's. Made for one scrape.
 */
final class PrometheusPage {
    static final String TYPE = "text/plain; version=0.0.4";

    private static final String PREFIX = "ringtail_";
    /** Each is: name, field of INFO, divisor, help. */
    private static final List<String[]> FIELDS = Resource.text("metrics.txt").lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" +", 4))
            .toList();
    private static final Pattern DATABASE = Pattern.compile("db([0-9]+):keys=([0-9]+),expires=([0-9]+)");
    /** Bounds of buckets are powers of two of nanoseconds, where the histogram is exact: from 1 µs to 17 s. */
    private static final int POWER_MIN = 10;
    private static final int POWER_MAX = 34;

    private final Map<String, StringBuilder> families = new LinkedHashMap<>();

    private PrometheusPage() {}

    static String of(Services services, String info) {
        PrometheusPage page = new PrometheusPage();
        page.fields(info);
        page.commands(services);
        page.durations(services);
        page.quotas(services);
        page.add("writes_refused", "1 if the disk is full or has failed.", "",
                services.data().writeRefusal() == null ? 0 : 1);
        ClusterView cluster = services.data().cluster();
        if (cluster != null) {
            page.peers(cluster);
            page.caches(cluster.node().ring().topology(), services.metrics());
        }
        return String.join("", page.families.values());
    }

    private void fields(String info) {
        Map<String, String> values = new HashMap<>();
        info.lines().map(line -> line.split(":", 2)).filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        add("build_info", "The version.", label("version", values.getOrDefault("ringtail_version", "")), 1);
        for (String[] field : FIELDS) {
            String value = values.get(field[1]);
            if (value != null) {
                add(field[0], field[3], "", Double.parseDouble(value) / Double.parseDouble(field[2]));
            }
        }
        DATABASE.matcher(info).results().forEach(found -> {
            String label = label("db", found.group(1));
            add("keys", "Keys that this node holds, counted once a minute.", label, Double.parseDouble(found.group(2)));
            add("expiring_keys", "Those with an expiry.", label, Double.parseDouble(found.group(3)));
        });
    }

    private void commands(Services services) {
        Metrics metrics = services.metrics();
        for (Command command : services.table().indexed()) {
            int index = command.index();
            long failed = metrics.rejected(index) + metrics.failed(index);
            if (metrics.calls(index) + failed > 0) {
                String label = label("command", command.fullName());
                add("command_calls_total", "Commands that were run.", label, metrics.calls(index));
                add("command_seconds_total", "Time spent running them.", label, metrics.nanos(index) / 1e9);
                add("command_errors_total", "Commands that were refused or have failed as they ran.", label, failed);
            }
        }
        metrics.errors.byOwnCode().forEach((word, count) ->
                add("errors_total", "Error replies to this node's clients, by code.", label("error", word), count));
        add("hottest_key_commands_per_second", "Of the most used key; ringtail status has its name.", "",
                metrics.hotKeys.hottest().stream().mapToDouble(HotKeys.Hot::perSecond).max().orElse(0));
    }

    private void durations(Services services) {
        String name = "command_duration_seconds";
        StringBuilder text = family(name, "histogram", "Running reads and writes, without waits for other nodes.");
        LatencyHistogram durations = services.dataDurations();
        for (int power = POWER_MIN; power <= POWER_MAX; power++) {
            line(text, name + "_bucket", label("le", number((1L << power) / 1e9)), durations.countUpTo(1L << power));
        }
        line(text, name + "_bucket", label("le", "+Inf"), durations.count());
        line(text, name + "_count", "", durations.count());
        line(text, name + "_sum", "",
                services.dataCommands().mapToLong(services.metrics()::nanos).sum() / 1e9);
    }

    private void peers(ClusterView cluster) {
        ClusterNode node = cluster.node();
        Map<Long, PeerMetrics.Link> links = cluster.traffic().links();
        for (Member member : node.ring().topology().members()) {
            String label = label("peer", member.host() + ":" + member.clientPort()) + "," + label("id", member.name());
            boolean isUp = !node.liveness().isDown(member.id());
            add("peer_up", "0 if this node takes a member for down.", label, isUp ? 1 : 0);
            PeerMetrics.Link link = links.get(member.id());
            if (isUp && link != null && link.roundTripNanos > 0) {
                add("peer_ping_seconds", "The last round trip to a member.", label, link.roundTripNanos / 1e9);
                add("peer_read_seconds", "Mean of its last reads.", label, node.readMicros(member.id()) / 1e6);
                add("peer_write_seconds", "Mean of its last writes.", label, node.writeMicros(member.id()) / 1e6);
                add("peer_clock_ahead_seconds", "As of when it connected.", label, link.clockAheadMillis / 1e3);
            }
        }
        add("transfer_sent_bytes_total", "Sent to new replicas.", "", node.transfers().progress().bytes());
    }

    private void caches(Topology topology, Metrics metrics) {
        topology.keyspaces().stream().filter(keyspace -> keyspace.eviction().isOn()).forEach(cache -> {
            String label = label("keyspace", cache.prefix());
            add("cache_bytes", "This node's share of a cache.", label,
                    metrics.cacheBytes.getOrDefault(cache.prefix(), 0L));
            add("cache_limit_bytes", "Its maxmemory, for all nodes together.", label, cache.eviction().bytesMax());
        });
    }

    private void quotas(Services services) {
        for (Quotas.Use use : services.quotas().uses()) {
            String label = label("keyspace", Quotas.escaped(use.prefix().getBytes(StandardCharsets.UTF_8)));
            add("quota_used_bytes", "The size of a keyspace with a quota, in the whole cluster.", label, use.bytes());
            add("quota_bytes", "Its quota.", label, use.quotaBytes());
        }
        for (Account.Use use : services.security().accounts().limited()) {
            String label = label("user", Quotas.escaped(Topic.bytes(use.name())));
            add("user_clients", "Connections of a user that has a limit.", label, use.clients());
            add("user_clients_limit", "Its maxclients; 0 for none.", label, use.limits().clientsMax());
            add("user_refused_logins_total", "Logins beyond its maxclients.", label, use.refusedLogins());
            add("user_rate_limit", "Its maxrate; 0 for none.", label, use.limits().commandsPerSecondMax());
            add("user_waits_total", "Waits of its connections for its maxrate.", label, use.waits());
        }
    }

    private void add(String name, String help, String labels, Number value) {
        line(family(name, name.endsWith("_total") ? "counter" : "gauge", help), name, labels, value);
    }

    private StringBuilder family(String name, String type, String help) {
        return families.computeIfAbsent(PREFIX + name,
                full -> new StringBuilder("# HELP " + full + " " + help + "\n# TYPE " + full + " " + type + "\n"));
    }

    private static void line(StringBuilder text, String name, String labels, Number value) {
        text.append(PREFIX + name + (labels.isEmpty() ? " " : "{" + labels + "} ") + number(value) + "\n");
    }

    private static String number(Number value) {
        return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
    }

    private static String label(String name, String value) {
        return name + "=\"" + Printable.line(value).replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
