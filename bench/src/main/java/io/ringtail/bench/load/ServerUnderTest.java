package io.ringtail.bench.load;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.ProcFile;
import io.ringtail.bench.Programs;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.CollectorOptions;
import io.ringtail.server.local.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A server in a process of its own, on a free port of the loopback interface, with its data in a directory that is
 * deleted at the end.
 *
 * <p>Started by a comparison, which closes it; {@link #close} kills the process and waits for its end, and so does
 * the end of this one. Confined to one thread.
 */
public final class ServerUnderTest implements Closeable {
    /** What {@code ./ringtail server} passes to the JVM, heap aside. */
    private static final List<String> JVM_FLAGS = List.of(
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "-XX:+UseSerialGC",
            "-XX:TargetSurvivorRatio=10",
            "-XX:-ShrinkHeapInSteps",
            "-XX:MetaspaceSize=128m",
            "-XX:InlineSmallCode=1000",
            "-XX:FreqInlineSize=150",
            "-XX:LoopOptsCount=5",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTReplayTraining",
            "-XX:CompileCommand=quiet",
            "-XX:CompileCommand=dontinline,io.ringtail.search.vector.DistanceKernel::addProducts",
            "-XX:CompileCommand=dontinline,io.ringtail.search.vector.DistanceKernel::addSquaredDifferences",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError");

    private static final long START_LIMIT_NANOS = 60_000_000_000L;
    private static final int ANSWER_LIMIT_MILLIS = 20_000;
    private static final double TICKS_PER_SECOND = 100;

    private final String name;
    private final ProcessBuilder launcher;
    private final int port;
    private final TemporaryDirectory directory;
    private final Path output;
    private volatile Process process;

    /**
     * @param program the words that start it
     * @param directoryOption by which it is told where to keep its data
     */
    private ServerUnderTest(String name, List<String> program, String directoryOption, List<String> options)
            throws IOException {
        this.name = name;
        this.port = FreePorts.one();
        this.directory = TemporaryDirectory.create("ringtail-bench-");
        this.output = directory.path().resolve("output.txt");
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--port", Integer.toString(port)));
        command.addAll(List.of(directoryOption, Files.createDirectory(directory()).toString()));
        command.addAll(options);
        this.launcher = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        this.process = launcher.start();
        try {
            awaitReady();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /**
     * Starts Ringtail from the JDK and class path of this process, with the JVM options of {@code ./ringtail server}
     * and those in {@code RINGTAIL_JAVA_OPTS}.
     *
     * @param core to run on; negative for any
     */
    public static ServerUnderTest ringtail(int core, int memoryLimitMegabytes, List<String> options)
            throws IOException {
        return ringtail("", CpuAffinity.prefix(core), memoryLimitMegabytes, options);
    }

    /** The same with further {@code javaOptions}, which have spaces between them, and after a {@code prefix}. */
    public static ServerUnderTest ringtail(
            String javaOptions, List<String> prefix, int memoryLimitMegabytes, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        List<String> usual = new ArrayList<>(JVM_FLAGS);
        usual.addAll(List.of(
                "-Xms96m", "-Xmn48m", "-XX:SurvivorRatio=4",
                "-Xmx" + (memoryLimitMegabytes / 2 + 192) + "m",
                "-XX:MaxDirectMemorySize=" + (memoryLimitMegabytes + 256) + "m"));
        // What depends on the machine and on the build, if this process has been given it too.
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (option.equals("-XX:+UseTransparentHugePages")
                    || option.startsWith("-XX:TrimNativeHeapInterval=")
                    || option.startsWith("-XX:TieredStopAtLevel=")
                    || option.startsWith("-XX:AOTCache=")
                    || option.startsWith("-Xlog:aot=")
                    || option.startsWith("-Xlog:cds=")) {
                usual.add(option);
            }
        }
        String ofEnvironment = System.getenv().getOrDefault("RINGTAIL_JAVA_OPTS", "");
        List<String> ofAll = CollectorOptions.combine(usual, words(ofEnvironment));
        command.addAll(CollectorOptions.combine(ofAll, words(javaOptions)));
        // Surefire keeps the class path of a test elsewhere.
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        command.addAll(List.of("-cp", classPath, "io.ringtail.server.cli.Main"));
        return ringtail(command, memoryLimitMegabytes, options);
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
    }

    /** Starts another version, by the launcher of its checkout. */
    public static ServerUnderTest ofCheckout(Path checkout, int core, int memoryLimitMegabytes, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>(CpuAffinity.prefix(core));
        command.add(checkout.toAbsolutePath().resolve("ringtail").toString());
        return ringtail(command, memoryLimitMegabytes, options);
    }

    private static ServerUnderTest ringtail(List<String> command, int memoryLimitMegabytes, List<String> options)
            throws IOException {
        command.addAll(List.of("server", "--memory-limit", memoryLimitMegabytes + "mb", "--appendfsync", "everysec"));
        return new ServerUnderTest("Ringtail", command, "--data-dir", options);
    }

    /** Starts a {@code program} that takes the options of Redis, with its log on and never rewritten. */
    public static ServerUnderTest redis(String program, int core, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(CpuAffinity.prefix(core));
        command.addAll(List.of(program, "--save", "", "--appendonly", "yes", "--appendfsync", "everysec"));
        command.addAll(List.of("--auto-aof-rewrite-percentage", "0", "--bind", "127.0.0.1"));
        return new ServerUnderTest("Redis", command, "--dir", options);
    }

    /** Starts Kvrocks by the words of a {@code prefix}. It logs every write and never syncs. */
    public static ServerUnderTest kvrocks(String program, List<String> prefix, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(program, "--bind", "127.0.0.1"));
        return new ServerUnderTest("Kvrocks", command, "--dir", options);
    }

    private void awaitReady() throws IOException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                if (request("PING") instanceof Reply.SimpleString) {
                    return;
                }
            } catch (IOException e) {
                if (!process.isAlive()) {
                    throw new IOException(name + " ended instead of serving: " + lastOutput(), e);
                }
                if (System.nanoTime() - startNanos > START_LIMIT_NANOS) {
                    throw new IOException(name + " does not serve: " + lastOutput(), e);
                }
            }
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** The lines that it has printed since its last start. */
    public Stream<String> output() throws IOException {
        return Files.readAllLines(output).stream();
    }

    /** The last of what it has printed. */
    String lastOutput() throws IOException {
        List<String> lines = Files.readAllLines(output);
        return String.join(" | ", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
    }

    public String name() {
        return name;
    }

    public int port() {
        return port;
    }

    /** Where its files are. */
    public Path directory() {
        return directory.path().resolve("data");
    }

    public long pid() {
        return process.pid();
    }

    /** Sends one command on a connection of its own and returns the reply, which may be an error. */
    public Reply request(String... arguments) throws IOException {
        try (BlockingClient client = connect()) {
            return client.call(arguments);
        }
    }

    BlockingClient connect() throws IOException {
        return new BlockingClient(port, ANSWER_LIMIT_MILLIS);
    }

    /** {@code CONFIG SET}. */
    public void configure(String setting, String value) throws IOException {
        Reply reply = request("CONFIG", "SET", setting, value);
        if (reply instanceof Reply.Failure failure) {
            throw new IOException(name + " does not take " + setting + " " + value + ": " + failure.text());
        }
    }

    /** CPU seconds all its threads have used so far, to a hundredth; not a number where {@code /proc} does not tell. */
    public double cpuSeconds() throws IOException {
        Path file = Path.of("/proc/" + pid() + "/stat");
        return Files.isReadable(file) ? cpuSeconds(Files.readString(file)) : Double.NaN;
    }

    /** The part of {@link #cpuSeconds} that the compilers of a JVM have used; 0 where {@code /proc} does not tell. */
    public double compilerSeconds() {
        return new Compilers(pid()).cpuSeconds();
    }

    /**
     * User and system time in a {@code /proc/PID/stat} line: fields 14 and 15, counted behind the name, which may
     * hold anything.
     */
    static double cpuSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    /** The same without mapped files, which are page cache that the kernel may take back. */
    public double anonymousMegabytes() throws IOException {
        return statusMegabytes("RssAnon") + statusMegabytes("RssShmem");
    }

    private double statusMegabytes(String field) throws IOException {
        return ProcFile.number(pid(), "status", field) * 1024 / 1e6;
    }

    /** Stops it where it is, so that it does not disturb another's turn, until {@link #resume}. */
    public void pause() throws IOException {
        Programs.run(List.of("kill", "-STOP", Long.toString(pid())));
    }

    public void resume() throws IOException {
        Programs.run(List.of("kill", "-CONT", Long.toString(pid())));
    }

    /** Sends SIGKILL, and waits for the end of the process. Its data stays. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Starts a killed server again on its data and port, and waits until it answers {@code PING}. */
    public void restart() throws IOException {
        process = launcher.start();
        awaitReady();
    }

    /** Kills it, waits for its end, deletes its data. */
    @Override
    public void close() throws IOException {
        kill();
        directory.close();
    }
}
