package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.SlotArgument;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.metrics.HeavyKeys;
import io.ringtail.server.metrics.KeyTracking;
import io.ringtail.server.metrics.Traffic;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code HOTKEYS}: which keys take the time and the bytes of this node. Safe for concurrent use. */
record HotKeysCommands(Services services, Traffic traffic) {
    private static final int USUAL_COUNT = 10;
    private static final int COUNT_MAX = 64;
    private static final int DURATION_SECONDS_MAX = 1_000_000;

    static void register(CommandTable table, Services services) {
        HotKeysCommands commands = new HotKeysCommands(services, services.metrics().traffic);
        Subcommands hotkeys = Subcommands.of(table, "hotkeys", "server", "8.6.0", "About the keys that cost most.")
                .each("O(1)", ADMIN, NOSCRIPT);
        hotkeys.add("get", 2, commands::get, "Answers what the tracking has found.", "");
        hotkeys.add("reset", 2, commands::reset, "Forgets what the tracking has found.", "");
        hotkeys.add(
                "start",
                -2,
                commands::start,
                "Begins to track keys.",
                "METRICS count [CPU] [NET] [COUNT k] [DURATION seconds] [SAMPLE ratio] [SLOTS count slot [slot ...]]");
        hotkeys.add("stop", 2, commands::stop, "Ends the tracking, and keeps what it has found.", "");
        HelpText.addTo(hotkeys.container());
    }

    // ---- starting and stopping

    private void start(Call call) {
        if (!traffic.track(new KeyTracking(options(call)))) {
            throw new CommandException("ERR hotkey tracking session already in progress");
        }
        call.reply().ok();
    }

    private KeyTracking.Options options(Call call) {
        if (call.count() < 4 || !call.is(2, "METRICS")) {
            throw new CommandException("ERR METRICS parameter is required");
        }
        int end = 4 + Arguments.between(call, 3, 1, 2, "ERR METRICS count must be > 0 and <= 2");
        if (end > call.count()) {
            throw new CommandException("ERR METRICS count does not match number of metric types provided");
        }
        boolean byTime = hasMetric(call, end, "CPU");
        boolean byBytes = hasMetric(call, end, "NET");
        if (!byTime && !byBytes) {
            throw new CommandException("ERR METRICS no valid metrics passed. Supported: CPU|NET");
        }
        int count = USUAL_COUNT;
        long durationMillis = Long.MAX_VALUE;
        int ratio = 1;
        BitSet slots = new BitSet();
        for (int i = end; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            } else if (call.is(i, "COUNT")) {
                count = Arguments.between(call, i + 1, 1, COUNT_MAX, "ERR COUNT must be between 1 and " + COUNT_MAX);
            } else if (call.is(i, "DURATION")) {
                String error = "ERR DURATION must be between 1 and " + DURATION_SECONDS_MAX;
                durationMillis = 1000L * Arguments.between(call, i + 1, 1, DURATION_SECONDS_MAX, error);
            } else if (call.is(i, "SAMPLE")) {
                ratio = Arguments.between(call, i + 1, 1, Integer.MAX_VALUE, "ERR SAMPLE ratio must be positive");
            } else if (call.is(i, "SLOTS")) {
                readSlots(call, i + 1, slots);
                i += slots.cardinality();
            } else {
                throw CommandException.SYNTAX;
            }
        }
        return new KeyTracking.Options(byTime, byBytes, count, durationMillis, ratio, slots);
    }

    private static boolean hasMetric(Call call, int end, String name) {
        if (end == 6 && call.is(4, name) && call.is(5, name)) {
            throw new CommandException("ERR METRICS " + name + " defined more than once!");
        }
        return call.is(4, name) || call.is(end - 1, name);
    }

    private void readSlots(Call call, int index, BitSet slots) {
        if (!services.maps().knowsClusters(call.job().session())) {
            throw new CommandException("ERR SLOTS parameter cannot be used in non-cluster mode");
        }
        if (!slots.isEmpty()) {
            throw new CommandException("ERR SLOTS parameter already specified");
        }
        int count = Arguments.between(
                call, index, 1, HashSlot.COUNT, "ERR SLOTS count must be between 1 and " + HashSlot.COUNT);
        if (index + count >= call.count()) {
            throw new CommandException("ERR not enough slot numbers provided");
        }
        for (int i = 1; i <= count; i++) {
            slots.set(SlotArgument.of(call, index + i));
        }
        if (slots.cardinality() < count) {
            throw new CommandException("ERR duplicate slot number");
        }
    }

    private void stop(Call call) {
        KeyTracking tracking = traffic.tracking();
        if (tracking == null || !tracking.isActive()) {
            call.reply().nullBulk();
            return;
        }
        tracking.stop();
        traffic.review();
        call.reply().ok();
    }

    private void reset(Call call) {
        if (!traffic.track(null)) {
            throw new CommandException("ERR hotkey tracking session in progress, stop tracking first");
        }
        call.reply().ok();
    }

    // ---- reporting

    private void get(Call call) {
        KeyTracking tracking = traffic.tracking();
        ReplyWriter reply = call.reply();
        if (tracking == null) {
            reply.nullBulk();
            return;
        }
        KeyTracking.Options options = tracking.options;
        Fields fields = new Fields()
                .add("tracking-active", tracking.isActive() ? 1 : 0)
                .add("sample-ratio", options.sampleRatio())
                .add("selected-slots", ranges(options.slots()));
        addTotals(tracking, fields);
        if (options.byTime()) {
            fields.add("by-cpu-time-us", keys(tracking.nanosByKey.top(options.count()), 1000));
        }
        if (options.byBytes()) {
            fields.add("by-net-bytes", keys(tracking.bytesByKey.top(options.count()), 1));
        }
        ReplyValues.write(reply, List.of(fields));
    }

    private static void addTotals(KeyTracking tracking, Fields totals) {
        KeyTracking.Options options = tracking.options;
        Map<String, KeyTracking.Sums> sums = new LinkedHashMap<>();
        if (!options.slots().isEmpty() && options.sampleRatio() > 1) {
            sums.put("sampled-commands-selected-slots", tracking.sampled);
        }
        if (!options.slots().isEmpty()) {
            sums.put("all-commands-selected-slots", tracking.selected);
        }
        sums.put("all-commands-all-slots", tracking.all);

        sums.forEach((name, sum) -> totals.add(name + "-us", sum.micros()));
        sums.forEach((name, sum) -> totals.add("net-bytes-" + name, sum.bytes()));
        KeyTracking.Span span = tracking.span();
        totals.add("collection-start-time-unix-ms", tracking.startUnixMillis);
        totals.add("collection-duration-ms", span.millis());
        if (options.byTime()) {
            totals.add("total-cpu-time-user-ms", span.userMillis());
            totals.add("total-cpu-time-sys-ms", span.systemMillis());
        }
        if (options.byBytes()) {
            totals.add("total-net-bytes", tracking.sampled.bytes());
        }
    }

    /** Each range by its ends, and a single slot by itself. */
    private static List<List<Integer>> ranges(BitSet chosen) {
        BitSet slots = (BitSet) chosen.clone();
        slots.set(0, chosen.isEmpty() ? HashSlot.COUNT : 0);
        List<List<Integer>> ranges = new ArrayList<>();
        for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(slots.nextClearBit(first))) {
            int last = slots.nextClearBit(first) - 1;
            ranges.add(last > first ? List.of(first, last) : List.of(first));
        }
        return ranges;
    }

    private static List<Object> keys(List<HeavyKeys.Heavy> keys, int unit) {
        List<Object> pairs = new ArrayList<>();
        keys.forEach(key -> pairs.addAll(List.of(Topic.bytes(key.name()), Math.ceilDiv(key.sum(), unit))));
        return pairs;
    }
}
