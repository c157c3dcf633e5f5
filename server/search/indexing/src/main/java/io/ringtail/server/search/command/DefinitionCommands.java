package io.ringtail.server.search.command;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.protocol.Printable;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.text.LowerCase;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.json.DocumentReader;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The commands that create, alter and drop indexes and aliases. Stateless; each begins work and returns its reply. */
final class DefinitionCommands {
    static final String UNKNOWN_TO_DROP = "Unknown Index name";

    private static final String UNKNOWN = "Unknown index name";
    private static final int NAME_BYTES_MAX = 1024;
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

    private DefinitionCommands() {}

    static CompletableFuture<byte[]> create(SearchContext context, Call call) {
        context.requireLucene();
        String name = newName(call, 1);
        IndexDefinition definition =
                checked(IndexDefinition.parse(SearchIndex.shown(name), SearchContext.words(call, 2)));
        context.checkKeys(call, definition, false);
        ClusterNode node = context.node();
        if (context.placements().of(node.ring(), definition.prefixes()) == null) {
            throw new CommandException(Placements.MIXED);
        }
        long createdHlc = node.clock().tickAbove(node.store().floor(call.database()));
        return editor(context, call)
                .change(edit ->
                        edit.create(name, definition, createdHlc, node.clock().nowMillis()));
    }

    static CompletableFuture<byte[]> alter(SearchContext context, Call call) {
        SearchIndex index = context.require(call, 1, () -> new SearchException(UNKNOWN));
        IndexDefinition altered = checked(index.definition().altered(SearchContext.words(call, 2)));
        return editor(context, call)
                .change(
                        index,
                        edit -> edit.alter(
                                index,
                                altered,
                                context.node().clock().nowMillis(),
                                context.node().allSpeak(ProtocolVersion.SEARCH_ROUNDS)));
    }

    static CompletableFuture<byte[]> updateSynonyms(SearchContext context, Call call) {
        SearchIndex index = context.require(call, 1, () -> new SearchException(UNKNOWN));
        context.checkKeys(call, index.definition(), true);
        String group = newName(call, 2);
        boolean skipsOlderKeys = call.is(3, "SKIPINITIALSCAN");
        long sinceHlc = skipsOlderKeys ? context.node().clock().tickAbove(0) : 0;
        List<String> words = IntStream.range(skipsOlderKeys ? 4 : 3, call.count())
                .mapToObj(i -> IndexEntry.text(LowerCase.of(IndexEntry.bytes(newName(call, i)))))
                .toList();
        if ((long) words.size() * (group.length() + Long.BYTES) > ReaderCatalog.BYTES_MAX) {
            throw new SearchException("ERR too many synonyms");
        }
        return editor(context, call).change(index, edit -> edit.addSynonyms(index, group, words, sinceHlc));
    }

    private static String newName(Call call, int argument) {
        Call.checkSize("the name", call.request().size(argument), NAME_BYTES_MAX);
        return SearchContext.name(call, argument);
    }

    private static IndexDefinition checked(IndexDefinition definition) {
        for (String path : definition.isOnJson() ? definition.indexed().names() : List.<String>of()) {
            try {
                DocumentReader.check(path);
            } catch (CommandException e) {
                throw new SearchException("Invalid JSONPath '" + Printable.line(path) + "' in index '"
                        + Printable.line(definition.name()) + "'");
            }
        }
        return definition;
    }

    static CompletableFuture<byte[]> dropIndex(SearchContext context, Call call) {
        return drop(context, call, hasOption(call, "DD"));
    }

    /** The older command deletes the keys unless it is told not to. */
    static CompletableFuture<byte[]> dropOfOld(SearchContext context, Call call) {
        return drop(context, call, !hasOption(call, "KEEPDOCS"));
    }

    /** Some clients send an empty word in the place of the option. */
    private static boolean hasOption(Call call, String option) {
        if (call.count() > 3) {
            throw CommandException.wrongArity(call.text(0).toLowerCase(Locale.ROOT));
        }
        if (call.count() == 3 && call.request().size(2) > 0 && !call.is(2, option)) {
            throw new SearchException("Unknown argument");
        }
        return call.count() == 3 && call.is(2, option);
    }

    private static CompletableFuture<byte[]> drop(SearchContext context, Call call, boolean deletesKeys) {
        SearchIndex index = context.require(call, 1, () -> new SearchException(UNKNOWN_TO_DROP));
        Editor editor = editor(context, call);
        if (!deletesKeys) {
            return editor.change(index, edit -> edit.drop(index));
        }
        context.checkKeys(call, index.definition(), true);
        return DocumentDeletion.run(context, index).thenCompose(_ -> editor.change(index, edit -> edit.drop(index)));
    }

    static CompletableFuture<byte[]> addAlias(SearchContext context, Call call) {
        String alias = newName(call, 1);
        SearchIndex index = aliasTarget(context, call);
        return editor(context, call).change(edit -> edit.addAlias(alias, index));
    }

    static CompletableFuture<byte[]> updateAlias(SearchContext context, Call call) {
        String alias = newName(call, 1);
        SearchIndex index = aliasTarget(context, call);
        return editor(context, call).change(edit -> {
            boolean ignored = edit.removeAlias(alias);
            edit.addAlias(alias, index);
        });
    }

    static CompletableFuture<byte[]> deleteAlias(SearchContext context, Call call) {
        String alias = SearchContext.name(call, 1);
        return editor(context, call).change(edit -> {
            if (!edit.removeAlias(alias)) {
                throw new SearchException("Alias does not exist");
            }
        });
    }

    private static SearchIndex aliasTarget(SearchContext context, Call call) {
        SearchException unknown = new SearchException(UNKNOWN + " (or name is an alias itself)");
        SearchIndex index = context.require(call, 2, () -> unknown);
        context.checkKeys(call, index.definition(), true);
        if (!index.entry().name().equals(SearchContext.name(call, 2))) {
            throw unknown;
        }
        return index;
    }

    private static Editor editor(SearchContext context, Call call) {
        return new Editor(context, call.database(), context.ownerCheck(call));
    }

    /** Changes the catalog for one user. */
    private record Editor(SearchContext context, int database, Consumer<IndexEntry> ownerCheck) {
        /** Adds an index, or changes aliases. */
        CompletableFuture<byte[]> change(Consumer<CatalogEdit> change) {
            return change(null, change);
        }

        CompletableFuture<byte[]> change(@Nullable SearchIndex changed, Consumer<CatalogEdit> change) {
            Consumer<CatalogEdit> checked = edit -> {
                change.accept(edit);
                edit.affected().forEach(ownerCheck);
            };
            return CatalogChange.propose(context.node().catalog(), context.indexes(), database, checked)
                    .thenCompose(version -> context.searches()
                            .catalogQuorum()
                            .whenSpread(version, changed)
                            .thenApply(_ -> OK));
        }
    }
}
