package io.ringtail.server.command;

import io.ringtail.server.local.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A {@code redis-server} of this machine to compare with, and one connection to it. Started by a test, and stopped by
 * its {@link #close}. Confined to its thread.
 */
public final class RealRedis implements AutoCloseable {
    private final Process process;
    private final RespSocket socket;

    private RealRedis(Process process, RespSocket socket) {
        this.process = process;
        this.socket = socket;
    }

    /** The test is skipped where there is none on PATH. */
    public static RealRedis start(Path directory) throws IOException, InterruptedException {
        Path program = program(directory);
        Assumptions.assumeTrue(program != null, "no redis-server on PATH");
        return start(directory, program);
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

    /**
     * Redis is one program that goes by its name; where only its tools are installed the server is there as
     * {@code redis-check-rdb}. Null where there is neither.
     */
    private static @Nullable Path program(Path directory) throws IOException {
        Path server = onPath("redis-server");
        Path tool = onPath("redis-check-rdb");
        return server != null || tool == null ? server : Files.createSymbolicLink(directory.resolve("redis-server"), tool);
    }

    private static @Nullable Path onPath(String name) {
        return Arrays.stream(String.valueOf(System.getenv("PATH")).split(File.pathSeparator))
                .map(each -> Path.of(each, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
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
