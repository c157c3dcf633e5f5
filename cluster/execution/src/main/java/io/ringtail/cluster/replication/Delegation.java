package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The proposer's side of the {@link Delegate}s of one round. The replicas of the proposer's data center vote first,
 * which takes no time beside the distance. Then each other data center gets the proposal once, with the number of
 * acceptances that it still lacks.
 *
 * <p>If a delegate is late or fails, the round turns to its replicas directly. Confined to the round's loop.
 */
final class Delegation {
    /** How long a silent replica of this data center is waited for. */
    private static final long NEAR_PATIENCE_MILLIS = 50;

    /** A delegate is late after twice its usual time, this much, and this much again for each MiB. */
    private static final long SLACK_MILLIS = 100;

    /** What a delegation needs of its round. For each far replica, one of the first two methods is called once. */
    interface Round {
        /** @param in the rest of the replica's answer */
        void delegateReplied(long memberId, Verdict verdict, MessageReader in);

        /** The replica has not got the proposal. */
        void notDelegated(long memberId);

        /** Sends the proposal to a replica directly, if its vote is still needed. */
        void bypassDelegate(long memberId);

        /** Writes the bodies of COMMIT and PROPOSE. */
        void writeForDelegate(MessageWriter out);

        /** See {@link Votes#lackingOf}; more than there are if the delegate must not commit. */
        int lackingOf(List<Long> replicas);
    }

    private final Proposal proposal;
    private final ShardLoop at;
    private final DelegateExperience experience;
    private final Round round;

    /** By data center, the replicas that wait for their delegate to be sent the proposal. */
    private final Map<Integer, List<Long>> unsent = new TreeMap<>();

    private final List<Long> silentNear = new ArrayList<>();
    private int unanswered;

    Delegation(Proposal proposal, Round round) {
        this.proposal = proposal;
        this.round = round;
        at = proposal.shared.at;
        experience = proposal.shared.delegates;
    }

    /** Notes a replica of the round. Returns false if it is near, so that the round has to send it the proposal. */
    boolean takes(Ring ring, long memberId) {
        int datacenter = ring.datacenterOf(memberId);
        if (datacenter == ring.datacenterOf(at.node.selfId)) {
            silentNear.add(memberId);
            return false;
        }
        List<Long> replicas = unsent.computeIfAbsent(datacenter, _ -> new ArrayList<>());
        if (replicas.size() == Delegate.REPLICAS_MAX) {
            return false;
        }
        replicas.add(memberId);
        proposal.delegated.add(memberId);
        proposal.wasDelegated = true;
        unanswered++;
        return true;
    }

    /** How many far replicas the round will still hear of. */
    int unanswered() {
        return unanswered;
    }

    /** Follows the last {@link #takes}. */
    void begin() {
        if (!unsent.isEmpty()) {
            at.later(silentNear.isEmpty() ? 0 : NEAR_PATIENCE_MILLIS, this::sendAll);
        }
    }

    /** A replica has answered the round directly, or will not. */
    void heard(long memberId) {
        silentNear.remove(Long.valueOf(memberId));
        // A delegate that needs all its replicas would wait for the slowest.
        if (unsent.values().stream()
                .anyMatch(replicas -> silentNear.isEmpty() || round.lackingOf(replicas) < replicas.size())) {
            at.later(0, this::sendAll);
        }
    }

    private void sendAll() {
        Map<Integer, List<Long>> all = new TreeMap<>(unsent);
        unsent.clear();
        all.forEach((datacenter, replicas) -> new Errand(datacenter, replicas).send());
    }

    /** The part of one data center. */
    private final class Errand {
        private final int datacenter;
        private final int failuresBefore = experience.failures();
        private final long sentNanos = at.loop.nanoTime();

        /** The delegate is the first. A replica leaves the list when it has answered or is bypassed. */
        private final List<Long> awaited;

        Errand(int datacenter, List<Long> replicas) {
            this.datacenter = datacenter;
            awaited = replicas;
            Collections.rotate(awaited, at.node.ringView.ring().topology().indexOf(at.node.selfId) + failuresBefore);
        }

        void send() {
            long delegateId = awaited.getFirst();
            long forSizeMillis = SLACK_MILLIS * (proposal.body.length >> 20);
            long timeoutMillis = at.node.options.writeTimeoutMillis();
            List<Delegate.Target> targets = awaited.stream()
                    .map(id -> new Delegate.Target(
                            id, at.calls.expect(delegateId, timeoutMillis + forSizeMillis, new FarReplica(id))))
                    .toList();
            if (targets.stream().anyMatch(target -> target.answerId() == 0) || !tell(delegateId, targets)) {
                for (Delegate.Target target : targets) {
                    at.calls.cancel(target.answerId());
                    end(target.memberId());
                    round.notDelegated(target.memberId());
                }
                return;
            }
            awaited.forEach(
                    id -> proposal.batch.trace(id, "propose", id == delegateId ? "as delegate" : "by delegate"));
            long usualMillis = experience.usualMillis(datacenter, timeoutMillis);
            at.later(Math.min(timeoutMillis / 2, 2 * usualMillis + SLACK_MILLIS) + forSizeMillis, () -> {
                if (awaited.contains(delegateId)) {
                    experience.failed(failuresBefore);
                }
                List.copyOf(awaited).forEach(this::bypass);
            });
        }

        private boolean tell(long delegateId, List<Delegate.Target> targets) {
            try {
                MessageWriter out =
                        Calls.begin(at.message, MessageType.DELEGATE).writeVarint(round.lackingOf(awaited));
                out.writeList(
                        targets, target -> out.writeLong(target.memberId()).writeLong(target.answerId()));
                round.writeForDelegate(out);
                return at.calls.tell(delegateId, out);
            } catch (OutOfMemoryError e) {
                return false;
            } finally {
                at.message.sent();
            }
        }

        private void bypass(Long memberId) {
            if (awaited.remove(memberId)) {
                round.bypassDelegate(memberId);
            }
        }

        private void end(Long memberId) {
            awaited.remove(memberId);
            proposal.delegated.remove(memberId);
            unanswered--;
        }

        private final class FarReplica implements Calls.Callback {
            private final long memberId;
            private boolean hasEnded;

            FarReplica(long memberId) {
                this.memberId = memberId;
            }

            @Override
            public void replied(long delegateId, MessageType type, MessageReader in) {
                Verdict verdict = Verdict.read(memberId, in, at.node.ringView);
                long millis = TimeUnit.NANOSECONDS.toMillis(at.loop.nanoTime() - sentNanos);
                experience.answered(datacenter, millis);
                ended(verdict, in);
            }

            @Override
            public void failed(long delegateId, boolean timedOut) {
                ended(Verdict.UNREACHED, new MessageReader());
            }

            /** Comes a second time if the round has found the rest of the answer malformed. */
            private void ended(Verdict verdict, MessageReader in) {
                at.quorums.beginTurn();
                if (verdict == Verdict.UNREACHED) {
                    bypass(memberId);
                }
                if (!hasEnded) {
                    hasEnded = true;
                    end(memberId);
                }
                round.delegateReplied(memberId, verdict, in);
            }
        }
    }
}
