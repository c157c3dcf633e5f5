package io.ringtail.server.cli;

import io.netty.util.ResourceLeakDetector;
import io.ringtail.server.config.DataDirectory;
import io.ringtail.server.config.Settings;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.server.data.DeathReport;
import io.ringtail.server.data.HostProcess;
import io.ringtail.server.data.NativeCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;

/**
 * The command line {@code ringtail}. Which data the server opens, and which other commands there are, is said where
 * {@link #run} is called: a test or a program with more commands brings its own.
 */
public final class Main {
    private Main() {}

    /** The program, with data on this machine. */
    public static void main(String[] arguments) throws InterruptedException {
        System.setOut(new Terminal(System.out));
        System.setErr(new Terminal(System.err));
        logAsServersDo();
        // Netty would load JFR and define its events at each start, a quarter of all the work of one.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        if (System.getProperty("io.netty.leakDetection.level") == null) {
            // Netty samples one buffer in 128 and takes a stack trace for it: what leaks is for tests to find, where
            // servers run within the test's process.
            ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        }
        for (String seconds : List.of("sun.net.inetaddr.ttl", "sun.net.inetaddr.negative.ttl")) {
            // A node that returns has its name and a new address. The JVM would keep the old one for half a minute.
            System.getProperties().putIfAbsent(seconds, "1");
        }
        Thread loading = arguments.length > 0 && arguments[0].equals("server") ? NativeCode.loadAhead() : null;
        if (loading != null) {
            Thread.setDefaultUncaughtExceptionHandler(new DeathReport(HostProcess.OWN));
        }
        int exitCode = run(ClusterDataSource::open, Map.of(), GivenWords.of(arguments));
        if (loading != null) {
            // A library that is unpacked while the JVM ends prints a stack trace behind the reason for the end.
            loading.join();
        }
        System.exit(exitCode);
    }

    /**
     * Has {@link ServerLogging} make the loggers, unless the operator has named a configuration file for Logback. To be
     * called before the first logger is made.
     */
    public static void logAsServersDo() {
        JdkLogging.install();
        if (System.getProperty("logback.configurationFile") == null && System.getProperty("slf4j.provider") == null) {
            System.setProperty("slf4j.provider", ServerLogging.class.getName());
            // SLF4J would say on the console that it does as it is told.
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
    }

    /**
     * Runs one command line and returns the exit code: 0, or 1 when it failed, or 2 when it was not understood.
     *
     * @param others further commands by name: objects with picocli's annotations
     */
    public static int run(DataSources dataSources, Map<String, Object> others, String... arguments) {
        // What is written here is read by programs: names of files, replies, logs. Some languages have digits,
        // separators and capital letters of their own.
        Locale.setDefault(Locale.ROOT);
        if (arguments.length > 0 && arguments[0].equals("server")) {
            // Without picocli: its classes take longer to load than all that a server needs, because the JVM cannot
            // keep them in its cache.
            return serve(dataSources, List.of(arguments).subList(1, arguments.length));
        }
        return PicocliCommands.run(others, arguments);
    }

    private static int serve(DataSources dataSources, List<String> words) {
        DataSources checked = configuration -> {
            DataDirectory.check(configuration.text(Settings.DATA_DIR));
            return dataSources.open(configuration);
        };
        try {
            return new ServerCommand(checked, System.out, System.err).run(words);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CommandLine.ExitCode.SOFTWARE;
        }
    }
}
