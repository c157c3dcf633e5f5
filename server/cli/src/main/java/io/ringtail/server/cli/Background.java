package io.ringtail.server.cli;

import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.FileFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code daemonize}: a JVM cannot fork, so the server is started a second time, in a session of its own. This process
 * shows what that one says until it serves, or has failed, and ends.
 *
 * <p>The other one is told by a property of its JVM which process is in the foreground, and ends the conversation with
 * {@link #detach}. Java can hand it text only: it reads the words of the command line, which may be any bytes, from
 * {@link #typedCommand}.
 */
final class Background {
    /** How the line begins that the server says when it can serve every command. */
    static final String READY = "Ready.";

    /** How the line begins that it says when it answers clients, and cannot serve every command yet. */
    static final String WAITING = "Waiting for ";

    private static final String PROPERTY = "ringtail.background";
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private Background() {}

    /** Whether this process is the one in the background. */
    static boolean isThisProcess() {
        return System.getProperty(PROPERTY) != null;
    }

    /**
     * Where Linux has the words that somebody typed to start this server, those of the JVM first and a zero byte behind
     * each.
     */
    static Path typedCommand() {
        return Path.of("/proc", System.getProperty(PROPERTY, "self"), "cmdline");
    }

    /**
     * Starts the server in the background; returns when it serves, with 0, or has ended, with its exit code.
     *
     * @param handover what this process has read from pipes
     */
    static int start(String handover, PrintStream out) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(command(!handover.isEmpty())).redirectErrorStream(true).start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(handover.getBytes(StandardCharsets.US_ASCII));
            }
            boolean serves = false;
            try (BufferedReader said = process.inputReader(StandardCharsets.UTF_8)) {
                for (String line = said.readLine(); line != null; line = said.readLine()) {
                    out.println(line);
                    serves |= line.startsWith(READY) || line.startsWith(WAITING);
                }
            }
            out.flush();
            return serves ? 0 : process.waitFor();
        } catch (IOException e) {
            throw new ConfigurationException("cannot start a server in the background: " + FileFailure.message(e));
        }
    }

    /** The command of this process, with the property. */
    private static List<String> command(boolean handsOver) throws IOException {
        if (!Files.isReadable(typedCommand())) {
            throw new IOException("'daemonize yes' needs Linux");
        }
        List<String> words = List.of(new String(Files.readAllBytes(typedCommand()), StandardCharsets.UTF_8).split("\0", -1));
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(SETSID)) {
            command.add(SETSID.toString());
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-D" + PROPERTY + "=" + ProcessHandle.current().pid());
        if (handsOver) {
            command.add("-D" + MemoryQuestion.HANDOVER_PROPERTY + "=true");
        }
        // The last word ends with a zero byte, too.
        command.addAll(words.subList(1, words.size() - 1));
        return command;
    }

    /**
     * Lets go of the streams that the process in the foreground reads, and with them of its terminal. From now on they
     * lead nowhere.
     */
    static void detach() {
        System.out.close();
        System.err.close();
    }
}
