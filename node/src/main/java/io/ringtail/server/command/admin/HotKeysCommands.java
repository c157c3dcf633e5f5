package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.SlotArgument;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.metrics.HeavyKeys;
import io.ringtail.server.metrics.KeyTracking;
import io.ringtail.server.metrics.Traffic;
import io.ringtail.server.session.Topic;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code HOTKEYS}: which keys take the time and the bytes of this node. Safe for concurrent use. */
final class HotKeysCommands {
    private static final String GROUP = "server";
    private static final String SINCE = "8.6.0";
    private static final int USUAL_COUNT = 10;
    private static final int COUNT_MAX = 64;
    private static final int DURATION_SECONDS_MAX = 1_000_000;

    private final Services services;
    private final Traffic traffic;

    private HotKeysCommands(Services services) {
        this.services = services;
        traffic = services.metrics().traffic;
    }

    static void register(CommandTable table, Services services) {
        HotKeysCommands commands = new HotKeysCommands(services);
        Command hotkeys = table.container("hotkeys")
                .docs(GROUP, SINCE, "Depends on the subcommand", "About the keys that cost most.", "");
        add(hotkeys, "get", 2, commands::get, "Answers what the tracking has found.", "");
        add(hotkeys, "reset", 2, commands::reset, "Forgets what the tracking has found.", "");
        add(
                hotkeys,
                "start",
                -2,
                commands::start,
                "Begins to track keys.",
                "METRICS count [CPU] [NET] [COUNT k] [DURATION seconds] [SAMPLE ratio] [SLOTS count slot [slot ...]]");
        add(hotkeys, "stop", 2, commands::stop, "Ends the tracking, and keeps what it has found.", "");
        HelpText.addTo(hotkeys);
    }

    private static void add(
            Command hotkeys, String name, int arity, CommandHandler handler, String summary, String syntax) {
        hotkeys.subcommand(name, arity, handler).flags(ADMIN, NOSCRIPT).docs(GROUP, SINCE, "O(1)", summary, syntax);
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
        int end = 4 + number(call, 3, 1, 2, "ERR METRICS count must be > 0 and <= 2");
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
                count = number(call, i + 1, 1, COUNT_MAX, "ERR COUNT must be between 1 and " + COUNT_MAX);
            } else if (call.is(i, "DURATION")) {
                String error = "ERR DURATION must be between 1 and " + DURATION_SECONDS_MAX;
                durationMillis = 1000L * number(call, i + 1, 1, DURATION_SECONDS_MAX, error);
            } else if (call.is(i, "SAMPLE")) {
                ratio = number(call, i + 1, 1, Integer.MAX_VALUE, "ERR SAMPLE ratio must be positive");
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
        int count = number(call, index, 1, HashSlot.COUNT, "ERR SLOTS count must be between 1 and " + HashSlot.COUNT);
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

    /** Both ends are inclusive. */
    private static int number(Call call, int index, int least, int most, String error) {
        long number = call.integer(index, least, error);
        if (number > most) {
            throw new CommandException(error);
        }
        return (int) number;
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
        boolean isActive = tracking.isActive();
        Map<String, Long> totals = totals(tracking);
        reply.arrayHeader(1);
        reply.mapHeader(3 + totals.size() + (options.byTime() ? 1 : 0) + (options.byBytes() ? 1 : 0));
        field(reply, "tracking-active", isActive ? 1 : 0);
        field(reply, "sample-ratio", options.sampleRatio());
        reply.bulk("selected-slots");
        ranges(reply, options.slots());
        totals.forEach((name, value) -> field(reply, name, value));
        if (options.byTime()) {
            keys(reply, "by-cpu-time-us", tracking.nanosByKey.top(options.count()), 1000);
        }
        if (options.byBytes()) {
            keys(reply, "by-net-bytes", tracking.bytesByKey.top(options.count()), 1);
        }
    }

    private static Map<String, Long> totals(KeyTracking tracking) {
        KeyTracking.Options options = tracking.options;
        Map<String, KeyTracking.Sums> sums = new LinkedHashMap<>();
        if (!options.slots().isEmpty() && options.sampleRatio() > 1) {
            sums.put("sampled-commands-selected-slots", tracking.sampled);
        }
        if (!options.slots().isEmpty()) {
            sums.put("all-commands-selected-slots", tracking.selected);
        }
        sums.put("all-commands-all-slots", tracking.all);

        Map<String, Long> totals = new LinkedHashMap<>();
        sums.forEach((name, sum) -> totals.put(name + "-us", sum.micros()));
        sums.forEach((name, sum) -> totals.put("net-bytes-" + name, sum.bytes()));
        KeyTracking.Span span = tracking.span();
        totals.put("collection-start-time-unix-ms", tracking.startUnixMillis);
        totals.put("collection-duration-ms", span.millis());
        if (options.byTime()) {
            totals.put("total-cpu-time-user-ms", span.userMillis());
            totals.put("total-cpu-time-sys-ms", span.systemMillis());
        }
        if (options.byBytes()) {
            totals.put("total-net-bytes", tracking.sampled.bytes());
        }
        return totals;
    }

    private static void field(ReplyWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
    }

    /** Each range by its ends, and a single slot by itself. */
    private static void ranges(ReplyWriter reply, BitSet chosen) {
        BitSet slots = (BitSet) chosen.clone();
        slots.set(0, chosen.isEmpty() ? HashSlot.COUNT : 0);
        int[] firsts =
                slots.stream().filter(slot -> slot == 0 || !slots.get(slot - 1)).toArray();
        reply.arrayHeader(firsts.length);
        for (int first : firsts) {
            int last = slots.nextClearBit(first) - 1;
            reply.arrayHeader(last > first ? 2 : 1);
            reply.integer(first);
            if (last > first) {
                reply.integer(last);
            }
        }
    }

    private static void keys(ReplyWriter reply, String name, List<HeavyKeys.Heavy> keys, int unit) {
        reply.bulk(name);
        reply.arrayHeader(2 * keys.size());
        for (HeavyKeys.Heavy key : keys) {
            reply.bulk(Topic.bytes(key.name()));
            reply.integer(Math.ceilDiv(key.sum(), unit));
        }
    }
}
