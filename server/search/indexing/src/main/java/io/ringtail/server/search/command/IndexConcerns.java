package io.ringtail.server.search.command;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.Request;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.Concern.Subject;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the {@link Concern} of each {@code FT.*} command. Safe for concurrent use. */
record IndexConcerns(Supplier<SearchContext> context) {
    private interface Confirmation {
        CompletableFuture<?> begin(Request request, int database, Execution execution);
    }

    /** A finder that goes by this node's catalog, which may be behind. */
    private record Confirmed(Concern.Finder finder, Confirmation confirmation) implements Concern.Finder {
        @Override
        public Concern find(Request request, int database) {
            return finder.find(request, database);
        }

        @Override
        public CompletableFuture<?> whenCurrent(Request request, int database, Execution execution) {
            return confirmation.begin(request, database, execution).exceptionally(failure -> {
                throw failure.getCause() instanceof SearchException refusal
                        ? new CommandException(String.valueOf(refusal.getMessage()))
                        : new CompletionException(failure);
            });
        }
    }

    Concern.Finder confirmedAsChange(Concern.Finder finder) {
        return new Confirmed(finder, (_, _, _) -> new CatalogReads(context.get()).beforeChange());
    }

    Concern.Finder confirmedAsRead(int nameArgument, Concern.Finder finder) {
        return new Confirmed(
                finder,
                (request, database, execution) -> new CatalogReads(context.get())
                        .beforeRead(
                                database,
                                IndexEntry.text(request.bytes(nameArgument)),
                                execution.client().readLevel()));
    }

    /** For a command that names an index in an argument. */
    Concern.Finder named(int argument, Subject subject) {
        return (request, database) -> {
            SearchIndex index = context.get().indexes().find(database, IndexEntry.text(request.bytes(argument)));
            return new Concern(
                    subject, database, index == null ? List.of() : index.entry().prefixes());
        };
    }

    Concern ofCreate(Request request, int database) {
        List<byte[]> words =
                IntStream.range(2, request.count()).mapToObj(request::bytes).toList();
        try {
            List<byte[]> prefixes = IndexDefinition.parse("", words).prefixes();
            return new Concern(
                    ofDefinition(request),
                    database,
                    prefixes.stream().map(IndexEntry::text).toList());
        } catch (SearchException e) {
            // The command will fail in the same way wherever it runs.
            return new Concern(Subject.LISTING, database, List.of());
        }
    }

    Concern ofAlter(Request request, int database) {
        return named(1, ofDefinition(request)).find(request, database);
    }

    Concern ofSpellCheck(Request request, int database) {
        Concern ofIndex = named(1, Subject.DOCUMENTS).find(request, database);
        Stream<String> dictionaries = IntStream.range(3, request.count() - 2)
                .filter(i -> request.is(i, "TERMS"))
                .mapToObj(i -> IndexEntry.text(request.bytes(i + 2)));
        return has(request, "TERMS")
                ? new Concern(
                        Subject.READ_KEYS,
                        database,
                        Stream.concat(ofIndex.prefixes().stream(), dictionaries).toList())
                : ofIndex;
    }

    /** For a command that drops an index. One option decides whether the keys go too. */
    Concern.Finder ofDrop(String option, Subject withOption, Subject without) {
        return (request, database) ->
                named(1, has(request, option) ? withOption : without).find(request, database);
    }

    /** An index gets the keys that are written before it and after it alike, unless it skips the older ones. */
    private static Subject ofDefinition(Request request) {
        return has(request, "SKIPINITIALSCAN") ? Subject.READ_KEYS : Subject.INDEXES;
    }

    private static boolean has(Request request, String option) {
        return IntStream.range(2, request.count()).anyMatch(i -> request.is(i, option));
    }
}
