package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import io.ringtail.cluster.transfer.TransferStatus;
import io.ringtail.cluster.transfer.Transfers;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The {@code RT.…} commands that change the members of the cluster: {@code RT.LEAVE}, {@code RT.REMOVE},
 * {@code RT.REPLACE}, {@code RT.WEIGHT}, {@code RT.REGROUP} and {@code RT.TRANSFERS}. Each sets a goal for the topology and
 * returns; the cluster moves towards it in the background. Safe for concurrent use.
 */
public record MemberCommands(Services services) {
    private static final String GROUP = "ringtail";
    private static final String SINCE = "0.1.0";

    public static void register(CommandTable table, Services services) {
        MemberCommands commands = new MemberCommands(services);
        RecoverCommand.register(table, services);
        DatacenterCommand.register(table, services);
        table.add("rt.leave", -1, commands::leave)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N partitions", "Has this node hand over what it owns and leave the cluster, or stay after all.",
                        "[CANCEL]");
        table.add("rt.remove", -2, commands::remove)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N partitions", "Has the others take over what a node owns, dead or alive, and removes it, or lets it stay after all.",
                        "node-id [CANCEL]");
        table.add("rt.replace", 3, commands::replace)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N partitions", "Has one node take over all that another owns, dead or alive, and removes that one.",
                        "node-id successor-id");
        table.add("rt.weight", 3, commands::weight)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N partitions", "Changes a node's share of the data, relative to the others'.", "node-id weight");
        table.add("rt.regroup", 1, commands::regroup)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, "0.5.0", "O(N), N partitions", "Lays the data out as in a new cluster, where each node has one team of followers.", "");
        table.add("rt.transfers", -1, commands::transfers)
                .flags(LOADING, STALE, NO_MULTI, WORKER)
                .docs(GROUP, SINCE, "O(N), N members", "Tells what is being handed over and how far that is; pauses it, goes on, or goes back.",
                        "[PAUSE | RESUME | CANCEL]");
    }

    // ---- who is to go

    private void leave(Call call) {
        change(call, departure(call, 1, NodeIds.cluster(services).node().selfId()));
    }

    private void remove(Call call) {
        long memberId = NodeIds.parse(call.text(1));
        change(call, departure(call, 2, memberId));
        ClusterNode node = NodeIds.cluster(services).node();
        if (node.liveness().isDown(memberId) || node.liveness().isSuspected(memberId)) {
            node.rebalancer().giveUp(memberId);
        }
    }

    private void replace(Call call) {
        long successor = NodeIds.parse(call.text(2));
        long memberId = NodeIds.parse(call.text(1));
        change(call, transition -> transition.withDeparture(memberId, successor));
    }

    private static UnaryOperator<Transition> departure(Call call, int optionAt, long memberId) {
        if (call.count() == optionAt + 1 && call.is(optionAt, "CANCEL")) {
            return transition -> transition.withoutDeparture(memberId);
        }
        if (call.count() != optionAt) {
            throw CommandException.SYNTAX;
        }
        return transition -> transition.withDeparture(memberId, 0);
    }

    private void change(Call call, UnaryOperator<Transition> change) {
        propose(call, now -> {
            Transition next = change.apply(now.transition());
            if (next.equals(now.transition())) {
                return now;
            }
            Topology changed = now.next(next);
            if (changed.members().stream().allMatch(member -> next.isLeaving(member.id()))) {
                throw new IllegalArgumentException("nobody would be left");
            }
            if (next.departures().stream().anyMatch(departure -> next.isLeaving(departure.successor()))) {
                throw new IllegalArgumentException("the successor is to go itself");
            }
            return changed;
        });
    }

    private void propose(Call call, UnaryOperator<Topology> change) {
        ClusterChanges.propose(NodeIds.cluster(services), false, change);
        call.reply().ok();
    }

    private void weight(Call call) {
        long memberId = NodeIds.parse(call.text(1));
        long weight = call.integer(2);
        if (weight < 1 || weight > Member.MAX_WEIGHT) {
            throw new CommandException("ERR a weight is 1 to " + Member.MAX_WEIGHT);
        }
        propose(call, now -> {
            int index = now.indexOf(memberId);
            if (index < 0) {
                throw new IllegalArgumentException("there is no member " + NodeIds.name(memberId));
            }
            List<Member> members = new ArrayList<>(now.members());
            members.set(index, members.get(index).withWeight((int) weight));
            return members.equals(now.members()) ? now : now.next(members, now.owners(), now.keyspaces());
        });
    }

    /** The new plan is stored at once. Were nothing to move, the next change would otherwise start from no plan. */
    private void regroup(Call call) {
        propose(call, now -> now.members().size() == 1 ? now : TransitionGoal.of(now.regrouped()).begun(List.of()));
    }

    // ---- how far it is

    private void transfers(Call call) {
        if (call.count() == 1) {
            tell(call.reply());
        } else if (call.count() == 2 && call.is(1, "PAUSE")) {
            change(call, transition -> transition.withPaused(true));
        } else if (call.count() == 2 && call.is(1, "RESUME")) {
            change(call, transition -> transition.withPaused(false));
        } else if (call.count() == 2 && call.is(1, "CANCEL")) {
            change(call, transition -> transition.withMoves(List.of()).withPaused(true));
        } else {
            throw CommandException.SYNTAX;
        }
    }

    private void tell(ReplyWriter reply) {
        ClusterView cluster = NodeIds.cluster(services);
        ClusterNode node = cluster.node();
        Map<Long, TransferStatus> statuses = cluster.onControlLoop(answer -> node.rebalancer().survey(answer));
        Topology topology = node.ring().topology();
        Transition transition = topology.transition();
        List<Fields> nodes = new ArrayList<>();
        int done = 0;
        int wanted = 0;
        for (Member member : topology.members()) {
            Transfers.Progress progress = progress(node, member, statuses);
            done += progress.done();
            wanted += progress.wanted();
            nodes.add(new Fields()
                    .add("id", member.name())
                    .add("handed-over", progress.done())
                    .add("to-hand-over", progress.wanted())
                    .add("held-up-by-clock", progress.heldUp())
                    .add("records-sent", progress.records())
                    .add("bytes-sent", progress.bytes())
                    .add("bytes-per-second", progress.bytesPerSecond()));
        }
        boolean isSettled = TransitionGoal.of(topology).moves().isEmpty() && !Recount.isPlanned(topology);
        String state =
                transition.isMoving() ? "moving" : transition.paused() ? "paused" : isSettled ? "settled" : "waiting";
        new Fields()
                .add("epoch", topology.epoch())
                .add("state", state)
                .add("partitions-moving", topology.movingPartitions())
                .add("partitions-to-move", TransitionGoal.of(topology).allMoves(_ -> true).size())
                .add("seconds-left", secondsLeft(node.rebalancer().secondsUnderWay(), done, wanted))
                .add("leaving", transition.departures().stream().map(each -> NodeIds.name(each.memberId())).toList())
                .add("nodes", nodes)
                .writeTo(reply);
    }

    /** By how long what is done took; -1 when nothing can be said yet. */
    private static long secondsLeft(long secondsUnderWay, int done, int wanted) {
        return done == wanted ? 0 : done == 0 ? -1 : 1 + secondsUnderWay * (wanted - done) / done;
    }

    private static Transfers.Progress progress(ClusterNode node, Member member, Map<Long, TransferStatus> statuses) {
        if (member.id() == node.selfId()) {
            return node.transfers().progress();
        }
        TransferStatus status = statuses.get(member.id());
        return status == null ? Transfers.Progress.NONE : status.progress().of(node.ring().epoch());
    }
}
