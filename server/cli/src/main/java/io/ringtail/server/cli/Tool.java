package io.ringtail.server.cli;

import io.ringtail.protocol.Printable;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;

/** A command that says in one line why it has failed, and then exits with 1. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
abstract class Tool implements Callable<Integer> {
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean isStopped;

    /** Returns the exit code. */
    abstract int run() throws IOException;

    /** Sends a command that answers with lines, and prints them. */
    static void printLines(ConnectionOptions connection, List<String> words) throws IOException {
        try (RemoteServer server = RemoteServer.connect(connection.endpoint())) {
            for (Reply line : Replies.list(server.call(words.toArray()))) {
                System.out.println(Printable.line(Replies.text(line)));
            }
        }
    }

    /** From now on Ctrl-C and SIGTERM only make the result true, and the process ends when {@link #run} does. */
    final BooleanSupplier catchStop() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!exitCode.isDone()) {
                isStopped = true;
                Runtime.getRuntime().halt(exitCode.join());
            }
        }, "stop"));
        return () -> isStopped;
    }

    @Override
    public final Integer call() {
        int code = 1;
        try {
            code = run();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            complain(FileFailure.message(e));
        } catch (OutOfMemoryError e) {
            complain("out of memory; allow more, as with RINGTAIL_JAVA_OPTS=-Xmx8g");
        } finally {
            System.out.flush();
            exitCode.complete(code);
        }
        return code;
    }

    private static void complain(String reason) {
        System.err.println("ringtail: " + Printable.line(reason));
    }
}
