package io.ringtail.server.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.ringtail.server.Server;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.ConfigurationFile;
import io.ringtail.server.config.FileDescriptors;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Release;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import io.ringtail.server.data.AnnouncedAddress;
import io.ringtail.server.data.Readiness;
import io.ringtail.server.loop.Chore;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * {@code ringtail server}: reads the configuration, opens the data, listens, and stays until it is stopped. Its options
 * are made from the table of settings, and it takes what {@code redis-server} takes. Confined to the main thread; a
 * signal's thread only asks it to stop.
 */
final class ServerCommand {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);

    private final DataSources dataSources;
    private final PrintStream out;
    private final PrintStream err;
    private volatile int exitCode;
    private volatile boolean hasServed;
    private boolean isDetached;

    ServerCommand(DataSources dataSources, PrintStream out, PrintStream err) {
        this.dataSources = dataSources;
        this.out = out;
        this.err = err;
    }

    /** For the help; {@link #run} reads the words by itself, as Redis does. */
    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("server").mixinStandardHelpOptions(true);
        spec.usageMessage(new UsageMessageSpec()
                .description("Serves Redis clients until it is stopped by Ctrl-C, SIGTERM or SHUTDOWN.")
                .footer("", "Sizes take a unit: 1k is 1000 bytes, 1kb is 1024; likewise m, mb, g, gb.")
                .width(110)
                .sortOptions(false));
        spec.addPositional(PositionalParamSpec.builder()
                .paramLabel("FILE")
                .arity("0..1")
                .type(String.class)
                .description("read settings from this file first, a redis.conf for example; - is standard input")
                .build());
        spec.addOption(OptionSpec.builder("--config")
                .paramLabel("FILE")
                .type(String.class)
                .description("the same")
                .build());
        for (Setting setting : Settings.settable()) {
            String shown = setting.defaultText().isEmpty() ? "none" : readable(setting);
            spec.addOption(OptionSpec.builder("--" + setting.name())
                    .paramLabel(setting.type().placeholder())
                    .type(String.class)
                    .description(setting.help() + " (default: " + shown + ")")
                    .build());
        }
        return spec;
    }

    /** The default as an operator would write it. */
    private static String readable(Setting setting) {
        String text = setting.defaultText();
        if (setting.type().placeholder().equals("BYTES")) {
            long bytes = Long.parseLong(text);
            return bytes % (1L << 30) == 0 ? (bytes >> 30) + "gb" : bytes % (1 << 20) == 0 ? (bytes >> 20) + "mb" : text;
        }
        return text;
    }

    /**
     * Runs the command.
     *
     * @param words what follows {@code ringtail server}
     * @return the exit code
     */
    int run(List<String> words) throws InterruptedException {
        ServerArguments arguments = ServerArguments.of(words);
        if (arguments.asksForHelp()) {
            CommandLine server = new CommandLine(spec());
            // Its usage line begins with the name of the command that it belongs to.
            CommandLine ignored = new CommandLine(CommandSpec.create().name("ringtail")).addSubcommand("server", server);
            server.usage(out);
            return 0;
        }
        Configuration configuration = new Configuration();
        String pidPath;
        try {
            if (Boolean.getBoolean(MemoryQuestion.HANDOVER_PROPERTY)) {
                configuration.pipes().takeOver(System.in);
            }
            SettingsReader reader = arguments.read(configuration);
            if (!reader.problems().isEmpty()) {
                reader.problems().forEach(this::fail);
                return CommandLine.ExitCode.SOFTWARE;
            }
            configuration.pipes().checkAllRead();
            boolean isSupervised = !configuration.text(Settings.SUPERVISED).equals("no");
            if (configuration.isYes(Settings.DAEMONIZE) && !isSupervised && !Background.isThisProcess()) {
                return Background.start(configuration.pipes().handover(), out);
            }
            if (arguments.rewritable() instanceof ConfigurationFile file) {
                configuration.file(file);
            }
            pidPath = configuration.outputFile(Settings.PIDFILE);
            logAsConfigured(configuration, configuration.outputFile(Settings.LOGFILE));
            for (String remark : reader.remarks()) {
                LOG.warn("configuration: {}", remark);
                if (configuration.differs(Settings.LOGFILE) || !LOG.isWarnEnabled()) {
                    // Whoever starts the server has to see a line that was not taken, wherever the log goes.
                    out.println("configuration: " + remark);
                }
            }
            warnOfRedisData(Path.of(configuration.text(Settings.DATA_DIR)));
            FileDescriptors.reserve(configuration);
        } catch (IOException | ConfigurationException e) {
            return fail(FileFailure.message(e));
        }
        return serve(configuration, pidPath);
    }

    /** Who starts with the configuration of Redis, and finds no data, wants to know why. */
    private static void warnOfRedisData(Path directory) {
        for (String name : List.of("dump.rdb", "appendonlydir", "appendonly.aof")) {
            if (Files.exists(directory.resolve(name))) {
                LOG.warn("{} is of Redis, and is not read", directory.resolve(name));
            }
        }
    }

    private int serve(Configuration configuration, String pidPath) throws InterruptedException {
        DataSource data;
        try {
            data = dataSources.open(configuration);
        } catch (IOException | RuntimeException e) {
            return fail(FileFailure.message(e));
        }
        Server server = new Server(configuration, data, DataCommands::register);
        CountDownLatch opened = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopOnSignal(server, configuration, data, opened, closed), "signal"));
        int port;
        try {
            port = server.open();
            hasServed = true;
        } catch (IOException | RuntimeException e) {
            close(server);
            return fail(FileFailure.message(e));
        } finally {
            opened.countDown();
        }
        PidFile pidFile = pidPath.isEmpty() ? null : PidFile.write(pidPath);
        banner(configuration, server, port);
        // From here on clients are answered, be it with an error. Whoever starts a cluster by scripts starts the other
        // nodes now, for which this one may wait.
        Supervisor.ready(configuration.text(Settings.SUPERVISED), System.getenv("NOTIFY_SOCKET"));
        long memoryLimitBytes = configuration.number(Settings.MEMORY_LIMIT);
        try (Chore _ = HeapCeiling.start(memoryLimitBytes, () -> server.services().sessions().count())) {
            awaitReadyAndStop(server, data.cluster());
        }
        out.println("Stopping.");
        int code = close(server);
        if (pidFile != null) {
            pidFile.delete();
        }
        exitCode = code;
        out.println(code == 0 ? "Stopped; everything is on disk." : "Stopped, but not cleanly.");
        out.flush();
        closed.countDown();
        return code;
    }

    /** Says when the server can serve every command, and returns when it is to stop. */
    private void awaitReadyAndStop(Server server, @Nullable ClusterView cluster) throws InterruptedException {
        Readiness readiness = cluster == null ? null : new Readiness(cluster);
        ReadyWatch watch = new ReadyWatch(() -> readiness == null ? null : readiness.awaited(), System::nanoTime, this::say);
        if (watch.await(server::awaitStop)) {
            server.services().ready().set(true);
            say(Background.READY + (Background.isThisProcess() ? " Process " + ProcessHandle.current().pid() + " goes on in the background." : " Ctrl-C stops it."));
            server.awaitStop();
        }
    }

    /**
     * In the background, the first thing said is the last that the process in the foreground shows; the others are for
     * the log.
     */
    private void say(String line) {
        if (isDetached) {
            LOG.info(line);
            return;
        }
        out.println(line);
        out.flush();
        if (Background.isThisProcess()) {
            isDetached = true;
            Background.detach();
        }
    }

    /**
     * Has the main thread stop the server, and waits for that; one that is just starting is let come that far first.
     * The JVM ends when this returns.
     */
    private void stopOnSignal(Server server, Configuration configuration, DataSource data, CountDownLatch opened, CountDownLatch closed) {
        // The clients may use up the timeout, and then the threads that work for them.
        long patienceSeconds = 2 * configuration.number(Settings.SHUTDOWN_TIMEOUT) + 5;
        server.skipWarmUp();
        if (!awaitQuietly(opened, patienceSeconds) || !hasServed) {
            return;
        }
        if (closed.getCount() > 0) {
            leave(configuration, data);
        }
        server.requestStop();
        if (awaitQuietly(closed, patienceSeconds)) {
            // A stop that was asked for and went well is no failure.
            Runtime.getRuntime().halt(exitCode);
        }
    }

    /** Hands over what the node owns, if that is wanted. */
    private void leave(Configuration configuration, DataSource data) {
        ClusterView cluster = data.cluster();
        if (!configuration.isYes(Settings.LEAVE_ON_SHUTDOWN) || cluster == null) {
            return;
        }
        out.println("Leaving the cluster; the others take over what this node owns ...");
        out.flush();
        boolean left = false;
        try {
            left = Leaving.leave(cluster, Duration.ofSeconds(configuration.number(Settings.LEAVE_TIMEOUT)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        out.println(left ? "Left." : "The others have not taken over everything in time: this node stays a member.");
        out.flush();
    }

    private static void logAsConfigured(Configuration configuration, String path) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return;
        }
        ch.qos.logback.classic.Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        if (path.isEmpty()) {
            // As Redis does: a terminal that closes does not end its server.
            HangupSignal.handle(() -> LOG.info("SIGHUP: there is no logfile to open anew"));
        } else {
            LogFile file = LogFile.open(context, path, System::nanoTime);
            root.detachAndStopAllAppenders();
            root.addAppender(file);
            HangupSignal.handle(() -> {
                file.reopen();
                LOG.info("SIGHUP: the log is opened anew");
            });
        }
        configuration.whenChanged(Settings.LOGLEVEL, settings -> root.setLevel(level(settings.text(Settings.LOGLEVEL))));
    }

    private static Level level(String name) {
        return switch (name) {
            case "debug" -> Level.DEBUG;
            case "verbose", "notice" -> Level.INFO;
            case "warning" -> Level.WARN;
            default -> Level.OFF;
        };
    }

    private void banner(Configuration configuration, Server server, int port) {
        String address = configuration.words(Settings.BIND).getFirst();
        boolean password = !configuration.text(Settings.REQUIREPASS).isEmpty();
        String sync = switch (configuration.text(Settings.APPENDFSYNC)) {
            case "always" -> "before each reply";
            case "everysec" -> "once a second; a killed process loses nothing, a power cut at most two seconds";
            default -> "when the system pleases; a killed process loses nothing, a power cut may";
        };
        out.println("Ringtail " + Release.VERSION + ", a durable key-value store that Redis clients can use.");
        int clusterClientPort = server.clusterClientPort();
        out.println("  listening  "
                + (configuration.isSocketOnly() ? "on the socket" : configuration.text(Settings.BIND) + ", port " + port)
                + (clusterClientPort == port ? "" : "; port " + clusterClientPort + " for clients that know Redis Cluster"));
        if (!server.unixSocketState().isEmpty()) {
            out.println("  socket     " + server.unixSocketState());
        }
        String announced = announced(configuration);
        if (!announced.equals(address)) {
            out.println("  announced  " + announced + ", where other nodes and clients that know Redis Cluster are to find this one");
        }
        out.println("  data       " + Path.of(configuration.text(Settings.DATA_DIR)).toAbsolutePath().normalize());
        out.println("  synced     " + sync);
        String byTcp = (address.equals("127.0.0.1") || address.equals("*") ? "" : " -h " + address)
                + (port == 6379 ? "" : " -p " + port) + tlsOptions(configuration);
        out.println("  connect    redis-cli" + (configuration.isSocketOnly() ? " -s " + server.unixSocketState() : byTcp)
                + (password ? " --askpass" : ""));
        String host = address.replaceFirst("^-", "").replaceFirst("^(\\*|0\\.0\\.0\\.0|::)$", "localhost");
        String site = (server.tlsPort() == 0 ? "http://" : "https://") + (host.contains(":") ? "[" + host + "]" : host);
        if (server.webPort(Settings.CONSOLE_PORT) != 0) {
            out.println("  console    " + site + ":" + server.webPort(Settings.CONSOLE_PORT) + "/");
        }
        if (server.webPort(Settings.METRICS_PORT) != 0) {
            out.println("  metrics    " + site + ":" + server.webPort(Settings.METRICS_PORT) + "/metrics");
        }
        if (server.webPort(Settings.SENTINEL_PORT) != 0) {
            out.println("  sentinel   port " + server.webPort(Settings.SENTINEL_PORT) + ", for "
                    + configuration.text(Settings.SENTINEL_MASTER_NAME));
        }
        out.flush();
    }

    /** What {@code redis-cli} needs where no port is without TLS. */
    private static String tlsOptions(Configuration configuration) {
        if (!configuration.isTlsOnly()) {
            return "";
        }
        Setting authority = Settings.TLS_CA_CERT_FILE;
        return " --tls" + (configuration.differs(authority) ? " --cacert " + configuration.path(authority) : "")
                + (configuration.text(Settings.TLS_AUTH_CLIENTS).equals("yes") ? " --cert FILE --key FILE" : "");
    }

    private static String announced(Configuration configuration) {
        try {
            return AnnouncedAddress.of(configuration);
        } catch (IOException e) {
            throw new UncheckedIOException("it was found a moment ago", e);
        }
    }

    private int close(Server server) {
        try {
            server.close();
            return 0;
        } catch (IOException | RuntimeException e) {
            return fail(FileFailure.message(e));
        }
    }

    private int fail(String reason) {
        err.println("ringtail: " + reason.replace('\n', ' '));
        err.flush();
        return CommandLine.ExitCode.SOFTWARE;
    }

    private static boolean awaitQuietly(CountDownLatch latch, long seconds) {
        try {
            if (latch.await(seconds, TimeUnit.SECONDS)) {
                return true;
            }
            LOG.warn("did not stop within {} seconds", seconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /**
     * The file with the number of the server's process, for scripts that send it signals. As in Redis a server without
     * it serves all the same. Immutable.
     */
    private record PidFile(Path path, String content) {
        private static final Logger LOG = LoggerFactory.getLogger(PidFile.class);

        static PidFile write(String path) {
            PidFile file = new PidFile(Path.of(path), ProcessHandle.current().pid() + "\n");
            try {
                Files.writeString(file.path, file.content, StandardCharsets.US_ASCII);
            } catch (IOException e) {
                LOG.warn("cannot write pidfile {}: {}", path, FileFailure.reason(e));
            }
            return file;
        }

        /** Deletes it, unless another process has written its own number there. */
        void delete() {
            try {
                if (Files.exists(path) && Files.readString(path, StandardCharsets.ISO_8859_1).equals(content)) {
                    Files.delete(path);
                }
            } catch (IOException e) {
                LOG.warn("cannot delete pidfile {}: {}", path, FileFailure.reason(e));
            }
        }
    }
}
