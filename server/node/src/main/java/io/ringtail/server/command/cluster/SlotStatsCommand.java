package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.SlotArgument;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.metrics.SlotTraffic;
import io.ringtail.server.metrics.Traffic;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * One {@code CLUSTER SLOT-STATS}. Keys are counted in the whole cluster; time and bytes are those of this node. Made
 * for the command; confined to its worker.
 */
final class SlotStatsCommand {
    private static final String KEY_COUNT = "key-count";
    private static final int USUAL_LIMIT = 16;

    private final Call call;
    private final Map<String, IntToLongFunction> metrics = new LinkedHashMap<>();
    private final long[] keyCounts = new long[HashSlot.COUNT];

    static void addTo(Command cluster, Services services) {
        Traffic traffic = services.metrics().traffic;
        services.configuration()
                .whenChanged(
                        Settings.CLUSTER_SLOT_STATS_ENABLED,
                        now -> traffic.sumBySlot(now.isYes(Settings.CLUSTER_SLOT_STATS_ENABLED)));
        cluster.subcommand("slot-stats", -4, call -> new SlotStatsCommand(call, services).run())
                .flags(LOADING, STALE, WORKER, CommandFlag.USES_DATABASE)
                .docs(
                        "cluster",
                        "8.2.0",
                        "O(N), N slots",
                        "Answers the keys, the time and the bytes of slots.",
                        "<SLOTSRANGE start-slot end-slot|ORDERBY metric [LIMIT limit] [ASC|DESC]>");
    }

    private SlotStatsCommand(Call call, Services services) {
        this.call = call;
        ClusterCommands.checkIsMember(services);
        metrics.put(KEY_COUNT, slot -> keyCounts[slot]);
        SlotTraffic traffic = services.metrics().traffic.slots();
        if (traffic != null) {
            metrics.put("cpu-usec", traffic::micros);
            metrics.put("network-bytes-in", traffic::requestBytes);
            metrics.put("network-bytes-out", traffic::replyBytes);
        }
    }

    private void run() {
        if (call.is(2, "SLOTSRANGE") && call.count() == 5) {
            answer(range());
        } else if (call.is(2, "ORDERBY")) {
            answer(ordered());
        } else {
            throw Arguments.wrongUse(call);
        }
    }

    private List<Integer> range() {
        int first = SlotArgument.of(call, 3);
        int last = SlotArgument.of(call, 4);
        if (first > last) {
            throw new CommandException("ERR Start slot number " + first + " is greater than end slot number " + last);
        }
        return countKeys(first, last + 1);
    }

    private List<Integer> ordered() {
        IntToLongFunction metric = metrics.get(call.quoted(3).toLowerCase(Locale.ROOT));
        if (metric == null) {
            throw new CommandException("ERR Unrecognized sort metric for ORDERBY.");
        }
        long limit = 0;
        int direction = 0;
        for (int i = 4; i < call.count(); i++) {
            boolean isLimit = call.is(i, "LIMIT") && i + 1 < call.count();
            if (!isLimit && !call.is(i, "ASC") && !call.is(i, "DESC")) {
                throw CommandException.SYNTAX;
            } else if (isLimit ? limit != 0 : direction != 0) {
                throw new CommandException("ERR Multiple filters of the same type are disallowed.");
            } else if (isLimit) {
                limit = limit(++i);
            } else {
                direction = call.is(i, "ASC") ? 1 : -1;
            }
        }
        List<Integer> slots = countKeys(0, HashSlot.COUNT);
        // Commands go on meanwhile, and a sort needs values that stand still.
        int sign = direction == 0 ? -1 : direction;
        long[] values = IntStream.range(0, HashSlot.COUNT)
                .mapToLong(slot -> sign * metric.applyAsLong(slot))
                .toArray();
        return slots.stream()
                .sorted(Comparator.comparingLong(slot -> values[slot]))
                .limit(limit == 0 ? USUAL_LIMIT : limit)
                .toList();
    }

    private long limit(int index) {
        String error = "ERR Limit has to lie in between 1 and " + HashSlot.COUNT + " (maximum number of slots).";
        return Arguments.between(call, index, 1, HashSlot.COUNT, error);
    }

    /** Returns those of the slots {@code [first, end)} that the client is told of. */
    private List<Integer> countKeys(int first, int end) {
        TokenRanges answered = call.execution().client().answeredTokens();
        List<Integer> slots = IntStream.range(first, end)
                .filter(slot -> answered == null || answered.contains(HashSlot.firstToken(slot)))
                .boxed()
                .toList();
        if (!slots.isEmpty()) {
            long[] counts = call.data().countKeysBySlot(call.database(), slots.getFirst(), slots.getLast() + 1);
            System.arraycopy(counts, 0, keyCounts, slots.getFirst(), counts.length);
        }
        return slots;
    }

    private void answer(List<Integer> slots) {
        ReplyWriter reply = call.reply();
        reply.arrayHeader(slots.size());
        for (int slot : slots) {
            Fields figures = new Fields();
            metrics.forEach((name, metric) -> figures.add(name, metric.applyAsLong(slot)));
            ReplyValues.write(reply, List.of(slot, figures));
        }
    }
}
