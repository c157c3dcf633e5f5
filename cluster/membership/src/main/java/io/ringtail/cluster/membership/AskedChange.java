package io.ringtail.cluster.membership;

import io.ringtail.cluster.register.TopologyProposer;
import io.ringtail.cluster.topology.LastReplicas;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.PartitionAssignment;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A change somebody asked for, that must not move data, and where to say what became of it. One that gives keys another
 * number of replicas becomes a {@link Recount}, unless it is forced or no member holds data.
 * Confined to the control loop.
 */
final class AskedChange implements TopologyProposer.Change {
    private final UnaryOperator<Topology> change;
    private final BinaryOperator<Topology> understood;
    private final boolean forced;
    private final @Nullable Loss loss;
    private final Consumer<ChangeOutcome> answer;
    /** Why it could not be made when it was tried last. */
    private @Nullable String refusal;

    /**
     * @param understood returns the second topology, or throws if a member could not read it
     * @param forced whether keys get another number of replicas without being copied
     */
    AskedChange(
            UnaryOperator<Topology> change,
            BinaryOperator<Topology> understood,
            boolean forced,
            Consumer<ChangeOutcome> answer) {
        this(change, understood, forced, null, answer);
    }

    AskedChange(Loss loss, BinaryOperator<Topology> understood, Consumer<ChangeOutcome> answer) {
        this(loss::next, understood, true, loss, answer);
    }

    private AskedChange(
            UnaryOperator<Topology> change,
            BinaryOperator<Topology> understood,
            boolean forced,
            @Nullable Loss loss,
            Consumer<ChangeOutcome> answer) {
        this.loss = loss;
        this.understood = understood;
        this.change = change;
        this.forced = forced;
        this.answer = answer;
    }

    @Override
    public @Nullable Topology next(Topology now, boolean mayMove) {
        refusal = null;
        try {
            Topology next = understood.apply(now, change.apply(now));
            if (next == now) {
                return null;
            }
            boolean isOfCatalog = next.revision() == now.revision() + 1 && next.withCatalog(now.catalog()).equals(now);
            if (isOfCatalog) {
                return next;
            }
            if ((loss == null && next.epoch() != now.epoch() + 1)
                    || next.clusterId() != now.clusterId()
                    || Placement.differs(now, next)) {
                throw new IllegalArgumentException("the change would move data, or is not one to the next epoch");
            }
            if (!forced) {
                LastReplicas.check(now, next);
            }
            if (!mayMove && hidesData(now, next)) {
                return understood.apply(now, Recount.planned(now, next));
            }
            return next;
        } catch (IllegalArgumentException e) {
            refusal = String.valueOf(e.getMessage());
            return null;
        }
    }

    @Override
    public boolean hidesData(Topology now, Topology next) {
        return Placement.differs(now, next) || (!forced && Placement.replicationDiffers(now, next));
    }

    @Override
    public boolean isQuorum(Topology now, LongPredicate hasGranted) {
        return now.electorate().isQuorum(hasGranted) || (loss != null && loss.haveAllSurvivorsGranted(now, hasGranted));
    }

    boolean isLoss() {
        return loss != null;
    }

    void refuse(String reason) {
        answer.accept(new ChangeOutcome.Refused(reason));
    }

    /** @param inForce the topology after the proposal */
    void answer(TopologyProposer.Outcome outcome, Topology inForce) {
        String reason = refusal;
        ChangeOutcome said = switch (outcome) {
            case TopologyProposer.Outcome.Decided decided -> new ChangeOutcome.Decided(decided.topology());
            case TopologyProposer.Outcome.Unchanged unchanged -> new ChangeOutcome.Decided(inForce);
            case TopologyProposer.Outcome.Overtaken overtaken -> new ChangeOutcome.NoMajority();
            case TopologyProposer.Outcome.NoMajority noMajority -> new ChangeOutcome.NoMajority();
            case TopologyProposer.Outcome.DiskFailed failed -> new ChangeOutcome.Refused(
                    "this node cannot write its topology file: " + failed.cause().getMessage());
        };
        answer.accept(said instanceof ChangeOutcome.Decided && reason != null ? new ChangeOutcome.Refused(reason) : said);
    }

    /** Without a member that owns nothing. */
    static Topology without(Topology now, long memberId) {
        if (now.indexOf(memberId) < 0) {
            return now;
        }
        if (Placement.ownsAny(now, memberId)) {
            throw new IllegalArgumentException(String.format(Locale.ROOT, "member %012x owns partitions", memberId));
        }
        List<Member> left = new ArrayList<>(now.members());
        left.removeIf(member -> member.id() == memberId);
        return now.next(left, PartitionAssignment.carryOver(now, left), now.keyspaces());
    }
}
