package io.ringtail.pool;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A JVM that runs classes of one module, one after the other. One thread at a time. */
final class TestJvm implements AutoCloseable {
    /** A class that hangs fails. The longest takes three minutes on an idle machine. */
    private static final int CLASS_MILLIS_MAX = 60_000 * Integer.getInteger("ringtail.test.minutes", 20);

    private static final int START_MILLIS_MAX = 300_000;

    private final Process process;
    private final Socket socket;
    private final Path log;
    private final InputStream printed;

    /** @param options hold unless the module says otherwise */
    TestJvm(TestModule module, List<String> options, Path reports) throws IOException {
        log = Files.createTempFile(reports, "jvm", ".log");
        printed = Files.newInputStream(log);
        List<String> command = new ArrayList<>(module.isSimulated() ? List.of("nice", "-n", "5") : List.of());
        command.addAll(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-ea"));
        command.addAll(options);
        command.addAll(module.jvmOptions());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String classPath = module.classPath() + File.pathSeparator + System.getProperty("java.class.path");
            command.addAll(List.of("-cp", classPath, "io.ringtail.pool.ClassRunner", "" + server.getLocalPort()));
            process = new ProcessBuilder(command)
                    .directory(module.directory().toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            socket = accept(server);
        }
        // A simulation gives way to all other tests, and may get a fifth of a processor.
        socket.setSoTimeout(module.isSimulated() ? 3 * CLASS_MILLIS_MAX : CLASS_MILLIS_MAX);
    }

    private Socket accept(ServerSocket server) throws IOException {
        server.setSoTimeout(100);
        for (int waitedMillis = 0; process.isAlive() && waitedMillis < START_MILLIS_MAX; waitedMillis += 100) {
            try {
                return server.accept();
            } catch (SocketTimeoutException stillStarting) {
                // A JVM that refuses an option never connects.
            }
        }
        process.destroyForcibly();
        throw new IOException("a JVM for tests does not start: " + Files.readString(log));
    }

    /** @param output gets what the class has printed */
    ClassResult run(String name, Path output) throws IOException {
        ClassResult result;
        try {
            new DataOutputStream(socket.getOutputStream()).writeUTF(name);
            result = ClassResult.read(new DataInputStream(socket.getInputStream()));
        } catch (IOException e) {
            result = ClassResult.NONE.with("its JVM has ended or hangs: " + e);
        }
        Files.copy(printed, output, StandardCopyOption.REPLACE_EXISTING);
        // Netty only logs a buffer that was never released, when the collector has found it. That may be a class later.
        try (Stream<String> lines = Files.lines(output, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains("LEAK: "))
                    .findFirst()
                    .map(result::with)
                    .orElse(result);
        }
    }

    /** Of the JVM and the processes that it has waited for; 0 where the system does not tell. */
    double cpuSeconds() {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            // The fields 14 to 17 of proc_pid_stat(5), in hundredths of a second.
            return Stream.of(stat.substring(stat.lastIndexOf(')')).split(" "))
                            .skip(12)
                            .limit(4)
                            .mapToLong(Long::parseLong)
                            .sum()
                    / 100.0;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Also ends the servers that a test has left. */
    @Override
    public void close() throws IOException, InterruptedException {
        List<ProcessHandle> children = process.descendants().toList();
        socket.close();
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        children.forEach(ProcessHandle::destroyForcibly);
        printed.close();
        Files.delete(log);
    }
}
