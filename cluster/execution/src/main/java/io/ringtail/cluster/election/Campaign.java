package io.ringtail.cluster.election;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replication.EntryLog;
import io.ringtail.cluster.replication.OpenProposals;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Routes;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.shard.Status;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Decides when this node stands for a shard and when it gives one up, and keeps the {@link Routes}. Nothing here is
 * needed for safety: links and timers say when to try, and only promises decide.
 *
 * <p>A leader that is not the {@link Choice} any more grants no locks, waits until its locks are free, and withdraws
 * its claim. So a planned change fails no command.
 *
 * <p>Confined to the node's first event loop, but for the methods that say otherwise.
 */
public final class Campaign {

    static final long TICK_MILLIS = 50;

    private static final long DRAIN_LOOK_MILLIS = 2;
    /** In a planned change a voter refuses only while it is a moment behind, so the first waits are short. */
    private static final long RETRY_MILLIS_MIN = 10;

    private static final long RETRY_MILLIS_MAX = 320;

    /** How long another replica has to be the better leader. Members do not see a death at the same moment. */
    private static final long OUTRANKED_MILLIS = 150;
    /** How long a leader that is as fit as its successor waits for that to come into sync. */
    private static final long SUCCESSOR_MILLIS = 60_000;

    /** How long shards are without a leader before all statuses are exchanged anew, at first and at most. */
    private static final long RECHECK_MILLIS = 250;
    private static final long RECHECK_MILLIS_MAX = 2000;

    private final Candidate candidate;
    private final Candidacy candidacy;
    private final ShardLoop at;
    private final LocalShards node;
    private final EntryLog log;
    private final BooleanSupplier isMember;
    private final OpenProposals openProposals;
    private final SilentLeaders silentLeaders;
    private final Reelection reelection;
    private final Demand demand;
    private final RoutedClients routedClients;
    private final OwnLoad load;
    private final SplittableRandom random;
    private final AtomicBoolean plansSoon = new AtomicBoolean();
    private final Successors successors;
    private final Map<Shard, Tenure> tenures = new LinkedHashMap<>();

    /** When this node first stood for the shards that have had no leader since. */
    private final Map<Shard, Long> firstStoodNanos = new HashMap<>();

    private final Set<Long> informed = new HashSet<>();
    private volatile Status own = Status.UNKNOWN;
    private volatile boolean isStopped;
    private Status announced = Status.UNKNOWN;
    private boolean isUnsettled = true;
    private boolean looksAtLocksSoon;
    private boolean wantsAllStatuses;

    /** 0 while every shard has a leader. */
    private volatile long recheckMillis;

    private long recheckNanos;
    private long durablePosition;
    private long slowFromNanos;

    public Campaign(Candidate candidate, Candidacy candidacy, BooleanSupplier isMember, int soleLeaderRate) {
        this.candidate = candidate;
        this.candidacy = candidacy;
        this.at = candidate.at();
        this.log = candidate.log();
        this.node = at.node;
        this.isMember = isMember;
        openProposals = new OpenProposals(at, log, TICK_MILLIS);
        silentLeaders = new SilentLeaders(at, candidacy);
        reelection = new Reelection(at);
        demand = new Demand(at, candidacy, ShardLoop::ownCommands);
        routedClients = new RoutedClients(at, candidacy);
        load = new OwnLoad(at, candidacy, soleLeaderRate);
        successors = new Successors(at, this::planSoon);
        random = new SplittableRandom(node.proposalIds.get());
    }

    /** For any thread. */
    public void stop() {
        isStopped = true;
    }

    public void tick() {
        if (isStopped) {
            return;
        }
        at.loop.scheduleTick(this::tick, TICK_MILLIS);
        if (recheckMillis > 0 && at.isPast(recheckNanos)) {
            recheck();
        } else if (isUnsettled || !own.equals(status(own.claims()))) {
            plan();
        }
        openProposals.look();
        silentLeaders.look();
        reelection.look();
        node.unfit.pass(at.loop.nanoTime());
    }

    /**
     * A status is told only when it changes. But a connection that has been replaced can still deliver an older one,
     * which hides the claims of the latest.
     */
    private void recheck() {
        recheckIn(Math.min(RECHECK_MILLIS_MAX, 2 * recheckMillis));
        informed.clear();
        wantsAllStatuses = true;
        plan();
        wantsAllStatuses = false;
    }

    private void recheckIn(long millis) {
        recheckMillis = millis;
        recheckNanos = at.nanosIn(millis);
    }

    /** For any thread: the members that the first loop has reached a moment ago. */
    public Set<Long> lastReached() {
        return own.reached();
    }

    /** For any thread: whether shards have been without a leader for longer than an election takes. */
    public boolean missesLeadersForLong() {
        return recheckMillis > RECHECK_MILLIS;
    }

    public void linkChanged(long memberId) {
        // It may have been started again.
        candidacy.statuses.remove(memberId);
        node.setActive(areAllNew());
        tellAgain(memberId);
    }

    /** For any thread. */
    public void tellAgain(long memberId) {
        at.loop.execute(() -> {
            informed.remove(memberId);
            planSoon();
        });
    }

    /** For any thread. */
    public void planSoon() {
        if (plansSoon.compareAndSet(false, true)) {
            at.loop.execute(() -> {
                plansSoon.set(false);
                plan();
            });
        }
    }

    private Status status(List<Claim> claims) {
        Set<Long> reached = reached();
        int linked = 0;
        for (Long member : reached) {
            linked += candidacy.statuses.getOrDefault(member, Status.UNKNOWN).reached().contains(node.selfId) ? 1 : 0;
        }
        // A node with a full disk leads only if no replica is better: somebody has to commit removals.
        boolean lacksRoom = node.store.lacksRoom();
        int level = demand.level();
        return new Status(isFit(), isSlow() || lacksRoom, lacksRoom, candidacy.isWarmingUp, level,
                routedClients.prevail(level, reached), load.offersToLeadAlone(level), linked, reached, claims);
    }

    private boolean isFit() {
        return !candidacy.isRetiring && isMember.getAsBoolean() && node.store.refusal(WriteKind.URGENT) == null
                && node.clock.refusal() == null;
    }

    private boolean isSlow() {
        if (node.store.durablePosition() != durablePosition || node.store.durabilityToAwait(true) == 0) {
            durablePosition = node.store.durablePosition();
            slowFromNanos = at.nanosIn(node.options.writeTimeoutMillis() / 2);
        }
        return candidacy.isWarmingUp || node.store.refusal() != null || at.isPast(slowFromNanos)
                || HybridLogicalClock.millis(node.refusedHlc()) > node.clock.nowMillis();
    }

    private Set<Long> reached() {
        Set<Long> reached = new HashSet<>();
        for (Member member : node.ringView.ring().topology().members()) {
            if (at.speaksWith(member.id())) {
                reached.add(member.id());
            }
        }
        return reached;
    }

    /** A member that has not been reached yet does not count as old: it may be down for good. */
    private boolean areAllNew() {
        return node.protocolVersion >= ProtocolVersion.LEADERS && !node.has(Flaw.NO_LEADERS)
                && node.ringView.ring().topology().members().stream()
                        .mapToInt(member -> at.calls.version(member.id()))
                        .allMatch(version -> version == 0 || version >= ProtocolVersion.LEADERS);
    }

    private void plan() {
        if (isStopped) {
            return;
        }
        isUnsettled = false;
        node.setActive(areAllNew());
        node.unapplied.ignore(!node.isActive() || node.has(Flaw.READ_PASSES_ENTRY));
        own = status(List.of());
        if (node.ringView.ring().hasOnly(node.selfId) && tenures.isEmpty() && log.isEmpty()) {
            recheckMillis = 0;
            return;
        }
        Shards shards = node.shards();
        routedClients.map(shards, own.reached());
        Map<Long, Status> statuses = new TreeMap<>(candidacy.statuses);
        node.locked(() -> learn(shards, statuses.values()));
        statuses.keySet().retainAll(own.reached());
        statuses.put(node.selfId, own);
        node.unfit.look(statuses, at.loop.nanoTime());
        node.setFull(statuses.entrySet().stream()
                .filter(each -> each.getValue().mayLackRoom())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
        Choice choice = new Choice(shards.ring, statuses);
        List<Claim> claims = review(shards, choice);
        own = own.withClaims(claims);
        statuses.put(node.selfId, own);
        Routes routes = new Routes(node.shardCount());
        forEachClaim(shards, statuses.values(), routes::add);
        routes.complete(shards);
        node.primaries.look(shards, routes, own.reached(), at.loop.nanoTime());
        node.setRoutes(routes);
        firstStoodNanos.keySet().removeIf(shard -> routes.of(shard) != null);
        if (node.leaderlessCount() == 0) {
            recheckMillis = 0;
        } else if (recheckMillis == 0) {
            recheckIn(RECHECK_MILLIS);
        }
        announce();
        statuses.forEach((member, status) -> tellIfDeposed(shards, member, status));
        BitSet resharding = resharding(shards, statuses.values());
        stand(
                shards,
                shards.seats.stream()
                        .filter(seat -> !resharding.get(seat.shard().partition()))
                        .filter(seat -> node.isActive()
                                && routes.of(seat.shard()) == null
                                && !tenures.containsKey(seat.shard()))
                        .filter(seat -> choice.of(seat) == node.selfId)
                        .map(Shards.Seat::shard)
                        .toList());
    }

    /** The partitions in which a leader of the former shards still lets its commands end. */
    private static BitSet resharding(Shards shards, Collection<Status> statuses) {
        BitSet partitions = new BitSet();
        long since = shards.ring.topology().shardsEpoch();
        if (since > 0) {
            statuses.stream()
                    .flatMap(status -> status.claims().stream())
                    .filter(claim -> claim.epoch() < since)
                    .forEach(claim -> partitions.set(Shard.partitionOf(claim.shardId())));
        }
        return partitions;
    }

    private static void forEachClaim(Shards shards, Collection<Status> statuses, BiConsumer<Shard, Claim> taker) {
        for (Status status : statuses) {
            for (Claim claim : status.claims()) {
                Shard shard = shards.of(claim.shardId());
                if (shard != null) {
                    taker.accept(shard, claim);
                }
            }
        }
    }

    /** A claim proves that its term is established. */
    private void learn(Shards shards, Collection<Status> statuses) {
        boolean[] isNews = {false};
        forEachClaim(shards, statuses, (shard, claim) -> {
            shard.claimed(claim.term());
            isNews[0] |= !shards.mayChangeBy(claim.epoch()) && log.establish(shard, claim.term());
        });
        if (isNews[0]) {
            log.termsChanged();
        }
    }

    /**
     * A leader that was stalled may have missed a whole term of another. Nobody sends it commands, so nothing else
     * would end its term, and as the best replica it would keep all others from standing. A leader whose rival has lost
     * with this node's promise needs a higher term too, and should not learn that from a client's write.
     */
    private void tellIfDeposed(Shards shards, long memberId, Status status) {
        MessageWriter message = Calls.begin(at.message, MessageType.RENEW);
        int emptySize = message.size();
        forEachClaim(shards, List.of(status), (shard, claim) -> {
            if (claim.isServing() && claim.term() < leastTerm(shards, shard)) {
                message.writeLong(shard.id).writeLong(leastTerm(shards, shard) - 1);
            }
        });
        if (memberId != node.selfId && message.size() > emptySize && !at.calls.tell(memberId, message)) {
            isUnsettled = true;
        }
    }

    /** The promise of a node that is no replica any longer stands in nobody's way. */
    private long leastTerm(Shards shards, Shard shard) {
        boolean votes = shards.seat(shard.id) instanceof Shards.Seat seat && seat.candidates().contains(node.selfId);
        return votes ? shard.promised() : shard.established();
    }

    /** Moves each term of this node on. Returns the claims that are left. */
    private List<Claim> review(Shards shards, Choice choice) {
        List<Claim> claims = new ArrayList<>();
        for (var each = tenures.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Shard, Tenure> entry = each.next();
            if (entry.getValue() instanceof Tenure.Leading leading) {
                entry.setValue(review(shards, entry.getKey(), leading, choice));
            }
            if (entry.getValue() instanceof Tenure.Draining draining && isDrained(shards, entry.getKey(), draining)) {
                each.remove();
            } else if (entry.getValue() instanceof Tenure.InOffice inOffice) {
                claims.add(inOffice.claim());
            }
        }
        successors.ask(shards);
        return List.copyOf(claims);
    }

    private Tenure review(Shards shards, Shard shard, Tenure.Leading tenure, Choice choice) {
        Shards.Seat seat = shards.seat(shard.id);
        if (seat == null || !mayServe(shards, seat, tenure)) {
            return drain(shard, tenure);
        }
        long chosenId = choice.of(seat);
        isUnsettled |= chosenId != node.selfId;
        return switch (tenure) {
            case Tenure.Serving serving -> chosenId == node.selfId ? serving : serving.outranked(at.loop.nanoTime());
            case Tenure.Outranked outranked when chosenId == node.selfId -> outranked.preferred();
            case Tenure.Outranked outranked -> givesWay(seat, outranked, chosenId) ? drain(shard, tenure) : outranked;
        };
    }

    private boolean givesWay(Shards.Seat seat, Tenure.Outranked tenure, long chosenId) {
        long millis = TimeUnit.NANOSECONDS.toMillis(at.loop.nanoTime() - tenure.sinceNanos());
        boolean isAsFit = chosenId != 0 && own.rank(seat.council()) >= candidacy.statusOf(chosenId).rank(seat.council());
        return millis >= OUTRANKED_MILLIS
                && (!isAsFit || millis >= SUCCESSOR_MILLIS || successors.isInSync(seat.shard(), chosenId));
    }

    private Tenure drain(Shard shard, Tenure.Leading tenure) {
        shard.serve(0);
        return tenure.drain(at.nanosIn(drainMillis()));
    }

    private boolean isDrained(Shards shards, Shard shard, Tenure.Draining tenure) {
        boolean drains = (shards.seat(shard.id) != null
                        || tenure.claim().epoch() < shards.ring.topology().shardsEpoch())
                && !shard.isOver(tenure.claim().term())
                && !at.isPast(tenure.dueNanos())
                && (node.locks.heldCount(shards.firstSlot(shard), shards.slotsEach()) > 0
                        || shard.unledWrites.get() > 0);
        if (drains && !looksAtLocksSoon) {
            looksAtLocksSoon = true;
            at.loop.schedule(
                    () -> {
                        looksAtLocksSoon = false;
                        plan();
                    },
                    DRAIN_LOOK_MILLIS);
        }
        return !drains;
    }

    private boolean mayServe(Shards shards, Shards.Seat seat, Tenure.Leading tenure) {
        boolean isElectedByThese = seat.council().equals(tenure.council())
                && tenure.claim().epoch() >= shards.ring.topology().shardsEpoch()
                && (seat.replicas().receivers().length == 0 || tenure.claim().epoch() == shards.ring.epoch());
        return node.isActive()
                && seat.shard().term() != 0
                && !seat.shard().isOver(tenure.claim().term())
                && own.rank(seat.council()) > 0
                && isElectedByThese;
    }

    private void announce() {
        if (!own.equals(announced)) {
            announced = own;
            informed.clear();
        }
        informed.add(node.selfId);
        for (long member : own.reached()) {
            if (informed.contains(member) || tellStatus(member)) {
                informed.add(member);
            } else {
                isUnsettled = true;
            }
        }
    }

    private boolean tellStatus(long memberId) {
        MessageWriter message = own.write(Calls.begin(at.message, MessageType.LEAD), at.calls.version(memberId));
        return at.calls.tell(memberId, message.writeBoolean(wantsAllStatuses || !candidacy.statuses.containsKey(memberId)));
    }

    private void stand(Shards shards, List<Shard> wanted) {
        if (!wanted.isEmpty()) {
            wanted.forEach(shard -> tenures.put(shard, new Tenure.Standing()));
            wanted.forEach(shard -> firstStoodNanos.putIfAbsent(shard, at.loop.nanoTime()));
            long stoodMillis = wanted.stream().mapToLong(this::stoodMillis).max().orElseThrow();
            new Election(candidate, shards, this::isOverdue, stoodMillis, election -> elected(election, wanted))
                    .begin(wanted);
        }
    }

    /** Whether a shard has lacked a leader for as long as other leaders may take to let their commands end. */
    private boolean isOverdue(Shard shard) {
        return stoodMillis(shard) >= drainMillis();
    }

    private long stoodMillis(Shard shard) {
        long nowNanos = at.loop.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - firstStoodNanos.getOrDefault(shard, nowNanos));
    }

    private long drainMillis() {
        return node.options.writeTimeoutMillis() / 2;
    }

    private void elected(Election election, List<Shard> wanted) {
        long epoch = election.shards.ring.epoch();
        for (Shard shard : election.won) {
            Claim claim = new Claim(node.selfId, shard.id, election.term, epoch, node.clock.nowMillis(), true);
            Council council = Objects.requireNonNull(election.shards.seat(shard.id)).council();
            if (tenures.get(shard) instanceof Tenure.Standing standing) {
                tenures.put(shard, standing.elected(council, claim));
                shard.serve(election.term);
            }
        }
        List<Shard> lost = wanted.stream().filter(shard -> !election.won.contains(shard)).toList();
        if (!lost.isEmpty()) {
            // Rivals wait for different times, and for longer the longer they have been at it.
            long stoodMillis = lost.stream().mapToLong(this::stoodMillis).min().orElseThrow();
            at.loop.schedule(() -> {
                lost.forEach(shard -> tenures.remove(shard, new Tenure.Standing()));
                plan();
            }, 1 + random.nextLong(Math.clamp(stoodMillis, RETRY_MILLIS_MIN, RETRY_MILLIS_MAX)));
        }
        plan();
    }
}
