package io.ringtail.server.command.admin;

import io.ringtail.cluster.antientropy.RepairCounters;
import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.cluster.Shares;
import io.ringtail.server.command.service.ChangeReaders.FeedFigures;
import io.ringtail.server.command.service.ChangeReaders.FollowerFigures;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.peer.PeerMetrics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The sections of {@code INFO} about other nodes, followers and feeds. Safe for concurrent use.
 */
record ClusterSections(Services services) {
    void cluster(InfoLines lines, Call call) {
        lines.add("cluster_enabled", services.maps().knowsClusters(call.job().session()) ? 1 : 0);
        ClusterView view = services.data().cluster();
        if (view == null) {
            return;
        }
        ClusterNode node = view.node();
        Topology topology = node.ring().topology();
        boolean isMember = node.isMember();
        Availability availability = view.availability();
        double imbalancePercent = isMember ? Shares.of(node.ring()).imbalancePercent() : 0;
        RepairCounters repairs = node.antiEntropy().counters();
        Map<Long, PeerMetrics.Link> links = view.traffic().links();
        lines.add("cluster_member", isMember ? 1 : 0)
                .add("cluster_name", isMember ? topology.clusterName() : "")
                .add("cluster_epoch", isMember ? topology.epoch() : 0)
                .add("cluster_frozen", node.isFrozen() ? 1 : 0)
                .add("cluster_members", isMember ? topology.members().size() : 0)
                .add("cluster_members_down", node.liveness().downCount())
                .add("cluster_linearizable", node.leadership().isActive() ? 1 : 0)
                .add(
                        "cluster_partitions_led",
                        node.leadership().routes().of(node.selfId()).size())
                .add("cluster_partitions_leaderless", node.leadership().leaderlessCount())
                .add("cluster_term_changes", node.leadership().log.termChanges.get())
                .add("cluster_partitions", topology.partitions())
                .add("cluster_partitions_unreadable", availability.unreadable())
                .add("cluster_partitions_unwritable", availability.unwritable())
                .add("clock_ahead_millis", node.clockAheadMillis())
                .add("cluster_members_suspected", node.liveness().suspectedCount())
                .add("cluster_share_imbalance_percent", String.format(Locale.ROOT, "%.1f", imbalancePercent))
                .add("cluster_partitions_moving", isMember ? topology.movingPartitions() : 0)
                .add("cluster_partitions_catching_up", node.partitionsCatchingUp())
                .add("cluster_slots_out_of_sync", node.slotsOutOfSync())
                .add("cluster_protocol_version", ProtocolVersion.NEWEST)
                .add("hints_waiting", node.hints().count())
                .add("hints_bytes", node.hints().bytes())
                .add("hints_added", node.hints().addedCount())
                .add("hints_delivered", node.hintDelivery().deliveredCount())
                .add("hints_refused", node.hints().refusedCount())
                .add("hints_dropped", node.hints().droppedCount())
                .add("repair_ranges_compared", repairs.rangesCompared.sum())
                .add("repair_ranges_failed", repairs.rangesFailed.sum())
                .add("repair_leaves_differing", repairs.leavesDiffering.sum())
                .add("repair_leaves_dirty", node.antiEntropy().dirtyLeaves())
                .add("repair_keys_hashed", node.antiEntropy().keysHashed())
                .add("repair_records_sent", repairs.recordsSent.sum())
                .add("repair_records_received", repairs.recordsReceived.sum())
                .add("repair_bytes", repairs.bytes.sum())
                .add("repair_requests_served", repairs.served.sum())
                .add("transfers_held_up_by_clock", node.transfers().progress().heldUp())
                .add("repair_cycles", repairs.cycles.sum())
                .add("repair_last_cycle_age", repairAge(repairs))
                .add("repair_last_cycle_time", repairs.lastCycleMillis() / 1000)
                .add(
                        "deletions_closed_time",
                        HybridLogicalClock.millis(node.settlement().said().closed()) / 1000)
                .add(
                        "deletions_settled_time",
                        HybridLogicalClock.millis(node.settlement().settledEverywhere()) / 1000)
                .add("pending_reads", ofLoops(node, loop -> loop.quorums().pendingReads()))
                .add(
                        "pending_writes",
                        ofLoops(
                                node,
                                loop -> loop.quorums().pendingWrites()
                                        + loop.leaders().pendingEntries()))
                .add(
                        "pending_write_bytes",
                        ofLoops(
                                node,
                                loop -> loop.quorums().pendingWriteBytes()
                                        + loop.leaders().pendingBytes()))
                .add("locked_slots", node.lockedSlots())
                .add("reads_confirmed", ofLoops(node, loop -> loop.quorums().readsConfirmed()))
                .add("reads_doubted", ofLoops(node, loop -> loop.quorums().readsDoubted()))
                .add("reads_hedged", ofLoops(node, loop -> loop.quorums().readsHedged()))
                .add("bundles_delayed", ofLoops(node, loop -> loop.bundles().delayedCount()))
                .add("reads_repaired", ofLoops(node, loop -> loop.quorums().readsRepaired()))
                .add("writes_revised", ofLoops(node, loop -> loop.quorums().writesRevised()))
                .add("reads_failed", services.metrics().errors.failedReads())
                .add("writes_failed", services.metrics().errors.failedWrites())
                .add("writes_relayed", ofLoops(node, loop -> loop.quorums().writesRelayed()))
                .add("relays_failed", ofLoops(node, loop -> loop.quorums().relaysFailed()))
                .add("siblings_refused", node.local().siblingsRefused())
                .add("contexts_pruned", node.local().contextsPruned())
                .add("peer_messages_in", sumOfLinks(link -> link.messagesIn.sum()))
                .add("peer_messages_out", sumOfLinks(link -> link.messagesOut.sum()))
                .add("peer_bytes_in", sumOfLinks(link -> link.bytesIn.sum()))
                .add("peer_bytes_out", sumOfLinks(link -> link.bytesOut.sum()))
                .add("peer_bytes_before_compression", sumOfLinks(link -> link.bytesBeforeCompression.sum()))
                .add("peer_bytes_after_compression", sumOfLinks(link -> link.bytesAfterCompression.sum()))
                .add("peer_socket_writes", sumOfLinks(link -> link.writes.sum()))
                .add("peer_bytes_out_other_datacenters", isMember ? bytesToOtherDatacenters(node, links) : 0);
        if (isMember) {
            int peer = 0;
            for (Member member : topology.members()) {
                if (member.id() != node.selfId()) {
                    lines.add(
                            "peer" + peer++,
                            "id=" + member.name() + ",read_usec=" + node.readMicros(member.id()) + ",write_usec="
                                    + node.writeMicros(member.id()) + ",datacenter=" + member.datacenter()
                                    + ",bytes_out=" + bytesTo(member, links));
                }
            }
        }
    }

    /** The sum of a figure of the links to other nodes. */
    long sumOfLinks(ToLongFunction<PeerMetrics.Link> figure) {
        ClusterView view = services.data().cluster();
        return view == null ? 0 : view.sumOfLinks(figure);
    }

    private static long ofLoops(ClusterNode node, ToLongFunction<DataLoop> figure) {
        return node.dataLoops().stream().mapToLong(figure).sum();
    }

    private static long bytesTo(Member member, Map<Long, PeerMetrics.Link> links) {
        PeerMetrics.Link link = links.get(member.id());
        return link == null ? 0 : link.bytesOut.sum();
    }

    private static long bytesToOtherDatacenters(ClusterNode node, Map<Long, PeerMetrics.Link> links) {
        Ring ring = node.ring();
        int own = ring.datacenterOf(node.selfId());
        return ring.topology().members().stream()
                .filter(member -> ring.datacenterOf(member.id()) != own)
                .mapToLong(member -> bytesTo(member, links))
                .sum();
    }

    /** Seconds since all that is here was last compared with every other replica, or since the start. */
    private long repairAge(RepairCounters repairs) {
        return repairs.lastCycleMillis() == 0
                ? services.metrics().uptimeSeconds()
                : Math.max(0, System.currentTimeMillis() - repairs.lastCycleMillis()) / 1000;
    }

    /**
     * No node is another's master or replica; tools that look for a role find the one that takes writes. Followers are
     * not listed as replicas, because clients would read from them.
     */
    void replication(InfoLines lines, Call call) {
        lines.add("role", "master")
                .add("connected_slaves", 0)
                .add("master_failover_state", "no-failover")
                .add("master_replid", services.runId())
                .add("master_repl_offset", services.data().statistics().bytesWritten());
        // A transaction or a script holds up others while it waits.
        List<FollowerFigures> followers =
                services.readers().followers(!call.job().isInTransaction() && !call.inScript());
        lines.add("followers", followers.size())
                .add("followers_behind_millis", largest(followers, FollowerFigures::behindMillis))
                .add("followers_left_out", largest(followers, FollowerFigures::leftOut));
        for (int i = 0; i < followers.size(); i++) {
            FollowerFigures of = followers.get(i);
            lines.add(
                    "follower" + i,
                    "addr=" + of.address() + ",state=" + of.state() + ",offset=" + of.offset() + ",behind="
                            + of.behindMillis() + ",left_out=" + of.leftOut());
        }
        List<FeedFigures> feeds = services.readers().feeds();
        lines.add("feeds", feeds.size()).add("feeds_behind_millis", largest(feeds, FeedFigures::behindMillis));
    }

    private static <T> long largest(List<T> all, ToLongFunction<T> figure) {
        return all.stream().mapToLong(figure).max().orElse(0);
    }
}
