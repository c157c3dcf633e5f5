package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.transport.Calls;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What the {@link Proposal}s of one loop share. Confined to the loop. */
final class Proposing {
    final ShardLoop at;
    final EntryLog log;
    final Follower follower;
    final HintSink hints;
    final LongPredicate isDown;
    final Abridging abridging = new Abridging();
    final Forgetting forgetting = new Forgetting();
    final DelegateExperience delegates = new DelegateExperience();

    /** A scratch object, which no step keeps. */
    final MessageWriter answer = new MessageWriter();

    /** Written on the loop alone, with plain stores. */
    long pendingEntries;

    private final Map<Council, SecondReplica> seconds = new HashMap<>();

    private @Nullable Shards shardsOfSeconds;

    Proposing(ShardLoop at, EntryLog log, Follower follower, HintSink hints, LongPredicate isDown) {
        this.at = at;
        this.log = log;
        this.follower = follower;
        this.hints = hints;
        this.isDown = isDown;
    }

    SecondReplica secondOf(Shards shards, Council trio) {
        if (shards != shardsOfSeconds) {
            shardsOfSeconds = shards;
            seconds.clear();
        }
        return seconds.computeIfAbsent(trio, _ -> new SecondReplica());
    }

    /**
     * Decides which replicas get a proposal with its headers as differences.
     *
     * <p>A replica that lacks a base gets the proposal again, whole. The proposals that follow overtake that one, and
     * may lack their bases in turn. So the replica gets whole proposals for a while, until it has caught up.
     */
    final class Abridging {
        private static final long PAUSE_MILLIS = 100;
        private final Map<Long, Long> pausedUntilNanos = new HashMap<>();

        boolean suits(Long memberId) {
            Long untilNanos = pausedUntilNanos.get(memberId);
            if (untilNanos != null && !at.isPast(untilNanos)) {
                return false;
            }
            pausedUntilNanos.remove(memberId);
            return at.calls.version(memberId) >= ProtocolVersion.ABRIDGED_PROPOSALS;
        }

        void lackedBase(long memberId) {
            pausedUntilNanos.put(memberId, at.nanosIn(PAUSE_MILLIS));
        }
    }

    /** Tells replicas which proposals they may forget, many in one message. */
    final class Forgetting {
        private static final long FORGET_MILLIS = 20;

        private final Map<Long, MessageWriter> toForget = new TreeMap<>();

        private boolean forgetsSoon;

        private boolean forgetsInTurn;

        void endTurn() {
            if (forgetsInTurn) {
                sendForgotten();
            }
        }

        /** @param isUrgent whether reads or elections may wait for it */
        void forget(long memberId, long proposalId, boolean isUrgent) {
            toForget.computeIfAbsent(memberId, _ -> Calls.begin(new MessageWriter(), MessageType.FORGET))
                    .writeLong(proposalId);
            forgetsInTurn |= isUrgent;
            if (!isUrgent && !forgetsSoon) {
                forgetsSoon = true;
                at.loop.schedule(
                        () -> {
                            forgetsSoon = false;
                            sendForgotten();
                        },
                        FORGET_MILLIS);
            }
        }

        /** A replica that misses this asks for a new term. */
        private void sendForgotten() {
            toForget.forEach(forgetsInTurn ? at.calls::tell : at.calls::tellUnhurried);
            forgetsInTurn = false;
            toForget.clear();
        }
    }
}
