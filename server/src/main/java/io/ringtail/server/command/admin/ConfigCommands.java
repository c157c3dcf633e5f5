package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.ConfigurationFile;
import io.ringtail.server.config.EncodingLimits;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** {@code CONFIG}. Safe for concurrent use. */
final class ConfigCommands {
    private static final String GROUP = "server";

    private final Services services;
    private final EncodingLimits encodingLimits = new EncodingLimits();

    private ConfigCommands(Services services) {
        this.services = services;
    }

    static void register(CommandTable table, Services services) {
        ConfigCommands commands = new ConfigCommands(services);
        Command config = table.container("config").docs(GROUP, "2.0.0", "Depends on the subcommand", "About settings.", "");
        config.subcommand("get", -3, commands::get)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE)
                .docs(GROUP, "2.0.0", "O(N), N settings", "Answers settings by name or pattern.", "parameter [parameter ...]");
        config.subcommand("set", -4, commands::set)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE)
                .docs(GROUP, "2.0.0", "O(N), N settings", "Changes settings, all or none.",
                        "parameter value [parameter value ...]");
        config.subcommand("rewrite", 2, commands::rewrite)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE, WORKER)
                .docs(GROUP, "2.8.0", "O(1)", "Writes the settings to the configuration file.", "");
        config.subcommand("resetstat", 2, commands::resetstat)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE)
                .docs(GROUP, "2.0.0", "O(1)", "Sets the counters of INFO to zero.", "");
        HelpText.addTo(config);
    }

    private void get(Call call) {
        List<Setting> found = new ArrayList<>();
        for (Setting setting : Settings.all()) {
            if (setting.secret()) {
                continue;
            }
            byte[] name = setting.name().getBytes(StandardCharsets.UTF_8);
            for (int i = 2; i < call.count(); i++) {
                byte[] pattern = call.text(i).toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
                if (new GlobPattern(pattern).matches(name, 0, name.length)) {
                    found.add(setting);
                    break;
                }
            }
        }
        boolean asksByOldName = IntStream.range(2, call.count()).anyMatch(i -> call.is(i, "LUA-TIME-LIMIT"));
        List<String> limits = IntStream.range(2, call.count()).mapToObj(call::quoted).distinct()
                .filter(name -> encodingLimits.get(name) != null)
                .toList();
        call.reply().mapHeader(found.size() + limits.size() + (asksByOldName ? 1 : 0));
        if (asksByOldName) {
            call.reply().bulk(Settings.LUA_TIME_LIMIT);
            call.reply().bulk(services.configuration().text(Settings.BUSY_REPLY_THRESHOLD));
        }
        for (String name : limits) {
            call.reply().bulk(name);
            call.reply().bulk(String.valueOf(encodingLimits.get(name)));
        }
        for (Setting setting : found) {
            call.reply().bulk(setting.name());
            if (setting == Settings.CLUSTER_ENABLED) {
                call.reply().bulk(services.maps().knowsClusters(call.session()) ? "yes" : "no");
            } else {
                call.reply().bulk(ByteText.bytes(services.configuration().text(setting)));
            }
        }
    }

    private void set(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandException.SYNTAX;
        }
        Map<String, String> changes = new LinkedHashMap<>();
        for (int i = 2; i < call.count(); i += 2) {
            String name = call.text(i);
            if (changes.put(name.toLowerCase(Locale.ROOT), ByteText.of(call.bytes(i + 1))) != null) {
                throw new CommandException(
                        "ERR CONFIG SET failed (possibly related to argument '" + name + "') - duplicate parameter");
            }
        }
        try {
            encodingLimits.change(changes, services.configuration()::change);
            if (changes.containsKey(Settings.NOTIFY_KEYSPACE_EVENTS.name())) {
                services.messaging().replyWhenAnnounced(call);
            }
        } catch (ConfigurationException e) {
            throw new CommandException(String.valueOf(e.getMessage()));
        }
        call.reply().ok();
    }

    private void rewrite(Call call) {
        Configuration configuration = services.configuration();
        ConfigurationFile file = configuration.file();
        if (file == null) {
            throw new CommandException("ERR The server is running without a config file");
        }
        try {
            file.rewrite(configuration);
        } catch (IOException | ConfigurationException e) {
            throw new CommandException("ERR Rewriting config file: " + e.getMessage());
        }
        call.reply().ok();
    }

    private void resetstat(Call call) {
        services.resetStatistics();
        call.reply().ok();
    }
}
