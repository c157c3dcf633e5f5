package io.ringtail.server.search.command;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** {@code FT.CONFIG}: Redis' names for the settings of search at this node. Safe for concurrent use. */
record SearchConfig(Supplier<SearchContext> context) {
    private static final Map<String, Setting> SETTINGS =
            Map.of("TIMEOUT", Settings.SEARCH_TIMEOUT, "DEFAULT_DIALECT", Settings.SEARCH_DEFAULT_DIALECT);

    /** How Ringtail behaves where Redis has a setting. No other value is taken. */
    private static final Map<String, String> FIXED = Map.ofEntries(
            Map.entry("ON_TIMEOUT", "fail"),
            Map.entry("MINPREFIX", "2"),
            Map.entry("MINSTEMLEN", "4"),
            Map.entry("MAXEXPANSIONS", "100000"),
            Map.entry("MAXPREFIXEXPANSIONS", "100000"),
            Map.entry("MAXSEARCHRESULTS", "1000000"),
            Map.entry("MAXAGGREGATERESULTS", "-1"),
            Map.entry("CURSOR_MAX_IDLE", "300000"));

    static void register(CommandTable table, Supplier<SearchContext> context) {
        table.add("ft.config", -3, new SearchConfig(context)::run)
                .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT)
                .docs("server", "1.0.0", "O(1)", "Reads or changes a setting of search.", "GET|SET option [value]");
    }

    private void run(Call call) {
        Configuration configuration = context.get().services().configuration();
        String option = call.text(2).toUpperCase(Locale.ROOT);
        if (call.is(1, "GET") && call.count() == 3) {
            get(configuration, option, call.reply());
        } else if (call.is(1, "SET") && call.count() == 4) {
            set(configuration, option, call.text(3));
            call.reply().ok();
        } else {
            throw CommandException.SYNTAX;
        }
    }

    private static void get(Configuration configuration, String option, ReplyWriter reply) {
        Map<String, String> values = new TreeMap<>(FIXED);
        SETTINGS.forEach((name, setting) -> values.put(name, configuration.text(setting)));
        values.keySet().removeIf(name -> !option.equals("*") && !option.equals(name));
        if (reply.protocolVersion() == 3) {
            Fields map = new Fields();
            values.forEach(map::add);
            map.writeTo(reply);
        } else {
            reply.arrayHeader(values.size());
            values.forEach((name, value) -> ReplyValues.write(reply, List.of(name, value)));
        }
    }

    private static void set(Configuration configuration, String option, String value) {
        if (SETTINGS.get(option) instanceof Setting setting) {
            try {
                configuration.change(Map.of(setting.name(), value));
            } catch (ConfigurationException e) {
                throw new CommandException(String.valueOf(e.getMessage()));
            }
        } else if (!value.equalsIgnoreCase(FIXED.get(option))) {
            throw new CommandException(
                    FIXED.containsKey(option) ? option + " is always " + FIXED.get(option) : "Invalid option");
        }
    }
}
