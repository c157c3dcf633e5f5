package io.ringtail.cluster.shard;

import io.ringtail.cluster.memory.MemoryShare;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.AwaitedLog;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.Reachability;
import io.ringtail.cluster.quorum.ReadListener;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One event loop's way to the replicas and leaders of shards. Confined to the loop. */
public final class ShardLoop {
    public final LocalShards node;
    public final Loop loop;
    public final Calls calls;
    public final Quorums quorums;
    public final ReplicaData data;
    public final MemoryShare memory;

    /** The owner of the loop tells it how far the commit log is. */
    public final AwaitedLog awaitedLog = new AwaitedLog();

    // Scratch objects, which no step keeps.
    public final MessageWriter message = new MessageWriter();
    public final Key key = new Key();
    public final Record record = new Record();

    private final Reachability reachability;
    private final AtomicLong ownCommands = new AtomicLong();
    private final AtomicLong strayCommands = new AtomicLong();
    private int openSubmissions;

    public ShardLoop(
            LocalShards node, Loop loop, Calls calls, Quorums quorums, ReplicaData data, Reachability reachability) {
        this.node = node;
        this.loop = loop;
        this.calls = calls;
        this.quorums = quorums;
        this.data = data;
        this.reachability = reachability;
        memory = new MemoryShare(node.options.memory());
    }

    /** For any thread: how often a client of this loop has needed a leader. */
    public long ownCommands() {
        return ownCommands.get();
    }

    /** For any thread: how many of those commands a client in cluster mode would have sent to another node. */
    public long strayCommands() {
        return strayCommands.get();
    }

    /** Counts a submission of another node from its arrival (1) until that node has its answer (-1). */
    public void countSubmission(int change) {
        openSubmissions += change;
    }

    public boolean hasOpenSubmissions() {
        return openSubmissions > 0;
    }

    public boolean reaches(long memberId) {
        return memberId == node.selfId || reachability.isReachable(memberId);
    }

    /** Whether a member can be sent the messages of leaders. */
    public boolean speaksWith(long memberId) {
        return memberId == node.selfId || (reaches(memberId) && calls.version(memberId) >= ProtocolVersion.LEADERS);
    }

    /** The claim of the member that grants the locks of a shard; null when this loop reaches none. */
    public @Nullable Claim leader(Routes routes, Shard shard) {
        Claim claim = routes.of(shard);
        return claim != null && claim.isServing() && speaksWith(claim.memberId()) ? claim : null;
    }

    /** A client of this node needs a leader. */
    public void countOwnCommand(int slot) {
        ownCommands.setRelease(ownCommands.getPlain() + 1);
        if (!node.isMappedHere(slot)) {
            strayCommands.setRelease(strayCommands.getPlain() + 1);
        }
    }

    /** How long a command may wait for a leader, or for its answer. */
    public long patienceMillis() {
        return (long) node.options.readTimeoutMillis() + node.options.writeTimeoutMillis();
    }

    /** Tells when the commit log has what this turn has written, as durably as its policy asks for. */
    public void afterLog(AwaitedLog.Waiter waiter) {
        quorums.beginTurn();
        awaitedLog.add(waiter);
    }

    /** Runs a step in a later turn. */
    public void later(long millis, Runnable step) {
        Runnable inTurn = () -> {
            quorums.beginTurn();
            step.run();
        };
        if (millis == 0) {
            loop.execute(inTurn);
        } else {
            loop.schedule(inTurn, millis);
        }
    }

    public long nanosIn(long millis) {
        return loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    public boolean isPast(long nanos) {
        return loop.nanoTime() - nanos >= 0;
    }

    /**
     * Asks the leaders of shards for terms that this node accepts. It may have promised a term to a candidate that has
     * lost. The leader learns that only from a refused entry, and this node proposes none in the leader's term.
     */
    public void askForPromisedTerms(List<Shard> shards) {
        Map<Shard, Long> terms = new LinkedHashMap<>();
        shards.forEach(shard -> terms.put(shard, shard.promised() - 1));
        askToRenew(terms);
    }

    /** Asks the leaders of shards to end some terms, so that their entries are settled. */
    public void askToRenew(Map<Shard, Long> terms) {
        Map<Long, MessageWriter> messages = new TreeMap<>();
        terms.forEach((shard, term) -> {
            Claim claim = leader(node.routes(), shard);
            if (claim != null && claim.memberId() == node.selfId) {
                node.renew(shard, term);
            } else if (claim != null) {
                messages.computeIfAbsent(claim.memberId(), _ -> Calls.begin(new MessageWriter(), MessageType.RENEW))
                        .writeLong(shard.id)
                        .writeLong(term);
            }
        });
        messages.forEach(calls::tell);
    }

    /** All replicas of a shard, without those that are being removed and cannot be reached. */
    public Stream<Long> awaited(Shards.Seat seat) {
        Transition transition = node.ringView.ring().topology().transition();
        return seat.candidates().stream().filter(member -> !transition.isLeaving(member) || reaches(member));
    }

    /** Reads a key at a majority, on behalf of an entry that other reads of the key wait for. */
    public void readForEntry(Key wanted, ReadListener listener) {
        try {
            quorums.read(wanted, ConsistencyLevel.QUORUM, new ReadListener() {
                @Override
                public void read(Record found, @Nullable String failure) {
                    listener.read(found, failure);
                }

                @Override
                public boolean passesEntries() {
                    return true;
                }
            });
        } catch (QuorumException e) {
            listener.read(new Record(), String.valueOf(e.getMessage()));
        }
    }
}
