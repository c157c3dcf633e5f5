package io.ringtail.server.command.admin;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.metrics.CommandLog;
import io.ringtail.server.metrics.SlowLog;
import io.ringtail.server.metrics.Traffic;
import java.util.List;

/** {@code SLOWLOG}, and {@code COMMANDLOG}, which also has large requests and replies. Safe for concurrent use. */
record CommandLogCommands(SlowLog slow, Traffic traffic) {
    private static final String TYPE = "<SLOW|LARGE-REQUEST|LARGE-REPLY>";
    private static final int USUAL_COUNT = 10;

    static void register(CommandTable table, Services services) {
        CommandLogCommands commands = new CommandLogCommands(services.slowLog(), services.metrics().traffic);
        commands.addSlowlog(table);
        commands.addCommandlog(table);
        List.of(
                        Settings.SLOWLOG_LOG_SLOWER_THAN,
                        Settings.SLOWLOG_MAX_LEN,
                        Settings.COMMANDLOG_REQUEST_LARGER_THAN,
                        Settings.COMMANDLOG_REPLY_LARGER_THAN,
                        Settings.COMMANDLOG_LARGE_REQUEST_MAX_LEN,
                        Settings.COMMANDLOG_LARGE_REPLY_MAX_LEN)
                .forEach(setting -> services.configuration().whenChanged(setting, commands::configure));
    }

    private void addSlowlog(CommandTable table) {
        Subcommands log = DiagnosticCommands.container(table, "slowlog", "2.2.12", "About slow commands.");
        log.add("get", -2, this::getSlow, "Answers the newest slow commands.", "[count]");
        log.add("len", 2, call -> call.reply().integer(slow.size()), "Counts slow commands kept.", "");
        log.add("reset", 2, call -> reset(call, slow), "Forgets slow commands.", "");
        HelpText.addTo(log.container());
    }

    private void addCommandlog(CommandTable table) {
        Subcommands log = DiagnosticCommands.container(table, "commandlog", "8.1.0", "About slow and large commands.");
        log.add("get", 4, this::getNamed, "Answers the newest commands of a log.", "count " + TYPE);
        log.add("len", 3, call -> call.reply().integer(named(call, 2).size()), "Counts entries.", TYPE);
        log.add("reset", 3, call -> reset(call, named(call, 2)), "Empties a log.", TYPE);
        HelpText.addTo(log.container());
    }

    private void configure(Configuration now) {
        slow.thresholdMicros(now.number(Settings.SLOWLOG_LOG_SLOWER_THAN));
        slow.maxSize(now.integer(Settings.SLOWLOG_MAX_LEN));
        traffic.largeFrom(
                now.number(Settings.COMMANDLOG_REQUEST_LARGER_THAN), now.number(Settings.COMMANDLOG_REPLY_LARGER_THAN));
        traffic.largeRequests.maxSize(now.integer(Settings.COMMANDLOG_LARGE_REQUEST_MAX_LEN));
        traffic.largeReplies.maxSize(now.integer(Settings.COMMANDLOG_LARGE_REPLY_MAX_LEN));
    }

    private CommandLog named(Call call, int index) {
        if (call.is(index, "SLOW")) {
            return slow;
        } else if (call.is(index, "LARGE-REQUEST")) {
            return traffic.largeRequests;
        } else if (call.is(index, "LARGE-REPLY")) {
            return traffic.largeReplies;
        }
        throw new CommandException("ERR type should be one of the following: slow, large-request, large-reply");
    }

    private static int count(Call call) {
        long asked = call.integer(2, -1, "ERR count should be greater than or equal to -1");
        return asked == -1 ? Integer.MAX_VALUE : (int) Math.min(asked, Integer.MAX_VALUE);
    }

    private void getSlow(Call call) {
        Arguments.checkAtMost(call, 3);
        answer(call.reply(), slow.newest(call.count() == 3 ? count(call) : USUAL_COUNT));
    }

    private void getNamed(Call call) {
        int count = count(call);
        answer(call.reply(), named(call, 3).newest(count));
    }

    private static void answer(ReplyWriter reply, List<CommandLog.Entry> entries) {
        reply.arrayHeader(entries.size());
        for (CommandLog.Entry entry : entries) {
            ReplyValues.write(
                    reply,
                    List.of(
                            entry.id(),
                            entry.unixSeconds(),
                            entry.amount(),
                            entry.arguments(),
                            entry.peer(),
                            entry.clientName()));
        }
    }

    private static void reset(Call call, CommandLog log) {
        log.clear();
        call.reply().ok();
    }
}
