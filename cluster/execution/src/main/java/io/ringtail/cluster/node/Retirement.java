package io.ringtail.cluster.node;

import io.ringtail.cluster.election.RollCall;
import io.ringtail.cluster.leader.Leadership;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What a node does before a planned stop, so that the clients of other nodes notice nothing. A command that is here or
 * on its way here when the links close has an unknown outcome. Each step is bounded in time. Safe for concurrent use.
 */
public final class Retirement {
    private static final int DRAIN_MILLIS_MAX = 2000;
    private static final int SUCCESSION_MILLIS_MAX = 200;

    private final Leadership leadership;
    private final List<DataLoop> loops;

    public Retirement(ClusterNode node) {
        leadership = node.leadership();
        loops = node.dataLoops();
    }

    /** The result completes when the node may close its links. */
    public CompletableFuture<?> begin() {
        if (loops.isEmpty() || leadership.local.ringView.ring().hasOnly(leadership.local.selfId)) {
            return CompletableFuture.completedFuture(true);
        }
        DataLoop first = loops.getFirst();
        int successionMillis = leads() ? SUCCESSION_MILLIS_MAX : 0;
        leadership.retire();
        return waitWhile(first, this::leads, DRAIN_MILLIS_MAX)
                .thenCompose(_ -> waitWhile(first, leadership::awaitsSuccessors, successionMillis))
                // A member that answers has read this node's last status.
                .thenCompose(_ -> callTheRoll())
                // It has changed its routes.
                .thenCompose(_ -> callTheRoll())
                // All commands that it has sent by the old routes have come, but for those that wait for a pace.
                .thenCompose(_ -> callTheRoll())
                .thenCompose(_ -> atAllLoops(
                        loop -> waitWhile(loop, () -> true, loop.bundles().heldByOthersMillis())))
                // A command of several slots may still wait here for the leader of another one.
                .thenCompose(_ -> atAllLoops(loop -> waitWhile(loop, loop::runsJobsOfOthers, DRAIN_MILLIS_MAX)))
                // A member that answers has read the replies.
                .thenCompose(_ -> callTheRoll());
    }

    private boolean leads() {
        return !leadership.routes().of(leadership.local.selfId).isEmpty();
    }

    private CompletableFuture<?> callTheRoll() {
        return atAllLoops(loop -> RollCall.begin(loop.leaders().at));
    }

    private CompletableFuture<?> atAllLoops(Function<DataLoop, CompletableFuture<?>> step) {
        return CompletableFuture.allOf(loops.stream().map(step).toArray(CompletableFuture[]::new));
    }

    /** The condition is asked on the loop. */
    private static CompletableFuture<?> waitWhile(DataLoop loop, BooleanSupplier condition, int millisMax) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        loop.loop().execute(() -> look(loop, condition, loop.leaders().at.nanosIn(millisMax), end));
        return end;
    }

    private static void look(DataLoop loop, BooleanSupplier condition, long dueNanos, CompletableFuture<Boolean> end) {
        if (condition.getAsBoolean() && !loop.leaders().at.isPast(dueNanos)) {
            loop.loop().schedule(() -> look(loop, condition, dueNanos, end), 1);
        } else {
            end.complete(true);
        }
    }
}
