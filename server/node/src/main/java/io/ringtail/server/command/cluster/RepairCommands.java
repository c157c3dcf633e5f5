package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.antientropy.RepairReport;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * {@code RT.REPAIR} and {@code RT.MERKLE}: has this node compare what it holds with the other replicas now, to mend
 * what differs or only to tell. Described in {@code docs/commands-rt.md}. Run by workers, which wait.
 * Safe for concurrent use.
 */
public record RepairCommands(Services services) {
    private static final String GROUP = "ringtail";
    private static final String SINCE = "0.1.0";
    private static final int ALL = -1;
    /** What goes on longer goes on unheard. */
    private static final int REPAIR_MINUTES_MAX = 60;

    private static final int COMPARE_MINUTES_MAX = 2;

    public static void register(CommandTable table, Services services) {
        RepairCommands commands = new RepairCommands(services);
        table.add("rt.repair", -1, commands::repair)
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N keys written to since they were compared last",
                        "Compares what this node holds with the other replicas and mends what differs.",
                        "[KEY key | PARTITION number]");
        table.add("rt.merkle", 3, commands::merkle)
                .flags(NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(GROUP, SINCE, "O(N), N keys of the partition written to since they were compared last",
                        "Tells how the other replicas' hashes of a partition compare with this node's.",
                        "KEY key | PARTITION number");
    }

    private static int partition(Call call, Topology topology) {
        if (call.is(1, "KEY")) {
            return topology.partitionOf(call.key(2).token());
        }
        if (!call.is(1, "PARTITION")) {
            throw CommandException.SYNTAX;
        }
        long number = call.integer(2);
        if (number < 0 || number >= topology.partitions()) {
            throw new CommandException("ERR there is no partition " + number + ", they are 0 to " + (topology.partitions() - 1));
        }
        return (int) number;
    }

    private static <T> T await(CompletableFuture<T> answer, int minutesMax) {
        String error = "TIMEOUT after " + minutesMax + " minutes; it goes on, INFO has its numbers";
        return ClusterView.await(answer, TimeUnit.MINUTES.toSeconds(minutesMax), error);
    }

    private void repair(Call call) {
        ClusterNode node = NodeIds.member(services);
        if (call.count() != 1 && call.count() != 3) {
            throw CommandException.SYNTAX;
        }
        int partition = call.count() == 1 ? ALL : partition(call, node.ring().topology());
        CompletableFuture<RepairReport> ended = new CompletableFuture<>();
        node.antiEntropy().repair(partition, ended::complete);
        RepairReport report = await(ended, REPAIR_MINUTES_MAX);
        new Fields()
                .add("compared", report.rangesCompared())
                .add("failed", report.rangesFailed())
                .add("leaves-differing", report.leavesDiffering())
                .add("records-sent", report.recordsSent())
                .add("records-received", report.recordsReceived())
                .add("bytes", report.bytes())
                .add("failure", Objects.requireNonNullElse(report.failure(), ""))
                .writeTo(call.reply());
    }

    private void merkle(Call call) {
        ClusterNode node = NodeIds.member(services);
        int partition = partition(call, node.ring().topology());
        CompletableFuture<AntiEntropy.Comparisons> told = new CompletableFuture<>();
        node.antiEntropy().compare(partition, told::complete);
        AntiEntropy.Comparisons comparisons = await(told, COMPARE_MINUTES_MAX);
        new Fields()
                .add("partition", partition)
                .add("root", String.format(Locale.ROOT, "%016x", comparisons.root()))
                .add("replicas", comparisons.members().stream().map(RepairCommands::describe).toList())
                .writeTo(call.reply());
    }

    private static Fields describe(AntiEntropy.Comparison replica) {
        return new Fields()
                .add("id", NodeIds.name(replica.memberId()))
                .add("state", replica.isKnown() ? replica.isEqual() ? "equal" : "differs" : "unknown")
                .add("failure", replica.failure());
    }
}
