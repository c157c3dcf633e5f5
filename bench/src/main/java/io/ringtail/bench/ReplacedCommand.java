package io.ringtail.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/**
 * A benchmark that a release has documented and that another one has replaced. It takes any options, and answers with
 * the name of its successor. Confined to the main thread.
 */
abstract sealed class ReplacedCommand implements Callable<Integer> {
    @Command(name = "hash-sizes", hidden = true)
    static final class HashSizes extends ReplacedCommand {
        HashSizes() {
            super("mixes --only sessions,wide-hashes,counters");
        }
    }

    @Command(name = "sets", hidden = true)
    static final class Sets extends ReplacedCommand {
        Sets() {
            super("mixes --only followers");
        }
    }

    @Command(name = "types", hidden = true)
    static final class Types extends ReplacedCommand {
        Types() {
            super("mixes");
        }
    }

    private final String successor;

    @Unmatched
    List<String> ignoredOptions = new ArrayList<>();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private ReplacedCommand(String successor) {
        this.successor = successor;
    }

    @Override
    public Integer call() {
        return nameSuccessor(spec, spec.name(), successor);
    }

    /** Returns the exit code. */
    static int nameSuccessor(CommandSpec spec, String replaced, String successor) {
        spec.commandLine()
                .getErr()
                .println("ringtail: 'bench " + replaced + "' is replaced by 'ringtail bench " + successor + "'");
        return ExitCode.USAGE;
    }
}
