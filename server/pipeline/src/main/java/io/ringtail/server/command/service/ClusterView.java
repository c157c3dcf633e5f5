package io.ringtail.server.command.service;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.peer.PeerFaults;
import io.ringtail.server.peer.PeerMetrics;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node among others, for the commands that tell of the cluster or change it. Implemented by the data of a node;
 * data on the heap, as tests have them, are no node's and have none. Safe for concurrent use.
 */
public interface ClusterView {
    ClusterNode node();

    /** Which keys this node's clients cannot use now. */
    default Availability availability() {
        ClusterNode node = node();
        Liveness liveness = node.liveness();
        Set<Long> refusing = refusingWrites(node);
        return Availability.of(
                node.leadership(), node.refusal() == null, id -> !liveness.isDown(id), refusing::contains);
    }

    /** The members that say by gossip that their disks take no writes. */
    static Set<Long> refusingWrites(ClusterNode node) {
        return node.liveness().states().stream()
                .filter(state -> state.report().refusesWrites())
                .map(MemberState::id)
                .collect(Collectors.toSet());
    }

    /** Which links are cut on purpose. */
    PeerFaults faults();

    /** What has gone between this node and others. */
    PeerMetrics traffic();

    /** The sum of a figure of the links to other nodes. */
    default long sumOfLinks(ToLongFunction<PeerMetrics.Link> figure) {
        return traffic().links().values().stream().mapToLong(figure).sum();
    }

    /** Why the cluster does not let this node in, for good; null when it has, or may yet. */
    @Nullable String refusal();

    /**
     * Runs something on the control loop, and waits for it.
     *
     * @throws CommandException when it does not end in time
     */
    <T> T onControlLoop(Question<T> question);

    /** Has a command wait for an answer. Whatever comes in its place is thrown as a {@link CommandException}. */
    static <T> T await(CompletableFuture<T> answer, long seconds, String timeoutError) {
        try {
            return answer.get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new CommandException(timeoutError);
        } catch (ExecutionException e) {
            throw new CommandException("ERR " + e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException("ERR the server is stopping");
        }
    }

    /** Something asked of the control loop. */
    @FunctionalInterface
    interface Question<T> {
        /** Called on the control loop. {@code answer} is called once, there or elsewhere, at once or later. */
        void ask(java.util.function.Consumer<T> answer);
    }
}
