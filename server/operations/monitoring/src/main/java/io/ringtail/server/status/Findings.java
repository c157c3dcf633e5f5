package io.ringtail.server.status;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What is wrong with a cluster, and what to do about it. Made for one status; confined to its thread. */
final class Findings {
    private static final double DISK_FREE_LOW = 0.25;
    private static final double DISK_FREE_CRITICAL = 0.05;
    private static final int BUSY_PERCENT = 80;
    private static final int SYNC_LAG_MILLIS = 2_000;
    private static final int INDEXER_LAG_MILLIS = 1_000;
    private static final int CLOCK_MILLIS = 1_000;
    private static final int REPAIR_AGE_SECONDS = 3_600;
    private static final int HINTS_MANY = 1_000;
    private static final int HOT_PER_SECOND = 100;
    private static final int HOT_PERCENT = 20;
    private static final double CACHE_OVERFULL = 1.5;

    /** A node that has something wrong, and the figure that shows it. */
    private record Case(String address, String figure) {}

    /** Which changes of the members can succeed now. Advice names no other. */
    enum Changes {
        ALL,
        /** The nodes that are down may have the only copies of some writes, so their partitions cannot move. */
        NO_REMOVAL,
        /** No majority of the members is up. */
        NONE
    }

    private final Changes changes;
    private final List<Status.Finding> found = new ArrayList<>();
    /** What many nodes may have at once is told once. */
    private final Map<Status.Finding, List<Case>> shared = new LinkedHashMap<>();

    Findings(Changes changes) {
        this.changes = changes;
    }

    /** The critical ones first. */
    List<Status.Finding> all() {
        Stream<Status.Finding> joined = shared.entrySet().stream().map(entry -> new Status.Finding(
                entry.getKey().critical(),
                entry.getValue().stream()
                        .map(each -> each.address + " (" + each.figure + ")")
                        .collect(Collectors.joining(", ", entry.getKey().text() + ": ", "")),
                entry.getKey().advice()));
        return Stream.concat(found.stream(), joined).sorted(Comparator.comparing(each -> !each.critical())).toList();
    }

    void add(Status.Finding finding) {
        found.add(finding);
    }

    private void add(boolean isCritical, String text, String advice) {
        found.add(new Status.Finding(isCritical, text, advice));
    }

    private void add(boolean isCritical, String text, Status.Node node, String figure, String advice) {
        shared.computeIfAbsent(new Status.Finding(isCritical, text, advice), _ -> new ArrayList<>())
                .add(new Case(node.text("address"), figure));
    }

    void ofNode(Status.Node node, @Nullable NodeReport report, long usualMicros) {
        String name = "Node " + node.text("address");
        if (node.text("state").equals("down") || node.marks().contains("lost")) {
            // DeadNodes or DatacenterFindings tells of it.
            return;
        }
        double version = node.number("protocol-version");
        if (version > 0 && version < ProtocolVersion.NEWEST) {
            add(false, "Older version", node, "protocol " + Shown.count(version), "Finish the upgrade.");
        } else if (report == null) {
            add(false, name + " does not answer", "Look at its process, and at the network between the nodes.");
        }
        if (node.marks().contains("slow")) {
            add(false, name + " is slow: it answers in " + Shown.micros(node.answerMicros()) + ", the others in "
                    + Shown.micros(usualMicros), "Look at its network, CPU and disk, and at its slow commands.");
        }
        if (node.number("refuses-writes") > 0) {
            add(true, name + " refuses writes", "Its disk is full or has failed. Its log says which.");
        }
        if (report != null && report.syncLagMillis() > SYNC_LAG_MILLIS) {
            add(false, "Slow disk", node, "syncs " + Shown.seconds(report.syncLagMillis() / 1000) + " late",
                    "Look for other programs that use the disk.");
        }
        if (report != null && report.search() instanceof NodeReport.Search search) {
            ofIndexer(node, search);
        }
        if (report != null && report.limits() != null) {
            report.limits().forEach(limit -> add(false, "User " + limit.user() + " is at its " + limit.rule(), node,
                    Shown.count(limit.value()), "Look at its application, or raise the limit with ACL SETUSER."));
        }
        ofFigures(node);
    }

    private void ofIndexer(Status.Node node, NodeReport.Search search) {
        if (search.failure() instanceof String failure) {
            add(true, "The indexer has stopped", node, failure,
                    "Look at the node's disk and log. It answers no search until the cause is gone.");
        } else if (search.lagMillis() > INDEXER_LAG_MILLIS) {
            add(false, "The indexer is behind", node, Shown.seconds(search.lagMillis() / 1000),
                    "Searches and writes to indexed keys wait for it. Write more slowly, or give the node more CPU.");
        }
    }

    private void ofFigures(Status.Node node) {
        double free = node.number("disk-free-bytes") / node.number("disk-total-bytes");
        // A disk that others have filled may still have room for all that this node holds.
        if (free < DISK_FREE_CRITICAL
                || (free < DISK_FREE_LOW && node.number("disk-free-bytes") < 2 * node.number("bytes"))) {
            add(free < DISK_FREE_CRITICAL, "Disk nearly full", node, (int) (100 * free) + " % free",
                    "Delete data, or add " + (changes == Changes.ALL ? "a node or " : "")
                            + "a larger disk. Compaction needs the room.");
        }
        if (node.number("loop-busy-percent") > BUSY_PERCENT) {
            add(false, "Busy", node, Shown.count(node.number("loop-busy-percent")) + " %",
                    "Spread the clients" + (changes == Changes.ALL ? ", add a node," : "")
                            + " or raise io-threads if cores are idle.");
        }
        if (Math.abs(node.number("clock-ahead-millis")) > CLOCK_MILLIS) {
            add(false, "Clock differs", node, node.text("clock-ahead-millis") + " ms", "Run NTP on all nodes.");
        }
        if (node.number("hints-waiting") > HINTS_MANY) {
            add(false, "Writes are kept for other nodes", node, Shown.count(node.number("hints-waiting")),
                    "They are delivered when all nodes are up and keep pace.");
        }
        long ageSeconds = (long) node.number("repair-age-seconds");
        if (ageSeconds > REPAIR_AGE_SECONDS && node.number("holds-percent") > node.number("owns-percent")) {
            add(false, "Replicas not compared", node, "for " + Shown.seconds(ageSeconds),
                    "Start all nodes, and look at repair-rate and repair-interval.");
        }
    }

    void ofKey(Status.HotKey key, long commandsPerSecond) {
        long percent = 100 * key.perSecond() / Math.max(1, Math.max(commandsPerSecond, key.perSecond()));
        if (key.perSecond() >= HOT_PER_SECOND && percent >= HOT_PERCENT && commandsPerSecond >= HOT_PER_SECOND) {
            add(false, "Key " + key.name() + " is hot: " + Shown.count(key.perSecond()) + " commands/s, " + percent
                    + " % of all", "If its nodes are busy, split the key or cache it in clients (CLIENT TRACKING).");
        }
    }

    /** A cluster is not offered what it could not do now, or would not gain from. */
    void ofPlacement(Topology topology, boolean allKnowTeams) {
        if (allKnowTeams && changes == Changes.ALL && !topology.hasTeams() && !Placement.isEverywhere(topology)
                && !topology.transition().isMoving()) {
            add(false, "Replicas are placed as before 0.5.0, so commands cost more with each further node",
                    "RT.REGROUP moves the data into teams, at stream-rate, while clients work.");
        }
    }

    void ofBackup(Status.Backup last) {
        if (last.overdue()) {
            add(false, "Backups have stopped: the last one is " + Shown.seconds(last.ageSeconds()) + " old",
                    "Look at the output of ringtail backup. If backups are meant to be rarer, raise backup-age-max.");
        }
    }

    void ofQuota(Status.Quota quota) {
        if (quota.bytes() > quota.bytesMax()) {
            add(false, "Keyspace " + quota.prefix() + " holds " + Shown.bytes(quota.bytes()) + ", over its quota of "
                    + Shown.bytes(quota.bytesMax()),
                    "Writes that add to it are refused. Delete keys, or raise the quota with RT.KEYSPACE SET.");
        }
    }

    void ofCache(Status.Cache cache) {
        if (cache.bytes() > CACHE_OVERFULL * cache.bytesMax()) {
            add(false, "Cache " + cache.prefix() + " holds " + Shown.bytes(cache.bytes()) + ", its limit is "
                    + Shown.bytes(cache.bytesMax()),
                    "Writes outrun eviction, or a volatile policy finds too few keys with an expiry.");
        }
    }
}
