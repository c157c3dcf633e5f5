package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.CONNECTION;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.TRACES;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.gossip.NodeLoad;
import io.ringtail.cluster.gossip.SelfReport;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.hint.PendingHints;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.KeyspaceSyntax;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.ClusterMap;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.peer.PeerMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * {@code RT.…}: what this store has that Redis has no words for. Consistency for a connection, who has a key, the ring,
 * the nodes, hints, keyspaces. Described in {@code docs/commands-rt.md}. Safe for concurrent use.
 */
public record RingCommands(Services services) {
    private static final String GROUP = "ringtail";
    private static final String SINCE = "0.1.0";

    public static void register(CommandTable table, Services services) {
        RingCommands commands = new RingCommands(services);
        table.add("rt.consistency", -1, commands::consistency)
                .flags(LOADING, STALE, FAST, CONNECTION)
                .docs(GROUP, SINCE, "O(1)", "Says or changes how many replicas this connection's reads and writes wait for.",
                        "[DEFAULT] [READ level] [WRITE level]");
        table.add("rt.owners", 2, commands::owners)
                .flags(LOADING, STALE)
                .keys(1, 1, 1)
                .docs(GROUP, SINCE, "O(1)", "Says which nodes have a key, in order of preference.", "key");
        table.add("rt.ring", 1, commands::ring)
                .flags(LOADING, STALE)
                .docs(GROUP, SINCE, "O(N), N partitions", "Lists the slots and the nodes that have them.", "");
        table.add("rt.nodes", 1, call -> ReplyValues.write(call.reply(), nodes(services)))
                .flags(LOADING, STALE)
                .docs(GROUP, SINCE, "O(N), N partitions", "Describes the nodes.", "");
        table.add("rt.topology", 1, commands::topology)
                .flags(LOADING, STALE)
                .docs(GROUP, SINCE, "O(N), N members", "Describes the cluster.", "");
        table.add("rt.hints", 1, commands::hints)
                .flags(LOADING, STALE)
                .docs(GROUP, SINCE, "O(N), N members", "Counts the writes kept here for nodes that were down.", "");
        table.add("rt.keyspace", -1, commands::keyspace)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N keyspaces", "Lists, sets or removes what holds for keys of a prefix.",
                        "[SET prefix [option value ...] [FORCE]] [DEL prefix [FORCE]]");
        table.add("rt.trace", -2, call -> {
                    throw new CommandException("ERR there is nothing to trace here");
                })
                .flags(NOSCRIPT, NO_MULTI, TRACES)
                .docs(GROUP, SINCE, "Depends on the command", "Runs a command and tells how the cluster carried it out.",
                        "command [arg ...]");
    }

    // ---- consistency

    private void consistency(Call call) {
        ClientState context = call.session().state();
        if (call.count() == 1) {
            tellConsistency(call.reply(), context);
            return;
        }
        ConsistencyLevel read = context.readLevel();
        ConsistencyLevel write = context.writeLevel();
        int i = 1;
        if (call.is(i, "DEFAULT")) {
            read = null;
            write = null;
            i++;
        }
        for (; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            }
            ConsistencyLevel level = level(call, i + 1);
            if (call.is(i, "READ")) {
                read = level;
            } else if (call.is(i, "WRITE")) {
                write = level;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        context.readLevel(read);
        context.writeLevel(write);
        call.reply().ok();
    }

    private static @Nullable ConsistencyLevel level(Call call, int index) {
        if (call.is(index, "DEFAULT")) {
            return null;
        }
        try {
            return ConsistencyLevel.of(call.quoted(index));
        } catch (IllegalArgumentException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
    }

    private void tellConsistency(ReplyWriter reply, ClientState context) {
        ClusterView cluster = services.data().cluster();
        new Fields()
                .add("read", name(context.readLevel()))
                .add("write", name(context.writeLevel()))
                .add("keyspaces", describe(cluster == null ? List.of() : cluster.node().ring().topology().keyspaces()))
                .writeTo(reply);
    }

    private static String name(@Nullable ConsistencyLevel level) {
        return level == null ? "DEFAULT" : level.name();
    }

    private static List<Fields> describe(List<Keyspace> keyspaces) {
        return keyspaces.stream().map(RingCommands::describe).toList();
    }

    private static Fields describe(Keyspace keyspace) {
        boolean isOneNumber = !keyspace.replication().isPerDatacenter() && keyspace.replication().change() == null;
        Object factor = isOneNumber ? keyspace.replicationFactor() : keyspace.replication().toString();
        Fields fields = new Fields()
                .add("prefix", keyspace.prefix())
                .add("replication-factor", factor)
                .add("quorum", keyspace.sloppy() ? "sloppy" : "strict")
                .add("read-consistency", keyspace.readLevel().name())
                .add("write-consistency", keyspace.writeLevel().name())
                .add("conflict", keyspace.conflict().text());
        if (!keyspace.eviction().equals(Eviction.NONE)) {
            fields.add("maxmemory", keyspace.eviction().bytesMax())
                    .add("maxmemory-policy", keyspace.eviction().policy().text());
        }
        if (keyspace.hasHome()) {
            fields.add("home", String.join(",", keyspace.home()));
        }
        if (keyspace.hasQuota()) {
            fields.add("quota", keyspace.quotaBytes());
        }
        return fields;
    }

    // ---- the ring

    private static String state(ClusterNode node, Member member) {
        if (member.id() == node.selfId()) {
            return "up";
        }
        Liveness liveness = node.liveness();
        return liveness.isDown(member.id()) ? "down" : liveness.isSuspected(member.id()) ? "suspected" : "up";
    }

    private void owners(Call call) {
        ClusterNode node = NodeIds.member(services);
        Ring ring = node.ring();
        Key key = call.key(1);
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicaSet = ring.replicas(keyspace, key.token());
        int[] preference = replicaSet.preference();
        List<Fields> nodes = new ArrayList<>();
        for (int i = 0; i < preference.length; i++) {
            Member member = ring.topology().members().get(preference[i]);
            nodes.add(new Fields()
                    .add("id", member.name())
                    .add("address", NodeIds.address(member))
                    .add("datacenter", member.datacenter())
                    .add("role", i < replicaSet.count() ? "replica" : "fallback")
                    .add("state", state(node, member)));
        }
        int datacenter = ring.datacenterOf(node.selfId());
        new Fields()
                .add("slot", key.slot())
                .add("partition", ring.topology().partitionOf(key.token()))
                .add("keyspace", keyspace.prefix())
                .add("read-replicas-needed", replicaSet.requirement(keyspace.readLevel(), datacenter).needed())
                .add("write-replicas-needed", replicaSet.requirement(keyspace.writeLevel(), datacenter).needed())
                .add("nodes", nodes)
                .writeTo(call.reply());
    }

    private void ring(Call call) {
        Ring ring = NodeIds.member(services).ring();
        Topology topology = ring.topology();
        List<List<Object>> ranges = new ArrayList<>();
        for (ClusterMap.Range range : ClusterMap.ranges(ring)) {
            List<Object> entry = new ArrayList<>(List.of(range.firstSlot(), range.lastSlot()));
            IntStream.of(range.members()).forEach(index -> entry.add(topology.members().get(index).name()));
            ranges.add(entry);
        }
        new Fields()
                .add("epoch", topology.epoch())
                .add("partitions", topology.partitions())
                .add("ranges", ranges)
                .writeTo(call.reply());
    }

    /** The reply to {@code RT.NODES}. */
    public static List<Fields> nodes(Services services) {
        ClusterView cluster = NodeIds.cluster(services);
        ClusterNode node = NodeIds.member(services);
        Ring ring = node.ring();
        List<Member> members = ring.topology().members();
        int partitions = ring.topology().partitions();
        Shares shares = Shares.of(ring);
        Map<Long, MemberState> states = new HashMap<>();
        for (MemberState state : node.liveness().states()) {
            states.put(state.id(), state);
        }
        Map<Long, PeerMetrics.Link> links = cluster.traffic().links();
        List<Fields> nodes = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            MemberState state = states.get(member.id());
            PeerMetrics.Link link = links.get(member.id());
            SelfReport said = state == null ? SelfReport.EMPTY : state.report();
            List<Claim> claims = node.leadership().routes().of(member.id());
            Fields fields = new Fields()
                    .add("id", member.name())
                    .add("address", NodeIds.address(member))
                    .add("node-port", member.nodePort())
                    .add("rack", member.rack())
                    .add("datacenter", member.datacenter())
                    .add("weight", member.weight())
                    .add("state", state(node, member))
                    .add("self", member.id() == node.selfId())
                    .add("owns-percent", percent(shares.owned()[i], partitions))
                    .add("holds-percent", percent(shares.held()[i], partitions))
                    .add("epoch", said.epoch())
                    .add("clock-ahead-millis", link == null ? 0 : link.clockAheadMillis)
                    .add("round-trip-micros", link == null ? 0 : link.roundTripNanos / 1000)
                    .add("read-micros", node.readMicros(member.id()))
                    .add("write-micros", node.writeMicros(member.id()))
                    .add("bytes-out", link == null ? 0 : link.bytesOut.sum())
                    .add("keys", said.keys())
                    .add("bytes", said.bytes())
                    .add("hints-waiting", said.hintsWaiting())
                    .add("operations-per-second", said.operationsPerSecond())
                    .add("refuses-writes", said.refusesWrites());
            addLoad(fields, said.load());
            fields.add("protocol-version", spoken(node, member, said, link))
                    .add("hints-here", node.hints().pending(member.id()).count())
                    .add("leads", claims.size())
                    .add("leads-since-millis", claims.stream().mapToLong(Claim::sinceMillis).max().orElse(0));
            nodes.add(fields);
        }
        return nodes;
    }

    /** What older nodes do not tell is -1. */
    private static void addLoad(Fields fields, NodeLoad load) {
        boolean known = load.isKnown();
        fields.add("cpu-percent", known ? percent((int) load.cpuPermille(), 1000) : "-1")
                .add("loop-busy-percent", known ? percent((int) load.busyPermille(), 1000) : "-1")
                .add("memory-bytes", known ? load.memoryBytes() : -1)
                .add("disk-free-bytes", known ? load.diskFreeBytes() : -1)
                .add("disk-total-bytes", known ? load.diskTotalBytes() : -1)
                .add("repair-age-seconds", known ? load.repairAgeSeconds() : -1);
    }

    /**
     * The newest version of the protocol that a member speaks: what it said when it last connected, or had others tell;
     * 0 when nothing was heard yet.
     */
    private static long spoken(ClusterNode node, Member member, SelfReport said, PeerMetrics.@Nullable Link link) {
        if (member.id() == node.selfId()) {
            return ProtocolVersion.NEWEST;
        }
        return link != null && link.protocolVersion != 0 ? link.protocolVersion : said.load().protocolVersion();
    }

    private static String percent(int part, int whole) {
        return String.format(Locale.ROOT, "%.1f", 100.0 * part / whole);
    }

    private void topology(Call call) {
        ClusterView cluster = NodeIds.cluster(services);
        ClusterNode node = cluster.node();
        boolean isMember = node.isMember();
        Topology topology = node.ring().topology();
        List<Member> members = isMember ? topology.members() : List.of();
        new Fields()
                .add("cluster-id", isMember ? String.format(Locale.ROOT, "%016x", topology.clusterId()) : "")
                .add("cluster-name", isMember ? topology.clusterName() : "")
                .add("epoch", isMember ? topology.epoch() : 0)
                .add("partitions", isMember ? topology.partitions() : 0)
                .add("member", isMember && !topology.shutsOut(node.selfId()))
                .add("frozen", node.isFrozen())
                .add("refusal", Objects.requireNonNullElse(cluster.refusal(), ""))
                .add("members", members.stream().map(RingCommands::describe).toList())
                .add("keyspaces", describe(isMember ? topology.keyspaces() : List.of()))
                .writeTo(call.reply());
    }

    private static Fields describe(Member member) {
        return new Fields()
                .add("id", member.name())
                .add("host", member.host())
                .add("client-port", member.clientPort())
                .add("node-port", member.nodePort())
                .add("weight", member.weight())
                .add("rack", member.rack())
                .add("datacenter", member.datacenter());
    }

    private void hints(Call call) {
        ClusterNode node = NodeIds.cluster(services).node();
        HintStore hints = node.hints();
        List<Fields> targets = new ArrayList<>();
        long now = System.currentTimeMillis();
        for (long target : hints.targets()) {
            PendingHints pending = hints.pending(target);
            long oldestMillis = pending.oldestMillis();
            targets.add(new Fields()
                    .add("id", NodeIds.name(target))
                    .add("count", pending.count())
                    .add("bytes", pending.bytes())
                    .add("oldest-seconds", oldestMillis == 0 ? 0 : Math.max(0, now - oldestMillis) / 1000));
        }
        new Fields()
                .add("waiting", hints.count())
                .add("bytes", hints.bytes())
                .add("added", hints.addedCount())
                .add("delivered", node.hintDelivery().deliveredCount())
                .add("delivered-bytes", node.hintDelivery().deliveredBytes())
                .add("failed-batches", node.hintDelivery().failedBatches())
                .add("refused", hints.refusedCount())
                .add("dropped", hints.droppedCount())
                .add("targets", targets)
                .writeTo(call.reply());
    }

    // ---- keyspaces

    private void keyspace(Call call) {
        ClusterView cluster = NodeIds.cluster(services);
        if (call.count() == 1) {
            ReplyValues.write(call.reply(), describe(NodeIds.member(services).ring().topology().keyspaces()));
        } else if (call.count() >= 3 && call.is(1, "SET")) {
            StringBuilder text = new StringBuilder();
            boolean forced = call.is(call.count() - 1, "FORCE") && call.count() > 3;
            int end = forced ? call.count() - 1 : call.count();
            String prefix = prefix(call);
            if (prefix.chars().anyMatch(Character::isWhitespace)) {
                throw new CommandException("ERR the prefix of a keyspace cannot have blanks in it");
            }
            text.append(prefix.isEmpty() ? "\"\"" : prefix);
            for (int i = 3; i < end; i++) {
                text.append(' ').append(call.text(i).isEmpty() ? "\"\"" : call.text(i));
            }
            String words = text.toString();
            ClusterChanges.changeKeyspaces(cluster, forced, keyspaces -> withKeyspace(keyspaces, words));
            call.reply().ok();
        } else if (call.is(1, "DEL") && (call.count() == 3 || (call.count() == 4 && call.is(3, "FORCE")))) {
            String prefix = prefix(call);
            ClusterChanges.joinShardsOfHeir(cluster, prefix);
            ClusterChanges.changeKeyspaces(cluster, call.count() == 4, keyspaces -> withoutKeyspace(keyspaces, prefix));
            call.reply().ok();
        } else {
            throw CommandException.SYNTAX;
        }
    }

    /** As text that keeps its bytes: one that is not UTF-8 is refused as such, and not taken for another. */
    private static String prefix(Call call) {
        return ByteText.of(call.bytes(2));
    }

    /** What is not said stays as it is; of a new one, as it is for the keys of no other prefix. */
    static List<Keyspace> withKeyspace(List<Keyspace> keyspaces, String words) {
        String prefix = KeyspaceSyntax.prefix(words);
        List<Keyspace> next = new ArrayList<>(keyspaces);
        for (int i = 0; i < next.size(); i++) {
            if (next.get(i).prefix().equals(prefix)) {
                next.set(i, KeyspaceSyntax.parse(words, next.get(i)));
                return next;
            }
        }
        next.add(KeyspaceSyntax.parse(words, next.getFirst()));
        return next;
    }

    static List<Keyspace> withoutKeyspace(List<Keyspace> keyspaces, String prefix) {
        if (prefix.isEmpty()) {
            throw new IllegalArgumentException("what holds for all other keys cannot be removed, only set");
        }
        List<Keyspace> next = new ArrayList<>(keyspaces);
        if (!next.removeIf(keyspace -> keyspace.prefix().equals(prefix))) {
            throw new IllegalArgumentException("there is no keyspace '" + prefix + "'");
        }
        return next;
    }
}
