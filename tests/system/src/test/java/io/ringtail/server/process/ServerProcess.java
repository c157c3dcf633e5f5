package io.ringtail.server.process;

import io.ringtail.server.local.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A real server in a process of its own, on the JDK and with the classes of the test that starts it, on a free port of
 * the loopback interface.
 *
 * <p>Made by tests, which close it; closing kills what is left. Safe for concurrent use.
 */
public final class ServerProcess implements AutoCloseable {
    private static final long START_TIMEOUT_SECONDS = 120;

    private final Process process;
    private final int port;
    private final List<String> output = new ArrayList<>();
    private final Thread reader;
    private static final Pattern CLUSTER_CLIENT_PORT = Pattern.compile("port ([0-9]+) for clients that know Redis Cluster");

    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    private ServerProcess(Process process, int port) {
        this.process = process;
        this.port = port;
        reader = new Thread(this::readOutput, "output of server " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts a server and returns when it serves. */
    public static ServerProcess start(Path dataDirectory, String... options) throws IOException {
        return start(Map.of(), List.of(), dataDirectory, options);
    }

    /** Starts a server on a port of the caller's choice, which another had before, and returns when it serves. */
    public static ServerProcess startAt(int port, Path dataDirectory, String... options) throws IOException {
        return awaitReady(launchAt(port, Map.of(), List.of(), dataDirectory, options));
    }

    /**
     * As {@link #start(Path, String...)}, with environment variables and words before the command, such as
     * {@code ip netns exec …}.
     */
    public static ServerProcess start(
            Map<String, String> environment, List<String> prefix, Path dataDirectory, String... options)
            throws IOException {
        return awaitReady(launch(environment, prefix, dataDirectory, options));
    }

    private static ServerProcess awaitReady(ServerProcess server) throws IOException {
        try {
            if (!server.ready.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                server.close();
                throw new IOException("the server ended instead of serving: " + server.output());
            }
            return server;
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            server.close();
            throw new IOException("the server does not serve: " + server.output(), e);
        }
    }

    /** Starts a server without waiting for it; for starts that are to fail. */
    public static ServerProcess launch(
            Map<String, String> environment, List<String> prefix, Path dataDirectory, String... options)
            throws IOException {
        return launchAt(freePort(), environment, prefix, dataDirectory, options);
    }

    /** As {@link #launch}, on a port of the caller's choice. */
    public static ServerProcess launchAt(
            int port, Map<String, String> environment, List<String> prefix, Path dataDirectory, String... options)
            throws IOException {
        return launchAt(port, ServerImage.get(), environment, prefix, dataDirectory, options);
    }

    /** Starts the program of another checkout, which is built already, without waiting for it. */
    public static ServerProcess launchFrom(Path checkout, int port, Path dataDirectory, String... options)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(
                checkout.resolve("ringtail").toString(), "server",
                "--port", Integer.toString(port),
                "--data-dir", dataDirectory.toString()));
        command.addAll(Arrays.asList(options));
        return new ServerProcess(new ProcessBuilder(command).redirectErrorStream(true).start(), port);
    }

    /** Starts a server through the launcher: with both compilers, and with the heap and the options that users get. */
    public static ServerProcess startAsShipped(Path dataDirectory, String... options) throws IOException {
        int port = freePort();
        List<String> command = new ArrayList<>(List.of(
                "bash", "-c", ". ../../ringtail; cache=''; class_path() { reply=$JARS; }; run server \"$@\"", "test",
                "--port", Integer.toString(port),
                "--node-port", "0",
                "--data-dir", dataDirectory.toString()));
        command.addAll(Arrays.asList(options));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JARS", ServerImage.get().classPath());
        return awaitReady(new ServerProcess(builder.start(), port));
    }

    /** Starts a server from an image that is still being made, and returns when it serves. */
    static ServerProcess start(ServerImage image, Path dataDirectory, String... options) throws IOException {
        return awaitReady(launchAt(freePort(), image, Map.of(), List.of(), dataDirectory, options));
    }

    private static ServerProcess launchAt(
            int port,
            ServerImage image,
            Map<String, String> environment,
            List<String> prefix,
            Path dataDirectory,
            String... options)
            throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(image.jvmOptions());
        command.add("-Xmx" + heapMegabytes(options) + "m");
        command.addAll(List.of(
                "-cp", image.classPath(),
                "io.ringtail.server.cli.Main", "server",
                "--port", Integer.toString(port),
                "--data-dir", dataDirectory.toString()));
        if (!Arrays.asList(options).contains("--node-port")) {
            command.addAll(List.of("--node-port", "0"));
        }
        if (Loops.COUNT > 1 && !Arrays.asList(options).contains("--io-threads")) {
            command.addAll(List.of("--io-threads", Integer.toString(Loops.COUNT)));
        }
        command.addAll(Arrays.asList(options));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        return new ServerProcess(builder.start(), port);
    }

    /** As {@code ./ringtail} has it: half of memory-limit, and 192 MB. */
    private static long heapMegabytes(String... options) {
        for (int i = 0; i + 1 < options.length; i++) {
            if (options[i].equals("--memory-limit") && options[i + 1].endsWith("mb")) {
                return Long.parseLong(options[i + 1].substring(0, options[i + 1].length() - 2)) / 2 + 192;
            }
        }
        return 512;
    }

    /** Bytes of anonymous memory the process occupies: all but mapped files, which are the page cache's. Linux only. */
    public long anonymousBytes() throws IOException {
        for (String line : java.nio.file.Files.readAllLines(Path.of("/proc", Long.toString(pid()), "status"))) {
            if (line.startsWith("RssAnon:")) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
            }
        }
        throw new IOException("no RssAnon for process " + pid());
    }

    /** Waits until a server that was launched serves; false when it ends instead. */
    public boolean awaitReady() throws IOException {
        try {
            return ready.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            throw new IOException("the server neither serves nor ends: " + output(), e);
        }
    }

    public static int freePort() {
        return FreePorts.one();
    }

    private void readOutput() {
        try (BufferedReader reader =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                synchronized (output) {
                    output.add(line);
                }
                if (line.contains("LEAK: ")) {
                    // The pool of tests fails a class that prints this.
                    System.out.println(line);
                }
                // Said once clients are answered. "Ready." waits until every command can be served, for which other
                // nodes may be needed that a test has not started yet.
                if (line.startsWith("  connect ")) {
                    ready.complete(true);
                }
            }
        } catch (IOException e) {
            synchronized (output) {
                output.add("(output lost: " + e + ")");
            }
        }
        ready.complete(false);
    }

    public int port() {
        return port;
    }

    /** Where it serves clients that know clusters, as it has said at its start. */
    public int clusterClientPort() {
        return output().stream()
                .map(CLUSTER_CLIENT_PORT::matcher)
                .filter(Matcher::find)
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .findFirst()
                .orElse(port);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** What it has printed so far, log lines included. */
    public List<String> output() {
        synchronized (output) {
            return List.copyOf(output);
        }
    }

    /** SIGKILL; returns when the process is gone. */
    public void kill() {
        process.destroyForcibly();
        awaitExit();
    }

    /** Sends a signal by the name that {@code kill} has for it. */
    public void signal(String name) throws IOException {
        try {
            int code = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).inheritIO().start().waitFor();
            if (code != 0) {
                throw new IOException("kill -" + name + " ended with " + code);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * SIGTERM; returns the exit code when the process is gone. What it says at the end is kept, which
     * {@link Process#destroy} would not do.
     */
    public int terminate() {
        process.toHandle().destroy();
        return awaitExit();
    }

    /** Waits for the process to end by itself, and until all that it has written is read; returns its exit code. */
    public int awaitExit() {
        try {
            if (!process.waitFor(START_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("the server does not end: " + output());
            }
            if (!reader.join(Duration.ofSeconds(START_TIMEOUT_SECONDS))) {
                throw new IllegalStateException("somebody else keeps the server's output open: " + output());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
            process.getInputStream().close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
