package io.ringtail.server.local;

import io.ringtail.server.config.Settings;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How the JVM of a local node is started. It has the same Java as this program. Immutable.
 *
 * @param outlivesUs whether it is to go on when this process, or its terminal, ends
 * @param options of the JVM, but for how much memory it takes
 * @param userOptions override {@code options} and the sizes of memory
 */
record ServerJvm(boolean outlivesUs, List<String> options, List<String> userOptions, String classPath) {
    private static final long MIB = 1 << 20;

    /** A terminal's Ctrl-C and its end are not for the nodes. */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    /** With the class path and the options of this JVM. */
    static ServerJvm likeThisOne(boolean outlivesUs, List<String> userOptions) {
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> !isOfThisProcess(option))
                .toList();
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return new ServerJvm(outlivesUs, options, userOptions, classPath);
    }

    /**
     * @param jvmOptions beside {@link #options}
     * @param memoryLimit as the option {@code --memory-limit} takes it
     */
    List<String> command(List<String> jvmOptions, String memoryLimit, List<String> serverOptions) {
        List<String> command = new ArrayList<>();
        if (outlivesUs && Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        List<String> usual = new ArrayList<>(options);
        long limitMegabytes = Long.parseLong(Settings.MEMORY_LIMIT.parse(memoryLimit)) / MIB;
        // As ./ringtail has it: half of the limit for collections and requests, and a constant; off the heap all of it,
        // and some.
        usual.addAll(List.of(
                "-Xms96m", "-Xmn48m", "-XX:SurvivorRatio=4",
                "-Xmx" + (limitMegabytes / 2 + 192) + "m",
                "-XX:MaxDirectMemorySize=" + (limitMegabytes + 256) + "m"));
        command.addAll(CollectorOptions.combine(CollectorOptions.combine(usual, userOptions), jvmOptions));
        command.addAll(List.of("-cp", classPath, "io.ringtail.server.cli.Main", "server"));
        command.addAll(serverOptions);
        return command;
    }

    /**
     * Whether servers do not get the option: they set their own memory, and debuggers and coverage are for this JVM.
     */
    private static boolean isOfThisProcess(String option) {
        return option.startsWith("-Xm")
                || option.startsWith("-XX:MaxDirectMemorySize")
                || option.startsWith("-javaagent")
                || option.startsWith("-agent")
                || option.startsWith("-D");
    }
}
