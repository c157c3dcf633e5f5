package io.ringtail.server.command;

import io.ringtail.server.local.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A {@code redis-server} of this machine to compare with, and one connection to it. Started by a test, and stopped by
 * its {@link #close}. Confined to its thread.
 */
public final class RealRedis implements AutoCloseable {
    private static final String SERVER = "redis-server";
    private static final Pattern VERSION_7 = Pattern.compile("[ =]7\\.\\d+\\.\\d+");

    private final Process process;
    private final RespSocket socket;

    private RealRedis(Process process, RespSocket socket) {
        this.process = process;
        this.socket = socket;
    }

    /** The test is skipped where there is none on PATH. */
    public static RealRedis start(Path directory) throws IOException, InterruptedException {
        List<Path> programs = programsOnPath();
        Assumptions.assumeFalse(programs.isEmpty(), "no redis-server on PATH");
        return start(directory, asServer(programs.getFirst(), directory));
    }

    /** For tests that compare what Redis 8 has changed, such as the texts of some errors. Skipped without Redis 7. */
    public static RealRedis startVersion7(Path directory) throws IOException, InterruptedException {
        for (Path program : programsOnPath()) {
            Process asked = new ProcessBuilder(program.toString(), "--version").start();
            String version = new String(asked.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            if (asked.waitFor() == 0 && VERSION_7.matcher(version).find()) {
                return start(directory, asServer(program, directory));
            }
        }
        return Assumptions.abort("no Redis 7 on PATH");
    }

    public static RealRedis start(Path directory, Path program) throws IOException, InterruptedException {
        int port = FreePorts.one();
        Process process = new ProcessBuilder(program.toString(), "--port", "" + port, "--bind", "127.0.0.1",
                        "--save", "", "--daemonize", "no", "--enable-debug-command", "yes")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("redis.log").toFile())
                .start();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (true) {
            try {
                RespSocket socket = new RespSocket(port);
                if (program.startsWith(directory)) {
                    Files.delete(program);
                }
                return new RealRedis(process, socket);
            } catch (IOException e) {
                if (System.nanoTime() - deadline > 0) {
                    process.destroy();
                    throw e;
                }
                process.waitFor(20, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Redis is one program that goes by its name. Where only its tools are installed, one of those is the server. */
    private static List<Path> programsOnPath() {
        String[] directories = String.valueOf(System.getenv("PATH")).split(File.pathSeparator, -1);
        return Stream.of(SERVER, "redis-check-rdb")
                .flatMap(name -> Arrays.stream(directories).map(each -> Path.of(each, name)))
                .filter(Files::isExecutable)
                .toList();
    }

    private static Path asServer(Path program, Path directory) throws IOException {
        return program.endsWith(SERVER) ? program : Files.createSymbolicLink(directory.resolve(SERVER), program);
    }

    /** Its answer, as {@link RespText} has it. */
    String ask(List<String> words) throws IOException {
        return socket.ask(words);
    }

    List<String> askAll(List<List<String>> requests) throws IOException {
        return socket.askAll(requests);
    }

    public int port() {
        return socket.port();
    }

    @Override
    public void close() throws IOException {
        socket.close();
        process.destroy();
        process.onExit().join();
    }
}
