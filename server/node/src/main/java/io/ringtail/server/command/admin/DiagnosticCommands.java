package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.DataStatistics;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.config.Settings;
import io.ringtail.server.metrics.LatencyEvents;
import io.ringtail.server.metrics.LatencyHistogram;
import io.ringtail.server.metrics.LongTurn;
import io.ringtail.server.metrics.LongTurns;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * {@code LATENCY MONITOR} and all of {@code MEMORY} but {@code USAGE}: what an operator looks at. Safe for
 * concurrent use.
 */
record DiagnosticCommands(Services services) {
    private static final String GROUP = "server";
    private static final int BAR_COLUMNS = 50;

    static void register(CommandTable table, Services services) {
        DiagnosticCommands commands = new DiagnosticCommands(services);
        Subcommands latency = container(table, "latency", "2.8.13", "About slow events.");
        latency.add("doctor", 2, commands::latencyDoctor, "Says in words what was slow.", "");
        latency.add("graph", 3, commands::latencyGraph, "Draws the newest slow events of a kind.", "event");
        latency.add("histogram", -2, commands::latencyHistogram, "7.0.0", "Answers how long commands took.",
                "[command [command ...]]");
        latency.add("history", 3, commands::latencyHistory, "Answers the newest slow events of a kind.", "event");
        latency.add("latest", 2, commands::latencyLatest, "Answers the newest slow event of each kind.", "");
        latency.add("reset", -2, commands::latencyReset, "Forgets slow events.", "[event [event ...]]");
        HelpText.addTo(latency.container());

        Subcommands memory = new Subcommands(table.container("memory"), latency.complexity(), latency.flags());
        memory.add("doctor", 2, commands::memoryDoctor, "4.0.0", "Says in words how memory is.", "");
        memory.add("malloc-stats", 2, commands::memoryMallocStats, "4.0.0", "Describes the Java heap.", "");
        memory.add("purge", 2, ServerMemory::collect, "4.0.0", "Collects garbage.", "").flags(WORKER);
        memory.add("stats", 2, commands::memoryStats, "4.0.0", "Answers what memory is used for.", "");

        table.add("monitor", 1, commands::monitor)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE, NO_MULTI)
                .docs(GROUP, "1.0.0", "O(1)", "Shows every command that is run from now on.", "");
    }

    static Subcommands container(CommandTable table, String name, String since, String summary) {
        return Subcommands.of(table, name, GROUP, since, summary).each("O(N), N entries", ADMIN, LOADING, STALE);
    }

    private void latencyLatest(Call call) {
        ReplyValues.write(call.reply(), services.latencyEvents().latest().stream()
                .map(of -> List.of(of.name(), of.latest().unixSeconds(), of.latest().millis(), of.maxMillis()))
                .toList());
    }

    private void latencyHistory(Call call) {
        ReplyValues.write(call.reply(), services.latencyEvents().history(call.text(2)).stream()
                .map(sample -> List.of(sample.unixSeconds(), sample.millis()))
                .toList());
    }

    private void latencyGraph(Call call) {
        List<LatencyEvents.Sample> samples = services.latencyEvents().history(call.text(2));
        if (samples.isEmpty()) {
            throw new CommandException("ERR No samples available for event '" + call.quoted(2) + "'");
        }
        var millis = samples.stream().mapToLong(LatencyEvents.Sample::millis).summaryStatistics();
        StringBuilder text = new StringBuilder(
                call.text(2) + " - high " + millis.getMax() + " ms, low " + millis.getMin() + " ms\n");
        for (LatencyEvents.Sample sample : samples) {
            text.append(String.format(Locale.ROOT, "%7d s ago %6d ms %s\n",
                    System.currentTimeMillis() / 1000 - sample.unixSeconds(), sample.millis(),
                    "#".repeat((int) Math.ceilDiv(sample.millis() * BAR_COLUMNS, Math.max(1, millis.getMax())))));
        }
        call.reply().verbatim("txt", text.toString());
    }

    private void latencyReset(Call call) {
        int count = 0;
        if (call.count() == 2) {
            count = services.latencyEvents().resetAll();
        }
        for (int i = 2; i < call.count(); i++) {
            count += services.latencyEvents().reset(call.text(i)) ? 1 : 0;
        }
        call.reply().integer(count);
    }

    private void latencyDoctor(Call call) {
        List<LatencyEvents.Event> events = services.latencyEvents().latest();
        StringBuilder text = new StringBuilder();
        if (events.isEmpty()) {
            text.append("No event was slower than latency-monitor-threshold, or it is 0 and none is watched.\n");
        }
        for (LatencyEvents.Event event : events) {
            List<LatencyEvents.Sample> samples = services.latencyEvents().history(event.name());
            double mean = samples.stream().mapToLong(LatencyEvents.Sample::millis).average().orElse(0);
            text.append(event.name()).append(": ").append(samples.size()).append(" slow events, ")
                    .append(Math.round(mean)).append(" ms on average, ")
                    .append(event.maxMillis()).append(" ms at worst.\n");
        }
        List<LongTurn> turns = services.metrics().longTurns.latest();
        if (!turns.isEmpty()) {
            text.append("The last turns of over " + LongTurns.LONG_MILLIS + " ms:\n");
            turns.forEach(turn -> text.append(turn.describe()));
        }
        call.reply().verbatim("txt", text.toString());
    }

    private void latencyHistogram(Call call) {
        Map<Command, LatencyHistogram> found = new LinkedHashMap<>();
        if (call.count() == 2) {
            services.table().indexed().forEach(command -> addHistogram(found, command));
        }
        for (int i = 2; i < call.count(); i++) {
            Command command = services.table().find(call.text(i));
            if (command != null) {
                addHistogram(found, command);
                command.subcommands().values().forEach(subcommand -> addHistogram(found, subcommand));
            }
        }
        Fields byName = new Fields();
        found.forEach((command, histogram) -> byName.add(
                command.fullName(),
                new Fields().add("calls", histogram.count()).add("histogram_usec", steps(histogram))));
        byName.writeTo(call.reply());
    }

    private void addHistogram(Map<Command, LatencyHistogram> found, Command command) {
        LatencyHistogram histogram = services.metrics().histogram(command.index());
        if (histogram.count() > 0 && services.configuration().isYes(Settings.LATENCY_TRACKING)) {
            found.put(command, histogram);
        }
    }

    /**
     * Powers of two of microseconds, and how many took no longer; from the first that is not empty to the first that
     * has all.
     */
    private static Fields steps(LatencyHistogram histogram) {
        Fields steps = new Fields();
        long total = histogram.count();
        long before = 0;
        for (long micros = 1; micros < 1L << 40 && before < total; micros *= 2) {
            long count = histogram.countUpTo(micros * 1000);
            if (count > before) {
                steps.add(micros, count);
                before = count;
            }
        }
        return steps;
    }

    private void memoryDoctor(Call call) {
        ServerMemory now = ServerMemory.now(services.data().statistics());
        double heapShare = (double) now.heapUsedBytes() / Math.max(1, now.heapMaxBytes());
        String heap = heapShare > 0.9
                ? "The Java heap is nearly full (" + Math.round(heapShare * 100) + " %): give it more memory-limit."
                : "The Java heap is fine (" + Math.round(heapShare * 100) + " % of its limit).";
        call.reply().verbatim("txt", heap + "\n");
    }

    private void memoryMallocStats(Call call) {
        ServerMemory now = ServerMemory.now(services.data().statistics());
        call.reply()
                .verbatim(
                        "txt",
                        "heap used " + now.heapUsedBytes() + " committed " + now.heapCommittedBytes() + " max "
                                + now.heapMaxBytes() + "\ndirect buffers " + now.directBytes() + "\nmapped files "
                                + now.mappedBytes() + "\n");
    }

    private void memoryStats(Call call) {
        DataStatistics data = services.data().statistics();
        ServerMemory now = ServerMemory.now(data);
        new Fields()
                .add("peak.allocated", ServerMemory.peakBytes())
                .add("total.allocated", now.usedBytes())
                .add("startup.allocated", ServerMemory.startBytes())
                .add("clients.normal", clientBytes())
                .add("memtable.allocated", data.memtableBytes())
                .add("cache.allocated", data.cacheBytes())
                .add("index.allocated", data.indexBytes())
                .add("heap.used", now.heapUsedBytes())
                .add("heap.max", now.heapMaxBytes())
                .add("direct.allocated", now.directBytes())
                .add("dataset.bytes", data.memtableBytes() + data.tableBytes())
                .add("resident", now.residentBytes())
                .writeTo(call.reply());
    }

    private long clientBytes() {
        long bytes = 0;
        for (var session : services.sessions().all()) {
            bytes += session.connection().queryCapacityBytes() + session.connection().outputBytes();
        }
        return bytes;
    }

    private void monitor(Call call) {
        services.sessions().startMonitor(call.session());
        call.reply().ok();
    }
}
