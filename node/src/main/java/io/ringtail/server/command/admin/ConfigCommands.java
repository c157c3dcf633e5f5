package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.view.Pause;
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
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.InertSettings;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.security.Security;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code CONFIG}. Safe for concurrent use. */
final class ConfigCommands {
    private static final String GROUP = "server";

    private final Services services;
    private final InertSettings inert = new InertSettings();
    private final EvictionSettings eviction;

    private ConfigCommands(Services services) {
        this.services = services;
        eviction = new EvictionSettings(services);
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
        List<Setting> found =
                Settings.all().stream().filter(setting -> !setting.secret() && asksFor(call, setting.name())).toList();
        List<Map.Entry<String, Setting>> aliases = Settings.ALIASES.entrySet().stream()
                .filter(alias -> IntStream.range(2, call.count())
                        .anyMatch(i -> call.quoted(i).equalsIgnoreCase(alias.getKey())))
                .toList();
        List<String> limits = Stream.concat(
                        IntStream.range(2, call.count()).mapToObj(i -> call.quoted(i).toLowerCase(Locale.ROOT)),
                        inert.names().filter(name -> asksFor(call, name)))
                .distinct()
                .filter(name -> inert.get(name) != null)
                .toList();
        call.reply().mapHeader(found.size() + limits.size() + aliases.size());
        for (Map.Entry<String, Setting> alias : aliases) {
            call.reply().bulk(alias.getKey());
            call.reply().bulk(services.configuration().text(alias.getValue()));
        }
        for (String name : limits) {
            call.reply().bulk(name);
            call.reply().bulk(String.valueOf(inert.get(name)));
        }
        for (Setting setting : found) {
            call.reply().bulk(setting.name());
            call.reply().bulk(ByteText.bytes(shown(call, setting)));
        }
    }

    private String shown(Call call, Setting setting) {
        if (setting == Settings.CLUSTER_ENABLED) {
            return services.maps().knowsClusters(call.job().session()) ? "yes" : "no";
        }
        if (setting == Settings.MAXMEMORY) {
            return Long.toString(services.maxmemoryBytes());
        }
        return setting == Settings.MAXMEMORY_POLICY
                ? services.eviction().policy().text()
                : services.configuration().text(setting);
    }

    /** Redis can change most settings that are fixed here, and programs set them to be sure. */
    private boolean isSoAlready(Call call, String name, String value) {
        Setting setting = Settings.find(name);
        return setting != null && !setting.secret() && !setting.changeable() && shown(call, setting).equals(value);
    }

    private static boolean asksFor(Call call, String setting) {
        byte[] name = setting.getBytes(StandardCharsets.UTF_8);
        return IntStream.range(2, call.count())
                .mapToObj(i -> call.text(i).toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8))
                .anyMatch(pattern -> new GlobPattern(pattern).matches(name, 0, name.length));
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
        changes.entrySet().removeIf(change -> isSoAlready(call, change.getKey(), change.getValue()));
        Security security = services.security();
        boolean usesFiles = changes.keySet().stream().anyMatch(Security::governs);
        if (usesFiles && !call.execution().mayBlock()) {
            if (call.job().isInTransaction()) {
                throw new CommandException("ERR secrets and TLS settings cannot be changed in a transaction");
            }
            throw Pause.WORKER.restart();
        }
        try {
            Map<String, String> all = eviction.completed(changes);
            Eviction wanted = eviction.wanted(all);
            boolean changesCluster = all.containsKey(Settings.MAXMEMORY.name()) && !wanted.equals(services.eviction());
            if (changesCluster && !call.execution().mayBlock()) {
                if (call.job().isInTransaction()) {
                    throw new CommandException("ERR eviction cannot be changed in a transaction");
                }
                throw Pause.WORKER.restart();
            }
            inert.change(all, usesFiles ? security::change : services.configuration()::change);
            if (changesCluster) {
                eviction.apply(wanted);
            }
            if (changes.keySet().stream().anyMatch(Security::isSecret)) {
                security.awaitTold();
            }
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
        eviction.takeOver();
        try {
            services.security().users().rewrite(file);
        } catch (IOException | ConfigurationException e) {
            throw new CommandException("ERR Rewriting config file: " + FileFailure.message(e));
        }
        call.reply().ok();
    }

    private void resetstat(Call call) {
        services.resetStatistics();
        call.reply().ok();
    }
}
