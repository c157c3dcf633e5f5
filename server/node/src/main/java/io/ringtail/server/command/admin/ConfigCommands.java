package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.view.Pause;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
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
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code CONFIG}. Safe for concurrent use. */
final class ConfigCommands {
    private final Services services;
    private final InertSettings inert = new InertSettings();
    private final EvictionSettings eviction;

    private ConfigCommands(Services services) {
        this.services = services;
        eviction = new EvictionSettings(services);
    }

    static void register(CommandTable table, Services services) {
        ConfigCommands commands = new ConfigCommands(services);
        Subcommands config = Subcommands.of(table, "config", "server", "2.0.0", "About settings.")
                .each("O(N), N settings", ADMIN, NOSCRIPT, LOADING, STALE);
        config.add("get", -3, commands::get, "Answers settings by name or pattern.", "parameter [parameter ...]");
        config.add("set", -4, commands::set, "Changes settings, all or none.", "parameter value [parameter value ...]");
        Subcommands simple = config.each("O(1)", ADMIN, NOSCRIPT, LOADING, STALE);
        simple.add("rewrite", 2, commands::rewrite, "2.8.0", "Writes the settings to the configuration file.", "")
                .flags(WORKER);
        simple.add("resetstat", 2, commands::resetstat, "Sets the counters of INFO to zero.", "");
        HelpText.addTo(config.container());
    }

    private void get(Call call) {
        Fields found = new Fields();
        Settings.ALIASES.forEach((alias, setting) -> {
            if (IntStream.range(2, call.count()).anyMatch(i -> call.quoted(i).equalsIgnoreCase(alias))) {
                found.add(alias, services.configuration().text(setting));
            }
        });
        Stream.concat(
                        IntStream.range(2, call.count()).mapToObj(i -> call.quoted(i).toLowerCase(Locale.ROOT)),
                        inert.names().filter(name -> asksFor(call, name)))
                .distinct()
                .filter(name -> inert.get(name) != null)
                .forEach(name -> found.add(name, inert.get(name)));
        for (Setting setting : Settings.all()) {
            if (!setting.secret() && asksFor(call, setting.name())) {
                found.add(setting.name(), ByteText.bytes(shown(call, setting)));
            }
        }
        found.writeTo(call.reply());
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
        if (usesFiles) {
            requireWorker(call, "secrets and TLS settings");
        }
        try {
            Map<String, String> all = eviction.completed(changes);
            Eviction wanted = eviction.wanted(all);
            boolean changesCluster = all.containsKey(Settings.MAXMEMORY.name()) && !wanted.equals(services.eviction());
            if (changesCluster) {
                requireWorker(call, "eviction");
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

    private static void requireWorker(Call call, String changed) {
        if (!call.execution().mayBlock()) {
            throw call.job().isInTransaction()
                    ? new CommandException("ERR " + changed + " cannot be changed in a transaction")
                    : Pause.WORKER.restart();
        }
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
