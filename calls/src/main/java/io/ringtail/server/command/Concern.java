package io.ringtail.server.command;

import io.ringtail.protocol.Request;
import java.util.List;

/**
 * What a command that cannot be part of a commit has in common with commands on data. That decides whether a
 * transaction runs the command before its commit or after it. Immutable.
 *
 * @param prefixes of the keys, with one character for each byte
 */
public record Concern(Subject subject, int database, List<String> prefixes) {
    public static final List<String> ALL_KEYS = List.of("");

    public enum Subject {
        /** Only what other commands with a concern change. */
        LISTING,
        /** Which indexes the database has. The prefixes are those of the index. */
        INDEXES,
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
    }

    /** For a command whose concern does not depend on its arguments. */
    public static Finder always(Subject subject) {
        return (_, database) -> new Concern(subject, database, ALL_KEYS);
    }
}
