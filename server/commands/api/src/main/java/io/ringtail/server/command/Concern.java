package io.ringtail.server.command;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.protocol.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * What a command that cannot be part of a commit has in common with commands on data. That decides whether a
 * transaction runs the command before its commit or after it. Immutable.
 *
 * @param prefixes of the keys, with one character for each byte
 * @param sparesFunction whether the command would leave the function of a name as it is now
 */
public record Concern(Subject subject, int database, List<String> prefixes, Predicate<String> sparesFunction) {
    public static final List<String> ALL_KEYS = List.of("");

    private static final Predicate<String> NONE = _ -> false;

    public Concern(Subject subject, int database, List<String> prefixes) {
        this(subject, database, prefixes, NONE);
    }

    public enum Subject {
        /** Only what other commands with a concern change. */
        LISTING,
        /** Which indexes the database has. The prefixes are those of the index. */
        INDEXES,
        /** The indexes, and the contents of the hashes and JSON documents under the prefixes. */
        DOCUMENTS,
        /** The indexes, and the keys under the prefixes, which the command reads. */
        READ_KEYS,
        /** The same for a command that also changes these keys. */
        WRITTEN_KEYS,
        FUNCTIONS,
        CACHED_SCRIPTS
    }

    /** Runs on an event loop, and takes malformed requests too. */
    @FunctionalInterface
    public interface Finder {
        Concern find(Request request, int database);

        /**
         * Completes when this node has the definitions that {@link #find} goes by. It fails with a {@link
         * CommandException} if the node cannot tell.
         *
         * @param execution has the client, whose read level counts
         */
        default CompletableFuture<?> whenCurrent(Request request, int database, Execution execution) {
            return CompletableFuture.completedFuture(true);
        }
    }

    /** For a command whose concern does not depend on its arguments. */
    public static Finder always(Subject subject) {
        return (_, database) -> new Concern(subject, database, ALL_KEYS);
    }
}
