package io.ringtail.cluster.replication;

import io.ringtail.cluster.shard.Council;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the verdicts of one {@link ProposalRound}. It has no clock, and sends nothing. Confined to its loop. */
final class Votes {
    final List<Council> councils;
    /** The replicas of all councils, each once. */
    final List<Long> members;
    /** In the order of their answers. The proposer is the first, because it sends only what it has accepted. */
    final List<Long> accepted = new ArrayList<>(4);

    private final List<Verdict> refusals = new ArrayList<>();
    private int unsent;

    Votes(List<Council> councils) {
        this.councils = councils;
        members = councils.size() == 1
                ? councils.getFirst().members()
                : councils.stream()
                        .flatMap(each -> each.members().stream())
                        .distinct()
                        .toList();
    }

    void count(long memberId, Verdict verdict) {
        if (verdict.isAcceptance()) {
            accepted.add(memberId);
        } else {
            refusals.add(verdict);
        }
    }

    /** A link or the heap has had no room for the proposal. */
    void countUnsent() {
        unsent++;
    }

    boolean haveMajority() {
        for (int i = 0; i < councils.size(); i++) {
            if (!councils.get(i).hasMajority(accepted::contains)) {
                return false;
            }
        }
        return !accepted.isEmpty();
    }

    /** The least number such that any so many acceptances of some replicas, which have not voted, make the majority. */
    int lackingOf(List<Long> replicas) {
        int most = 0;
        for (Council council : councils) {
            long lacking = council.majority()
                    - council.members().stream().filter(accepted::contains).count();
            long useless = replicas.stream()
                    .filter(id -> !council.members().contains(id))
                    .count();
            most = lacking <= 0 ? most : Math.max(most, (int) (lacking + useless));
        }
        return most;
    }

    /** Whether another round may end better. Unlike a quick round, it tells a full disk the kind of its changes. */
    boolean warrantRetry(CommitWay way, WriteKind kind) {
        return unsent > 0
                || refusals.contains(Verdict.OTHER_EPOCH)
                || (refusals.contains(Verdict.UNWRITABLE) && way instanceof CommitWay.Quick && kind != WriteKind.ADDS);
    }

    /** A deposed leader judges nothing else: the next one may commit what a full disk has refused here. */
    boolean blameFullDisk() {
        return refusals.contains(Verdict.UNWRITABLE) && !refusals.contains(Verdict.DEPOSED);
    }

    /** Why there is no majority; null if nobody has refused. */
    @Nullable
    Verdict refusal() {
        if (refusals.contains(Verdict.DEPOSED)) {
            return Verdict.DEPOSED;
        }
        return refusals.isEmpty() ? null : refusals.getLast();
    }
}
