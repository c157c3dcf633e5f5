package io.ringtail.server.cli;

import io.ringtail.server.config.FileFailure;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * A command on the files or the processes of this machine. It says why it has failed, and then exits with 1. Unlike
 * that of a {@link Tool}, its reason may have several lines, such as the end of a log. Confined to the main thread.
 */
@Command(mixinStandardHelpOptions = true)
abstract class LocalTool implements Callable<Integer> {
    /** Returns the exit code. */
    abstract int run() throws IOException;

    @Override
    public final Integer call() {
        try {
            return run();
        } catch (IOException e) {
            System.err.println("ringtail: " + FileFailure.message(e));
            return 1;
        } finally {
            System.out.flush();
        }
    }
}
