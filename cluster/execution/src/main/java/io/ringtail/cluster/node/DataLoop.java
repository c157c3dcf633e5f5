package io.ringtail.cluster.node;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.antientropy.RepairServer;
import io.ringtail.cluster.changes.ChangeServer;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.PeerRequests;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.membership.SpokenVersions;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.VersionGate;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.MemberSet;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.QuorumsInReach;
import io.ringtail.cluster.quorum.Reachability;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.replica.Relay;
import io.ringtail.cluster.replica.Replica;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.replica.SlotCounts;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.BundleIntake;
import io.ringtail.cluster.transport.BundlingTransport;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.Transport;
import io.ringtail.cluster.transport.TransportListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one event loop has of the cluster: its requests to others, its share of theirs, and the execution through which
 * its clients' commands reach the data.
 *
 * <p>The loop runs turns: it hands in messages and commands, then calls {@link #makeMessages}, hands what was written
 * to the log, calls {@link #endTurn} with what came of that, and flushes its transport. Confined to the loop.
 */
public final class DataLoop implements TransportListener, PeerRequests {
    /** A client forgotten is told of what its writes were answered for. */
    private static final int CLIENTS_MAX = 4096;

    private final ClusterNode node;
    private final Loop loop;
    private final Calls calls;
    private final BundlingTransport bundles;
    private final BundleIntake intake;
    private final @Nullable Quarantine quarantine;
    private final Quorums quorums;
    private final Replica replica;
    private final Relay relay;
    private final Leaders leaders;
    private final LentLocks lentLocks;
    private final RepairServer repairs;
    private final ChangeServer changes;
    private final Reachability reachability;
    private final Peers peers;
    private final Execution execution;
    private final Map<MessageType, LinkService> services = new EnumMap<>(MessageType.class);
    private final List<LongConsumer> linkListeners = new ArrayList<>();
    private IntSupplier jobsOfOthers = () -> 0;
    private final MessageReader reader = new MessageReader();
    private final MessageWriter answer = new MessageWriter();
    private final MessageWriter question = new MessageWriter();
    private final int askTimeoutMillis;
    private final Runnable beginTurn;
    /** Who has what was carried out here for clients of other nodes, the last {@value #CLIENTS_MAX} of them. */
    private final Map<OtherClient, Acceptances> otherClients = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<OtherClient, Acceptances> eldest) {
            return size() > CLIENTS_MAX;
        }
    };

    /** A client of another node, by the name that this has given it. */
    private record OtherClient(long memberId, long name) {}

    DataLoop(ClusterNode node, Loop loop, Transport transport, Runnable beginTurn) {
        this.node = node;
        this.loop = loop;
        QuorumOptions options = node.options().quorums();
        this.askTimeoutMillis = options.writeTimeoutMillis();
        this.beginTurn = beginTurn;
        bundles = new BundlingTransport(transport, loop, node.options().forwardedMessageRate(),
                Math.min(options.readTimeoutMillis(), askTimeoutMillis));
        intake = bundles.newIntake(this::handle);
        quarantine = node.upkeep().copyCheck.beganAsCopy() ? new Quarantine(bundles, node.upkeep().copyCheck) : null;
        calls = new Calls(quarantine == null ? bundles : quarantine, loop);
        reachability = id -> transport.isResponsive(id) && !node.liveness().isDown(id);
        HintSink hints = node.upkeep().hintSink();
        SlotCounts counts = (database, firstSlot, endSlot, taker) ->
                node.local().census().countEach(database, firstSlot, endSlot, taker::slot);
        ReplicaData data = new ReplicaData(
                node.store(), node.settledTimes(), node.leadership().local.unapplied, node.leadership().stamps, counts,
                node.options().flaws());
        quorums = new Quorums(
                node.selfId(), calls, loop, node, reachability, data, node.clock(), hints, options, beginTurn);
        quorums.preferSoleLeader(() -> node.leadership().routes().soleLeaderId());
        replica = new Replica(data, node, node.clock(), hints, options.memory(), loop, beginTurn);
        relay = new Relay(node.selfId(), replica, calls, reachability::isReachable, options.writeTimeoutMillis(), beginTurn);
        repairs = node.antiEntropy().server(loop, beginTurn);
        changes = new ChangeServer(node.store().changeList(), node, data.unapplied(), loop);
        serve(MessageType.CHANGES, (from, id, body) -> node.antiEntropy().serveChanges(changes, from, id, body));
        ShardLoop at = new ShardLoop(node.leadership().local, loop, calls, quorums, data, reachability);
        leaders = new Leaders(node.leadership(), at, hints, this::acceptances, id -> node.liveness().isDown(id));
        peers = new Peers(
                node.selfId(), loop, quorums, node, reachability, leaders, this, node::refusal, versionGate());
        execution = Execution.onLoop(node.local(), peers);
        lentLocks = new LentLocks(this, node, (int) leaders.at.patienceMillis());
    }

    /** Counts who accepts what this node writes for a client of another member. */
    public Acceptances acceptances(long memberId, long clientName) {
        return otherClients.computeIfAbsent(new OtherClient(memberId, clientName), _ -> new Acceptances());
    }

    public ChangeServer changes() {
        return changes;
    }

    public Leaders leaders() {
        return leaders;
    }

    public Calls calls() {
        return calls;
    }

    public BundlingTransport bundles() {
        return bundles;
    }

    public ClusterNode node() {
        return node;
    }

    public boolean reaches(long memberId) {
        return reachability.isReachable(memberId);
    }

    /** Has a service answer a type of request. To be called before the node starts. */
    public void serve(MessageType type, LinkService service) {
        services.put(type, service);
    }

    /** Has the id of a member told when its link comes up or breaks. To be called before the node starts. */
    public void whenLinkChanges(LongConsumer listener) {
        linkListeners.add(listener);
    }

    /** @param count of the commands that other members have forwarded to this loop, and that are not answered yet */
    public void countJobsOfOthersBy(IntSupplier count) {
        jobsOfOthers = count;
    }

    boolean runsJobsOfOthers() {
        return jobsOfOthers.getAsInt() > 0 || leaders().at.hasOpenSubmissions();
    }

    private VersionGate versionGate() {
        SpokenVersions spoken = node.versions().spokenVersions(calls);
        return new VersionGate() {
            @Override
            public boolean hasReached(int version) {
                return spoken.hasReached(node.ring().topology(), version);
            }

            @Override
            public boolean isKnownToHaveReached(int version) {
                return spoken.reached() >= version;
            }

            @Override
            public Verdict reach(int version) {
                return spoken.reach(node.ring().topology(), version);
            }
        };
    }

    public Loop loop() {
        return loop;
    }

    /** The way of anti-entropy to the other members. */
    AntiEntropy.Carrier repairCarrier() {
        return new AntiEntropy.Carrier(loop, calls, reachability::isReachable, quorums::isCongested);
    }

    public Quorums quorums() {
        return quorums;
    }

    /** The way to the data for the commands of this loop's clients. */
    public Execution execution() {
        return execution;
    }

    Peers peers() {
        return peers;
    }

    /**
     * Whether this loop's clients could be served now, whatever key they ask for: its links are up, and the node is
     * sure of its clock. On the loop.
     */
    public boolean canServeAll() {
        return node.refusal() == null
                && node.clock().refusal() == null
                && node.leadership().leaderlessCount() == 0
                && QuorumsInReach.ofAllPartitions(node.ring(), node.selfId(), reachability);
    }

    /** Whether every other member is reached from here. */
    public boolean reachesAll() {
        return node.ring().topology().members().stream()
                .allMatch(member -> member.id() == node.selfId() || reachability.isReachable(member.id()));
    }

    /** See {@link Replica#confirmationLookups}. */
    public long confirmationLookups() {
        return replica.confirmationLookups();
    }

    public int pendingCalls() {
        return calls.pendingCount();
    }

    /** Answers to others that wait for the log's sync. */
    public int heldReplies() {
        return replica.replies.heldCount();
    }

    // ---- links

    @Override
    public void request(ReplyPath from, byte[] message, int offset, int size) {
        intake.request(from, message, offset, size);
    }

    private void handle(ReplyPath from, byte[] message, int offset, int size) {
        MessageType type = reader.begin(message, offset, size);
        if (quarantine != null && quarantine.refuses(leaders.at, from, type, reader)) {
            beginTurn.run();
        } else if (type == MessageType.COPIES) {
            long id = reader.readLong();
            Question asked = Question.read(reader);
            tellCopies(from, id, new OtherClient(from.memberId(), asked.client()), asked.sync());
        } else if (!leaders.request(from, type, reader)
                && !replica.request(from, type, reader)
                && !relay.request(from, type, reader) && !repairs.request(from, type, reader)) {
            LinkService service = services.get(type);
            if (service == null) {
                throw new MalformedMessageException(type + " on a data link");
            }
            service.request(from, reader.readLong(), reader);
        }
    }

    @Override
    public void reply(long memberId, byte[] message, int offset, int size) {
        bundles.reply(memberId, message, offset, size, calls);
    }

    @Override
    public void linkUp(long memberId) {
        node.standing.linkUp(memberId);
        linkListeners.forEach(listener -> listener.accept(memberId));
    }

    @Override
    public void linkDown(long memberId) {
        bundles.linkDown(memberId);
        calls.linkDown(memberId);
        quorums.linkDown(memberId);
        linkListeners.forEach(listener -> listener.accept(memberId));
    }

    // ---- turns

    /** Whether {@link #makeMessages} would have something for other nodes, but little. */
    public boolean hasFewRequests() {
        return quorums.hasFewRequests() || leaders.hasFewRequests();
    }

    /**
     * Makes this turn's messages for other nodes, and hands the turn's hints to their log; before any reply goes,
     * since in a sloppy keyspace a hint may be all that a replica has of a write.
     */
    public void makeMessages() {
        leaders.endTurn();
        quorums.endTurn();
        long position = 0;
        String failure = null;
        try {
            position = node.hints().endTurn(quorums.awaitsHints() || replica.replies.awaitsHints());
        } catch (IOException e) {
            node.upkeep().hintsFailed(e);
            failure = "MISCONF the log of hints takes none: " + e.getMessage();
        }
        replica.replies.hintsLogged(position, failure);
        quorums.hintsLogged(position, failure);
    }

    /**
     * Ends the turn: answers other nodes, or keeps the answers until the log is durable up to {@code position} (0: as
     * it is).
     *
     * @param failure why the log did not take what was written in this turn; null when it did
     */
    public void endTurn(long position, @Nullable String failure) {
        replica.replies.endTurn(position, failure);
        quorums.logged(position, failure);
        leaders.at.awaitedLog.logged(position, failure);
    }

    public void durable(long position) {
        replica.replies.durable(position);
        quorums.durable(position);
        leaders.at.awaitedLog.durable(position);
    }

    public void durableNoMore(String failure) {
        replica.replies.durableNoMore(failure);
        quorums.durableNoMore(failure);
        leaders.at.awaitedLog.durableNoMore(failure);
    }

    /** The log of the hints is durable up to {@code position}. */
    public void hintsDurable(long position) {
        replica.replies.hintsDurable(position);
        quorums.hintsDurable(position);
    }

    /** The log of the hints will not become durable any more. */
    public void hintsDurableNoMore(String failure) {
        replica.replies.hintsDurableNoMore(failure);
        quorums.hintsDurableNoMore(failure);
    }

    // ---- requests to peers

    @Override
    public long newClientName() {
        return node.newClientName();
    }

    @Override
    public LockGrant borrow(
            long memberId, List<LockGrant.Request> requests, boolean waits, Consumer<Boolean> told) {
        return lentLocks.borrow(memberId, requests, waits, told);
    }

    @Override
    public void ask(long memberId, Question asked, Consumer<@Nullable Answer> told) {
        if (memberId == node.selfId()) {
            syncHere(synced -> told.accept(new Answer(synced, 0, false, new MemberSet())), asked.sync());
            return;
        }
        asked.write(Calls.begin(question, MessageType.COPIES));
        boolean sent = calls.ask(
                memberId, question, askTimeoutMillis, body -> told.accept(Answer.read(body)), _ -> told.accept(null));
        if (!sent) {
            loop.execute(() -> told.accept(null));
        }
    }

    /** Syncs the log on a thread that may wait, if that is asked for; told on the loop whether it is synced. */
    private void syncHere(Consumer<Boolean> synced, boolean sync) {
        boolean taken = sync && loop.offload(node.upkeep()::syncLog, synced);
        if (!taken) {
            loop.execute(() -> synced.accept(false));
        }
    }

    private void tellCopies(ReplyPath from, long id, OtherClient client, boolean sync) {
        syncHere(
                synced -> {
                    beginTurn.run();
                    Acceptances known = otherClients.get(client);
                    Answer told = known == null
                            ? new Answer(synced, 0, false, new MemberSet())
                            : new Answer(synced, quorums.copies(known), known.isSettled(), known.acceptors());
                    told.write(Calls.beginReply(answer, MessageType.COPIES_REPLY, id));
                    if (known != null) {
                        known.told();
                    }
                    from.send(answer.bytes(), 0, answer.size());
                },
                sync);
    }

    /** Gives back what the loop holds. */
    public void close() {
        execution.close();
        replica.close();
    }

    /** The mean of a figure, over the loops that have one. */
    static long mean(List<DataLoop> loops, ToLongFunction<DataLoop> micros) {
        return (long) loops.stream()
                .mapToLong(micros)
                .filter(each -> each > 0)
                .average()
                .orElse(0);
    }

    /**
     * Something outside of this module that exchanges one type of message over a {@link DataLoop}'s links, on the loop.
     */
    @FunctionalInterface
    public interface LinkService {
        /** A member asks. {@code body} stands behind the id, and is valid until this returns. */
        void request(ReplyPath from, long id, MessageReader body);
    }

    /** See {@link Leaders#afterEarlierProposals}. */
    public void afterEarlierProposals(Runnable then) {
        leaders.afterEarlierProposals(then);
    }
}
