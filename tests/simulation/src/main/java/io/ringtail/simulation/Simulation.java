package io.ringtail.simulation;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.simulation.check.BoundsKept;
import io.ringtail.simulation.check.Convergence;
import io.ringtail.simulation.check.EveryIncrementCounts;
import io.ringtail.simulation.check.FinalState;
import io.ringtail.simulation.check.Held;
import io.ringtail.simulation.check.HintsDrained;
import io.ringtail.simulation.check.HintsReachAllReplicas;
import io.ringtail.simulation.check.History;
import io.ringtail.simulation.check.InSyncMeansEqual;
import io.ringtail.simulation.check.InodeState;
import io.ringtail.simulation.check.NoIncrementIsLost;
import io.ringtail.simulation.check.NoLiveInodeIsFreed;
import io.ringtail.simulation.check.NothingAcknowledgedIsLost;
import io.ringtail.simulation.check.NothingInvented;
import io.ringtail.simulation.check.NothingLeaked;
import io.ringtail.simulation.check.NothingShadowed;
import io.ringtail.simulation.check.NothingStale;
import io.ringtail.simulation.check.Operation;
import io.ringtail.simulation.check.OrphansAreFreed;
import io.ringtail.simulation.check.ReadsNeverGoBack;
import io.ringtail.simulation.check.RingAgreement;
import io.ringtail.simulation.check.SiblingsAreKept;
import io.ringtail.simulation.check.Version;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.check.WalksMeetEveryKey;
import io.ringtail.simulation.world.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run: a cluster forms, clients work while faults happen, the faults end, everything comes to rest, every key is
 * read a last time, and what was seen is checked.
 *
 * <p>The same seed, options and code give the same run. Confined to one thread; {@link #run} is called once.
 */
public final class Simulation {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SKEW_MAX_MILLIS = 240_000;
    private static final int STEPS_BETWEEN_STAMP_CHECKS = 8;
    private static final int LAST_READ_ATTEMPTS = 20;
    private static final int FORMS_IN_TROUBLE_ONE_IN = 3;
    private static final long FORMING_NANOS = 3 * SECOND;
    private static final int DUPLICATES_ONE_IN = 3;
    private static final double DUPLICATES_MAX = 0.05;
    private static final int SINGLE_NODE_ONE_IN = 6;

    /** No clock jumps: a single node shows an expired key again when its clock is set back. */
    private static final Set<Fault.Kind> OF_SINGLE_NODE = EnumSet.of(Fault.Kind.CRASH, Fault.Kind.POWER_LOSS,
            Fault.Kind.PAUSE, Fault.Kind.SLOW_NODE, Fault.Kind.DISK_STALL, Fault.Kind.DISK_FULL);

    /** These rely on what links promise: each message arrives once, and in its order. */
    private static final Set<MessageType> SENT_ONCE = EnumSet.of(
            MessageType.FORWARD, MessageType.JOBS, MessageType.SUBMIT, MessageType.PROPOSE, MessageType.LOCK,
            MessageType.BUNDLE);

    private final SimulationOptions options;
    private final SyncPolicy syncPolicy;
    private final Deployment deployment;
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final History history = new History();
    private final BoundsKept bounds = new BoundsKept();
    private final Workload workload;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private final List<Operation> lastReads = new ArrayList<>();
    private final int nodes;
    private final boolean hasDatacenters;
    private final long skewMaxMillis;
    private final RandomGenerator random;
    private final List<Fault> faults = new ArrayList<>();
    private @Nullable FinalState stateBeforeReads;
    private @Nullable List<String> walked;
    private int strictCommands;
    private int steps;
    private boolean hasUnequalStamps;
    private final Map<String, Long> everSettled = new HashMap<>();

    public Simulation(long seed, SimulationOptions options, NodeFactory factory) {
        this(seed, options, factory, SyncPolicy.ALWAYS, StrictWorkload.Kind.FAMILIES, false);
    }

    private Simulation(
            long seed,
            SimulationOptions options,
            NodeFactory factory,
            SyncPolicy syncPolicy,
            StrictWorkload.Kind kind,
            boolean wantsHome) {
        this.options = options;
        this.syncPolicy = syncPolicy;
        this.world = new SimulatedWorld(seed);
        this.random = world.newRandom();
        this.nodes = options.nodes() == 0 ? 3 + random.nextInt(4) : options.nodes();
        boolean clocksAgree = random.nextInt(4) == 0 || !options.faults().contains(Fault.Kind.CLOCK_JUMP);
        this.skewMaxMillis = clocksAgree ? 0 : 1 + random.nextLong(SKEW_MAX_MILLIS);
        this.workload = new Workload(random, nodes, datacenters(seed), (seed & 16) == 0, seed % 5 < 2);
        this.hasDatacenters = datacenters(seed) != Workload.Datacenters.NONE;
        this.deployment = kind.compareTo(StrictWorkload.Kind.SEARCH) >= 0
                ? Deployment.withSearch(new SplittableRandom(seed), syncPolicy)
                : Deployment.draw(new SplittableRandom(seed), nodes, syncPolicy);
        List<String> home = wantsHome && hasDatacenters && !deployment.isMixed()
                ? List.of(Workload.datacenterName((int) (seed & 1)))
                : List.of();
        this.cluster = new SimulatedCluster(
                world,
                factory,
                options,
                (kind == StrictWorkload.Kind.QUOTA
                                ? QuotaClients.withQuota(workload.keyspaces())
                                : workload.keyspaces())
                        .stream().map(each -> each.withHome(home)).toList(),
                workload.leastMembers(),
                1 + random.nextInt(2),
                mending(seed),
                deployment);
    }

    /** The kinds that there can be in this run. */
    private EnumSet<Fault.Kind> kinds() {
        EnumSet<Fault.Kind> kinds = EnumSet.noneOf(Fault.Kind.class);
        options.faults().stream().filter(kind -> hasDatacenters || !kind.isOfDatacenter()).forEach(kinds::add);
        boolean hasOneCopy =
                nodes == 1 || workload.keyspaces().stream().anyMatch(each -> each.replicationFactor() == 1);
        if (syncPolicy != SyncPolicy.ALWAYS && (hasOneCopy || deployment.isMixed()) && !mayLoseWrites()) {
            // Nobody has what a single replica forgets, and older versions count a replica that has forgotten.
            kinds.removeAll(Set.of(Fault.Kind.POWER_LOSS, Fault.Kind.DATACENTER_DEATH));
        }
        if (nodes == 1) {
            kinds.retainAll(OF_SINGLE_NODE);
        }
        if (nodes == 1 && syncPolicy != SyncPolicy.ALWAYS) {
            // Reads show a write that a full disk has refused, and a crash then loses that write.
            kinds.remove(Fault.Kind.DISK_FULL);
        }
        return kinds;
    }

    /** An index that is ahead of its store shows best where no other replica brings the lost writes back. */
    private boolean mayLoseWrites() {
        return deployment.hasSearch() && nodes == 1 && syncPolicy != SyncPolicy.ALWAYS;
    }

    /**
     * Of eight seeds two have two data centers, one of them with replicas that compare what they hold, where the nodes
     * go by them and each can have two.
     */
    private Workload.Datacenters datacenters(long seed) {
        boolean has = ((seed & 7) == 3 || (seed & 7) == 6) && nodes >= 4;
        return !has ? Workload.Datacenters.NONE : (seed & 8) == 0 ? Workload.Datacenters.COUNTED_TOGETHER : Workload.Datacenters.COUNTED_EACH;
    }

    /** Lives the whole run. */
    public SimulationResult run() {
        return run(() -> {
            work();
            settle();
            readLast();
            rest();
            walk();
            check();
        });
    }

    /** Lives a shorter run than {@link #run}, with as many faults, that checks linearizability. */
    public static SimulationResult runStrict(long seed, SimulationOptions options, NodeFactory factory) {
        return runStrict(seed, options, factory, FaultPlan::drawAmbushes);
    }

    /** @param aimed the faults of two runs in three */
    static SimulationResult runStrict(
            long seed, SimulationOptions options, NodeFactory factory, FaultPlan.Ambushes aimed) {
        RandomGenerator choices = new SplittableRandom(seed).split();
        boolean isSingle = choices.nextInt(SINGLE_NODE_ONE_IN) == 0 && options.nodes() == 0;
        SyncPolicy syncPolicy = choices.nextBoolean() ? SyncPolicy.ALWAYS : SyncPolicy.EVERYSEC;
        StrictWorkload.Kind workload = WorkloadChoice.of(seed, options.workloads(), choices);
        Simulation simulation = new Simulation(
                seed, isSingle ? options.withNodes(1) : options, factory, syncPolicy, workload, seed % 3 != 0);
        return simulation.run(() -> simulation.workStrictly(workload, aimed));
    }

    /** Mostly the feed begins before the faults. One that begins among them may lack the positions of some members. */
    private FeedClients beginFeed(Connections connections, Pacing pacing) {
        FeedClients feed = new FeedClients(world, connections, pacing);
        if (random.nextInt(4) != 0 && runUntil(feed::hasBegun)) {
            feed.forbidResetsUnless(this::mayLoseLists);
        }
        return feed;
    }

    /** A feed survives any crashes, and the loss of one list if each key has another replica. */
    private boolean mayLoseLists() {
        long lost = faults.stream()
                .filter(fault -> fault.kind() == Fault.Kind.DISK_FULL || fault.kind() == Fault.Kind.LEAVE)
                .count();
        boolean hasOneCopy = nodes == 1 || workload.keyspaces().getFirst().replicationFactor() == 1;
        boolean hasMoves = faults.stream().anyMatch(fault -> fault.kind().changesMembers());
        return Program.hasSmallLists(world.seed()) || (hasOneCopy ? lost > 0 || hasMoves : lost > 1);
    }

    private void workStrictly(StrictWorkload.Kind kind, FaultPlan.Ambushes aimed) {
        long nanos = options.faultSeconds() * SECOND / 3;
        boolean ambushes = random.nextInt(3) != 0;
        Connections connections = new Connections(world, cluster);
        if (random.nextInt(3) == 0) {
            // Early, for partitions begin to move only when the members have been the same for a while.
            StrictWorkload early = new FamilyClients(world, new Pacing(world, cluster, connections), "early-", false);
            early.stop();
            runUntil(early::isDone);
            EnumSet<Fault.Kind> changes = kinds();
            changes.removeIf(fault -> !fault.changesMembers());
            suffer(FaultPlan.draw(random, 1, world.nowNanos(), world.nowNanos() + STEP_NANOS, changes));
            runFor(SECOND);
        }
        Pacing ofFeed = kind == StrictWorkload.Kind.FEED ? new Pacing(world, cluster, connections) : null;
        FeedClients feed = ofFeed == null ? null : beginFeed(connections, ofFeed);
        runFor(SECOND / 2);
        long from = world.nowNanos();
        suffer(ambushes && nodes > 1
                ? aimed.draw(random, nodes, from, from + nanos, kinds())
                : FaultPlan.draw(random, nodes, from, from + nanos, kinds()));
        Pacing pacing = ofFeed == null ? new Pacing(world, cluster, connections) : ofFeed;
        StrictWorkload clients = switch (kind) {
            case FAMILIES -> new FamilyClients(world, pacing, "", false);
            case HOT_KEYS -> new HotKeyClients(world, connections, pacing);
            case QUEUES -> new QueueClients(world, connections, pacing);
            case LONG_COMMANDS -> new FamilyClients(world, pacing, "", true);
            case FOLLOWER -> new FollowerClients(world, cluster, connections, pacing);
            case QUOTA -> new QuotaClients(world, cluster, connections, pacing);
            case FEED -> Objects.requireNonNull(feed);
            case SEARCH ->
                new SearchClients(
                        world,
                        cluster,
                        connections,
                        pacing,
                        faults.stream()
                                .filter(fault -> mayLoseWrites() && fault.kind() == Fault.Kind.POWER_LOSS)
                                .toList());
        };
        for (int i = 0; i < options.clients(); i++) {
            clients.addClient();
        }
        List<StrictWorkload> all = new ArrayList<>(List.of(clients));
        // A power cut may take the only copy of a weak write's pages.
        if (nodes > 1 && syncPolicy == SyncPolicy.ALWAYS && !clients.clearsDatabase()) {
            all.add(new WeakWriters(world, connections, pacing));
            all.getLast().addClient();
            all.getLast().addClient();
        }
        runFor(nanos);
        cluster.heal();
        pacing.stop();
        all.forEach(StrictWorkload::stop);
        runUntil(() -> {
            connections.endOrphans();
            return all.stream().allMatch(StrictWorkload::isDone) && connections.areIdle()
                    && NothingLeaked.check(leftovers()).isEmpty()
                    && OrphansAreFreed.check(InodeCensus.of(cluster)).isEmpty();
        });
        all.forEach(each -> violations.addAll(each.check()));
        violations.addAll(connections.check(hasFaults() || kind == StrictWorkload.Kind.LONG_COMMANDS));
        InodeState inodes = InodeCensus.of(cluster);
        violations.addAll(NoLiveInodeIsFreed.check(inodes));
        violations.addAll(OrphansAreFreed.check(inodes));
        if (!clients.isDone()) {
            violations.add(new Violation("HealedClusterServes", "strict keys", "the last reads fail", List.of()));
        }
        violations.addAll(NothingLeaked.check(leftovers()));
        strictCommands = connections.sentCount();
    }

    private Map<Integer, Map<String, Long>> leftovers() {
        return ofEachNode(SimulatedNode::leftovers);
    }

    private <T> Map<Integer, T> ofEachNode(Function<SimulatedNode, T> question) {
        Map<Integer, T> answers = new TreeMap<>();
        cluster.staying().forEach((index, node) -> answers.put(index, question.apply(node)));
        return answers;
    }

    private SimulationResult run(Runnable onceFormed) {
        try {
            if (form()) {
                if (nodes == 3 && world.seed() % 2 == 0 && options.flaws().isEmpty()) {
                    boolean ignored = SoleLead.bringAbout(world, cluster.serving().values());
                }
                onceFormed.run();
            }
            world.witnesses().checkAgreed();
        } catch (RuntimeException | AssertionError e) {
            violations.add(thrown(e));
        } finally {
            cluster.close();
        }
        int operations = history.operations().size() + strictCommands;
        return new SimulationResult(
                world.seed(), nodes, operations, history, deployment.toString(), faults, violations,
                world.eventsRun(), world.traceHash());
    }

    private static Violation thrown(Throwable e) {
        StringBuilder what = new StringBuilder(e.toString());
        for (StackTraceElement element : e.getStackTrace()) {
            what.append("\n    at ").append(element);
        }
        return new Violation("NothingThrows", "the run", what.toString(), List.of());
    }

    private boolean form() {
        cluster.start(nodes, skewMaxMillis);
        if (random.nextInt(FORMS_IN_TROUBLE_ONE_IN) == 0) {
            // Nobody forgets anything meanwhile: what a node that is no member yet has on its disk is nobody's
            // business.
            EnumSet<Fault.Kind> allowed = kinds();
            allowed.removeIf(kind -> kind.canForget() || kind.changesMembers());
            suffer(FaultPlan.draw(random, nodes, world.nowNanos(), world.nowNanos() + FORMING_NANOS, allowed));
            runFor(FORMING_NANOS);
            cluster.heal();
        }
        if (runUntil(() -> cluster.isReady() && cluster.agrees())) {
            return true;
        }
        violations.add(new Violation(
                "ClusterForms", "all nodes", "not all serve, with one topology, after " + options.settleSeconds() + " s", List.of()));
        violations.addAll(RingAgreement.check(cluster.adoptions(), List.of()));
        return false;
    }

    private void suffer(List<Fault> more) {
        faults.addAll(more);
        for (Fault fault : more) {
            world.after(fault.atNanos() - world.nowNanos(), () -> cluster.suffer(fault));
        }
    }

    private boolean hasFaults() {
        return !faults.isEmpty() || skewMaxMillis != 0;
    }

    private void work() {
        long from = world.nowNanos();
        long until = from + options.faultSeconds() * SECOND;
        // Now and then everything goes well: then counters must be exact.
        if (random.nextInt(8) != 0) {
            suffer(FaultPlan.draw(random, nodes, from, until, kinds()));
        }
        boolean hasFaults = hasFaults();
        if (hasFaults && random.nextInt(DUPLICATES_ONE_IN) == 0) {
            double probability = random.nextDouble() * DUPLICATES_MAX;
            world.network().duplicate(probability, type -> !SENT_ONCE.contains(MessageType.of(type)));
        }
        for (int i = 0; i < options.clients(); i++) {
            SimulatedClient client = new SimulatedClient(world, cluster, workload, history, i);
            clients.add(client);
            client.run();
        }
        runFor(until - from);
        clients.forEach(SimulatedClient::stop);
        world.network().duplicate(0, type -> false);
        cluster.heal();
    }

    /**
     * Waits until all serve, agree, and nobody keeps hints; when it lasts too long the checkers will say what is wrong.
     */
    private void settle() {
        runUntil(() -> cluster.isReady()
                && cluster.agrees()
                && clients.stream().allMatch(SimulatedClient::isIdle)
                && hasNoHints());
        runFor(2 * SECOND);
        if (mending(world.seed()).repairs()) {
            awaitConvergence();
        }
        if (nobodyForgets()) {
            stateBeforeReads = finalState();
        }
    }

    /** Nobody reads anything meanwhile: what replicas have missed they find out by comparing. */
    private void awaitConvergence() {
        long until = world.nowNanos() + options.settleSeconds() * SECOND;
        List<Violation> differences = differences();
        while (!differences.isEmpty() && world.nowNanos() < until) {
            runFor(SECOND / 2);
            differences = differences();
        }
        differences.forEach(each ->
                violations.add(new Violation("ConvergenceWithoutReads", each.subject(), each.what(), each.evidence())));
    }

    private List<Violation> differences() {
        FinalState state = finalState();
        return Convergence.check(state, keysAndMembers(state));
    }

    /**
     * Members of sets are read, and mended, by nobody: where replicas do not compare, only hints bring them what they
     * have missed.
     */
    private Set<String> keysAndMembers(FinalState state) {
        Set<String> names = new TreeSet<>(workload.keys());
        if (!mending(world.seed()).repairs() && !nobodyForgets()) {
            return names;
        }
        state.contents().values().forEach(ofNode -> ofNode.keySet().stream().filter(Held::isMember).forEach(names::add));
        return names;
    }

    /**
     * Nor whoever takes a partition over from a node that was away meanwhile, and comes back with a write that it
     * acknowledged alone in a sloppy keyspace: hints are for those who kept the key then.
     */
    private boolean nobodyForgets() {
        return faults.stream().noneMatch(fault -> fault.kind().canForget() || fault.kind().changesMembers());
    }

    /** Reads every key once by a majority and once from all replicas, each through some node. */
    private void readLast() {
        SimulatedClient client = new SimulatedClient(world, cluster, workload, history, options.clients());
        for (String key : workload.keys()) {
            readLast(client, key, ConsistencyLevel.QUORUM);
            readLast(client, key, ConsistencyLevel.ALL);
        }
    }

    private void readLast(SimulatedClient client, String key, ConsistencyLevel level) {
        List<Operation> over = new ArrayList<>();
        for (int attempt = 0; attempt < LAST_READ_ATTEMPTS; attempt++) {
            over.clear();
            if (client.ask(workload.read(key, level), cluster.drawStaying(random), over::add)) {
                runUntil(() -> !over.isEmpty());
                if (over.getFirst().isOk()) {
                    lastReads.add(over.getFirst());
                    return;
                }
            }
            runFor(SECOND / 2);
        }
        violations.add(new Violation(
                "HealedClusterServes", key, "no read at " + level + " succeeds in " + LAST_READ_ATTEMPTS + " attempts", over));
    }

    private void rest() {
        runFor(2 * SECOND);
        runUntil(this::hasNoHints);
    }

    /** Walks all keys once through some node, now that all replicas have all and nothing changes. */
    private void walk() {
        SimulatedNode node = Objects.requireNonNull(cluster.node(cluster.drawStaying(random)));
        List<@Nullable List<String>> over = new ArrayList<>();
        node.walk(ConsistencyLevel.QUORUM, over::add);
        boolean ended = runUntil(() -> !over.isEmpty());
        walked = ended ? over.getFirst() : null;
        if (walked == null) {
            violations.add(new Violation("HealedClusterServes", "all keys", "a walk over them does not succeed", List.of()));
        }
    }

    private boolean hasNoHints() {
        return cluster.staying().values().stream().allMatch(node -> node.hintCount() == 0);
    }

    // ---- time

    private void runFor(long nanos) {
        long until = world.nowNanos() + nanos;
        while (world.nowNanos() < until) {
            step(Math.min(until, world.nowNanos() + STEP_NANOS));
        }
    }

    /**
     * Lets time pass until {@code condition} holds; false when it has not after the time in which a cluster is to
     * settle.
     */
    private boolean runUntil(BooleanSupplier condition) {
        long until = world.nowNanos() + options.settleSeconds() * SECOND;
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() >= until) {
                return false;
            }
            step(world.nowNanos() + STEP_NANOS);
        }
        return true;
    }

    private void step(long untilNanos) {
        world.runUntil(untilNanos);
        cluster.observeTopologies();
        cluster.serving().forEach((index, node) -> bounds.observe(index, node.gauges()));
        // Documents are large, so comparing them all would take most of a run's time.
        int stepsBetween = STEPS_BETWEEN_STAMP_CHECKS * (deployment.hasSearch() ? 8 : 1);
        if (++steps % stepsBetween == 0 && !hasUnequalStamps && nodes > 1) {
            hasUnequalStamps = violations.addAll(InSyncMeansEqual.check(stampedReplicas()));
        }
    }

    private List<InSyncMeansEqual.Replica> stampedReplicas() {
        List<InSyncMeansEqual.Replica> replicas = new ArrayList<>();
        cluster.serving().forEach((index, node) ->
                replicas.add(new InSyncMeansEqual.Replica(index, node.stampPositions(), node::stamp, contents(node))));
        return replicas;
    }

    // ---- verdicts

    private void check() {
        FinalState state = finalState();
        violations.addAll(NothingInvented.check(history));
        violations.addAll(NothingStale.check(history));
        violations.addAll(ReadsNeverGoBack.check(history));
        violations.addAll(NothingShadowed.check(history, state));
        violations.addAll(NothingAcknowledgedIsLost.check(history, state));
        violations.addAll(SiblingsAreKept.check(history, state));
        violations.addAll(EveryIncrementCounts.check(history, state));
        violations.addAll(Convergence.check(state, keysAndMembers(state)));
        violations.addAll(HintsDrained.check(ofEachNode(SimulatedNode::hintCount)));
        if (stateBeforeReads != null && !mending(world.seed()).repairs()) {
            violations.addAll(HintsReachAllReplicas.check(history, stateBeforeReads));
        }
        violations.addAll(bounds.check());
        List<RingAgreement.Adoption> last = new ArrayList<>();
        cluster.staying().forEach((index, node) -> last.add(cluster.adoption(index, node)));
        violations.addAll(RingAgreement.check(cluster.adoptions(), last));
        violations.addAll(NothingLeaked.check(leftovers()));
        if (walked != null) {
            violations.addAll(WalksMeetEveryKey.check(walked, state));
        }
        if (!hasFaults() && !history.hasClearings()) {
            violations.addAll(NoIncrementIsLost.check(history, state));
        }
    }

    private static Mending mending(long seed) {
        return seed % 2 != 0 ? Mending.HINTS : seed % 6 == 0 ? Mending.REPAIR : Mending.HINTS_AND_REPAIR;
    }

    private long settledThroughHlc(String key) {
        // Nodes begin to settle anew when a partition moves, but what one of them has forgotten stays forgotten.
        long latest = everSettled.getOrDefault(key, 0L);
        for (int i = 0; i < cluster.size(); i++) {
            SimulatedNode node = cluster.isGone(i) ? null : cluster.node(i);
            long known = node == null ? 0 : node.settledThroughHlc(key);
            latest = Long.compareUnsigned(known, latest) > 0 ? known : latest;
        }
        everSettled.put(key, latest);
        return latest;
    }

    /**
     * What a node holds of the keys there may be, without what only makes values large; what was cleared counts as
     * deleted then. Left out is what any node knows to be forgotten: it may be dropped at one replica and not yet at
     * another.
     */
    private Map<String, Held> contents(SimulatedNode node) {
        Map<String, Held> contents = new TreeMap<>();
        long clearedHlc = node.store().floor(0);
        Version cleared = clearedHlc == 0 ? null : new Version(clearedHlc, ReplicaData.FLOOR_ACTOR);
        if (cleared != null) {
            workload.keys().forEach(key -> contents.put(key, Held.NOTHING.above(cleared)));
        }
        Map<String, Held> held = node.contents();
        held.forEach((key, ofKey) -> {
            Held header = Held.isMember(key) ? held.get(Held.keyOf(key)) : null;
            if (node.beyond(settledThroughHlc(key), key, ofKey, header) instanceof Held left) {
                String value = ofKey.value();
                contents.put(key, left.withValue(value == null ? null : Workload.unpadded(value)).above(cleared));
            }
        });
        return contents;
    }

    private FinalState finalState() {
        Map<Long, Integer> indexes = new HashMap<>();
        Map<Integer, Map<String, Held>> contents = new TreeMap<>();
        for (int i = 0; i < cluster.size(); i++) {
            if (cluster.isGone(i)) {
                continue;
            }
            SimulatedNode node = Objects.requireNonNull(cluster.node(i));
            indexes.put(node.memberId(), i);
            contents.put(i, contents(node));
        }
        SimulatedNode any = Objects.requireNonNull(cluster.node(cluster.drawStaying(random)));
        Map<String, List<Integer>> replicas = new TreeMap<>();
        for (String key : workload.keys()) {
            List<Integer> ofKey = new ArrayList<>();
            for (long id : any.replicas(key.getBytes(StandardCharsets.UTF_8))) {
                ofKey.add(Objects.requireNonNull(indexes.get(id)));
            }
            replicas.put(key, ofKey);
        }
        return new FinalState(replicas, contents, lastReads, cluster.highestWallMillis());
    }
}
