package io.ringtail.server.health;

import static io.ringtail.server.command.CommandFlag.ALLOW_BUSY;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_AUTH;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.SKIP_MONITOR;
import static io.ringtail.server.command.CommandFlag.SKIP_SLOWLOG;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TransitionGoal;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Condition} of this node. <i>Ready</i> means that it can serve, and may be counted on when the next
 * node is stopped.
 *
 * <p>A balancer sends no clients to a node that is not ready. So what all nodes suffer alike must not count:
 *
 * <ul>
 *   <li>A node that reaches most members stays ready while some keys are out of service, or partitions move.
 *   <li>A node that serves with a handicap, such as a full disk, is {@linkplain Condition#among compared} with the others.
 *   <li>A start does not wait for members that are down, or for room on most disks.
 *   <li>A node waits for its share, and for the links of the others, only once after its start.
 * </ul>
 *
 * <p>A node without a majority may still serve some keyspaces. Balancers can ask for those. Restarts and Sentinels go
 * by all keyspaces.
 *
 * <p>A clock is judged by the median of the other clocks, so not all can be wrong.
 *
 * <p>Guarded by itself. A look goes over all partitions, so it is not for event loops that serve clients.
 */
public final class Health {
    /** Askers need no login, so they share one look for so long. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** What a node passes once after its start. */
    private enum Stage {
        OPENING,
        FILLING,
        LINKING,
        SETTLED,
        STOPPING
    }

    private final Services services;
    private final @Nullable ClusterView cluster;
    private @Nullable OtherMembers others;
    private Stage stage = Stage.OPENING;
    private boolean isStarting = true;
    private Condition last = Condition.STARTING;
    /** Made on demand, and dropped at the next look. */
    private @Nullable ServedKeyspaces served;

    private long lookedNanos = System.nanoTime() - FRESH_NANOS;

    public Health(Services services) {
        this.services = services;
        cluster = services.data().cluster();
    }

    /** Before the node starts. */
    public synchronized void compareWith(ClusterNode node, Survey survey) {
        others = new OtherMembers(node, survey, this::ownCondition);
    }

    /** {@code RT.READY}, for balancers that speak RESP. */
    public void register(CommandTable table) {
        table.add("rt.ready", -1, call -> {
                    Condition condition = askedBy(call);
                    if (condition != Condition.READY) {
                        throw new CommandException("NOTREADY " + condition.text());
                    }
                    call.reply().simpleString("READY");
                })
                .flags(NO_AUTH, NOSCRIPT, NO_MULTI, LOADING, STALE, WORKER, SKIP_SLOWLOG, SKIP_MONITOR, ALLOW_BUSY)
                .docs(
                        "ringtail",
                        "0.3.0",
                        "O(N), N partitions",
                        "Tells whether this node can serve and may be counted on.",
                        "[STRICT|KEYSPACE prefix]");
    }

    private Condition askedBy(Call call) {
        if (call.count() == 1) {
            return conditionForAnyKeyspace();
        } else if (call.count() == 2 && call.is(1, "STRICT")) {
            return condition();
        } else if (call.count() == 3 && call.is(1, "KEYSPACE")) {
            return conditionFor(call.bytes(2));
        }
        throw CommandException.SYNTAX;
    }

    /** The node has taken up its place. One that owns partitions by now is no newcomer. */
    public synchronized void started() {
        if (stage == Stage.OPENING) {
            boolean isNew = cluster != null && !(cluster.node().isMember() && owns(cluster.node()));
            stage = isNew ? Stage.FILLING : Stage.LINKING;
        }
    }

    private static boolean owns(ClusterNode node) {
        Topology topology = node.ring().topology();
        int self = topology.indexOf(node.selfId());
        return IntStream.of(topology.owners()).anyMatch(owner -> owner == self);
    }

    public synchronized void stopping() {
        stage = Stage.STOPPING;
    }

    /** Like {@link #condition}, but an active-active keyspace keeps a data center ready in a cut. */
    private synchronized Condition conditionForAnyKeyspace() {
        return despiteCut(condition(), ServedKeyspaces::servesActiveActive);
    }

    /** For the clients of one keyspace: that of the keys with this prefix. */
    public synchronized Condition conditionFor(byte[] prefix) {
        Condition ofAll = condition();
        if (ofAll == Condition.READY && cluster != null) {
            ServedKeyspaces now = served(cluster);
            return now.readsSomeOf(now.keyspaceOf(prefix)) ? Condition.READY : Condition.CUT_OFF;
        }
        return despiteCut(ofAll, now -> now.servesInCut(now.keyspaceOf(prefix)));
    }

    private ServedKeyspaces served(ClusterView cluster) {
        if (served == null) {
            served = new ServedKeyspaces(cluster.node(), cluster.availability());
        }
        return served;
    }

    /** Overlooks a cut if the node serves enough. A handicap still counts. */
    private Condition despiteCut(Condition ofAll, Predicate<ServedKeyspaces> isEnough) {
        if (cluster == null
                || !(ofAll == Condition.CUT_OFF || (ofAll == Condition.STARTING && startsInCut(cluster)))
                || !isEnough.test(served(cluster))) {
            return ofAll;
        }
        return services.data().writeRefusal() != null ? Condition.REFUSING_WRITES : handicap(cluster.node());
    }

    /** A node that starts and misses its own data center may be set up wrongly, and has to stop a rollout. */
    private boolean startsInCut(ClusterView cluster) {
        ClusterNode node = cluster.node();
        return stage != Stage.OPENING
                && node.isMember()
                && node.clock().refusal() == null
                && !reachesMost(node)
                && served(cluster).reachesMostOfDatacenter();
    }

    /** The condition for all keyspaces. A rolling restart waits for it. */
    public synchronized Condition condition() {
        Condition own = ownCondition();
        if (own == Condition.READY || !own.serves()) {
            return own;
        }
        return cluster == null || others == null
                ? own.among(List.of(), 1)
                : own.among(
                        others.conditions(),
                        cluster.node().ring().topology().members().size());
    }

    /** The condition of this node, whatever those of the others are. */
    public synchronized Condition ownCondition() {
        if (stage == Stage.STOPPING) {
            return Condition.STOPPING;
        }
        if (System.nanoTime() - lookedNanos >= FRESH_NANOS) {
            last = look();
            served = null;
            lookedNanos = System.nanoTime();
        }
        return last;
    }

    private Condition look() {
        if (cluster != null && !cluster.node().isMember()) {
            return Condition.NO_MEMBER;
        }
        isStarting = isStarting && !services.ready().get() && (cluster == null || !waitsInVain(cluster));
        if (isStarting) {
            return cluster != null && isSuccessor(cluster.node()) ? Condition.REPLACING : Condition.STARTING;
        }
        if (cluster != null && cluster.node().clock().refusal() != null) {
            return Condition.WRONG_CLOCK;
        }
        if (cluster != null && isCutOff(cluster)) {
            return Condition.CUT_OFF;
        }
        if (services.data().writeRefusal() != null) {
            return Condition.REFUSING_WRITES;
        }
        return cluster == null ? Condition.READY : asReplica(cluster.node());
    }

    /** Whether the start waits for something that the nodes which run already lack as well. */
    private boolean waitsInVain(ClusterView cluster) {
        ClusterNode node = cluster.node();
        if (stage == Stage.OPENING || isSuccessor(node) || !reachesMost(node) || !reachesAllThatAreUp(node)) {
            return false;
        }
        Set<Long> refusing = ClusterView.refusingWrites(node);
        return cluster.availability().gaps().stream()
                .map(gap -> gap.lack().cause())
                .anyMatch(cause -> cause == Availability.Cause.REPLICAS
                        || (cause == Availability.Cause.REFUSALS && !refusing.isEmpty()));
    }

    private static boolean isCutOff(ClusterView cluster) {
        ClusterNode node = cluster.node();
        Topology topology = node.ring().topology();
        List<Availability.Gap> gaps = cluster.availability().gaps().stream()
                .filter(gap -> gap.lack().cause() != Availability.Cause.REFUSALS)
                .toList();
        int unreadable = gaps.stream()
                .filter(gap -> gap.prefix().isEmpty() && gap.lack().stopsReads())
                .mapToInt(Availability.Gap::partitions)
                .sum();
        // All nodes miss a member that is down, and only a local level makes that worse for some of them.
        boolean isAlikeForAll = reachesAllThatAreUp(node)
                && topology.keyspaces().getFirst().readLevel().scope() != ConsistencyLevel.Scope.LOCAL;
        return !gaps.isEmpty() && (!reachesMost(node) || (unreadable == topology.partitions() && !isAlikeForAll));
    }

    private static boolean reachesMost(ClusterNode node) {
        return node.ring().topology().electorate().isQuorum(id -> reaches(node, id));
    }

    private static boolean reachesAllThatAreUp(ClusterNode node) {
        return node.ring().topology().members().stream()
                .allMatch(each -> reaches(node, each.id()) || node.liveness().isDown(each.id()));
    }

    /** Links break long before gossip calls a member down. Gossip stands in while members are too old for leaders. */
    public static boolean reaches(ClusterNode node, long memberId) {
        return node.leadership().isActive()
                ? node.leadership().reaches(memberId)
                : !node.liveness().isDown(memberId);
    }

    private Condition asReplica(ClusterNode node) {
        Condition condition = handicap(node);
        if (condition == Condition.READY || condition == Condition.UNREACHED) {
            stage = condition == Condition.READY ? Stage.SETTLED : Stage.LINKING;
        }
        return condition;
    }

    private Condition handicap(ClusterNode node) {
        if (node.partitionsCatchingUp() > 0) {
            return Condition.CATCHING_UP;
        }
        if (isSuccessor(node) || (stage.compareTo(Stage.FILLING) <= 0 && awaitsPartitions(node))) {
            return Condition.FILLING;
        }
        return stage == Stage.SETTLED || isLinked(node) ? Condition.READY : Condition.UNREACHED;
    }

    private static boolean isSuccessor(ClusterNode node) {
        return node.ring().topology().transition().isSuccessor(node.selfId());
    }

    private static boolean awaitsPartitions(ClusterNode node) {
        Topology topology = node.ring().topology();
        return topology.transition().isReceiving(node.selfId())
                || TransitionGoal.of(topology).needs(node.selfId(), node.liveness()::isDown);
    }

    private static boolean isLinked(ClusterNode node) {
        Leadership leadership = node.leadership();
        return !leadership.isActive()
                || node.ring().topology().members().stream()
                        .map(Member::id)
                        .filter(id -> !node.liveness().isDown(id))
                        .allMatch(id -> leadership.reaches(id) && leadership.isReachedBy(id));
    }
}
