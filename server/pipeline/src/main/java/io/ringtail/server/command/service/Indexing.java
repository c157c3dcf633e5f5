package io.ringtail.server.command.service;

import io.ringtail.engine.changes.WatchedPrefixes;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.KeyPositions;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the rest of the server knows of search: which writes wait for the indexer, and figures. Safe for concurrent use.
 */
public final class Indexing {
    /**
     * One index at this node.
     *
     * @param failures keys that a value of the wrong type has kept out
     * @param indexedShare of this node's partitions, from 0 to 1. It is below 1 while the index is built
     */
    public record Index(int database, String name, long documents, long failures, long diskBytes, double indexedShare) {
        /** Rounded down, so that only a whole index has 100. */
        public int builtPercent() {
            return (int) (100 * indexedShare);
        }
    }

    /**
     * @param lagMillis how far the indexer is behind the writes
     * @param failure why the indexer has stopped; null while it works
     * @param queries that this node's clients have sent to an index, with those that have failed
     */
    public record Figures(
            List<Index> indexes,

            long lagMillis,
            @Nullable String failure,
            long queries,
            long failedQueries,
            int cursors) {
        public static final Figures NONE = new Figures(List.of(), 0, null, 0, 0, 0);

        public long diskBytes() {
            return indexes.stream().mapToLong(Index::diskBytes).sum();
        }
    }

    private volatile WatchedPrefixes held = WatchedPrefixes.NONE;
    private volatile Supplier<Figures> figures = () -> Figures.NONE;

    /** Has new writes under some prefixes wait, in place of those that waited before. */
    public void holdBack(WatchedPrefixes prefixes) {
        held = prefixes;
    }

    /** Whether any writes wait. It costs one volatile read. */
    public boolean holdsAny() {
        return !held.isEmpty();
    }

    public boolean holds(Command command, Request request, int database) {
        WatchedPrefixes now = held;
        boolean[] isHeld = {false};
        KeyPositions.forEach(
                command,
                request,
                index ->
                        isHeld[0] |= now.covers(database, request.array(), request.offset(index), request.size(index)));
        return isHeld[0];
    }

    public void tellFigures(Supplier<Figures> source) {
        figures = source;
    }

    /** As of about now. Does not block. */
    public Figures figures() {
        return figures.get();
    }
}
