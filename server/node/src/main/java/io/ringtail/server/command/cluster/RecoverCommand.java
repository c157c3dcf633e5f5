package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;

/**
 * {@code RT.RECOVER}, which {@code ringtail recover} sends: a survivor becomes a cluster of its own. Several survivors
 * of dead data centers stay together, as with {@link DatacenterCommand}.
 */
final class RecoverCommand {
    private RecoverCommand() {}

    static void register(CommandTable table, Services services) {
        table.add("rt.recover", -1, call -> run(call, services))
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(
                        "ringtail",
                        "0.4.0",
                        "O(N), N partitions",
                        "Makes this node a cluster of its own when most nodes are lost, and tells what is lost.",
                        "[DRYRUN] [PARTIAL]");
    }

    private static void run(Call call, Services services) {
        boolean isDryRun = false;
        boolean isPartial = false;
        for (int i = 1; i < call.count(); i++) {
            if (call.is(i, "DRYRUN")) {
                isDryRun = true;
            } else if (call.is(i, "PARTIAL")) {
                isPartial = true;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        ClusterNode node = NodeIds.member(services);

        Recovery recovery = new Recovery(
                node.ring(), node.selfId(), DatacenterLoss.isSilent(node).negate(), node.partitionsCatchingUp() > 0);
        recovery.requireLostMajority();
        if (!recovery.deadDatacenters().isEmpty() && node.allSpeak(ProtocolVersion.HOMES_AND_LOSSES)) {
            DatacenterLoss loss = new DatacenterLoss(node, recovery.deadDatacenters(), isPartial);
            ReplyValues.write(call.reply(), loss.run(NodeIds.cluster(services), isDryRun));
            return;
        }
        if (!isDryRun) {
            if (!isPartial) {
                recovery.requireAllKeys();
            }
            ClusterChanges.decide(
                    NodeIds.cluster(services),
                    answer -> answer.accept(
                            node.ring() == recovery.ring()
                                    ? node.membership().secede()
                                    : new ChangeOutcome.Refused("the members have just changed, so look again")));
        }
        ReplyValues.write(call.reply(), recovery.consequences());
    }
}
