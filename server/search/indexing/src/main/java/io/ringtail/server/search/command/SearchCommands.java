package io.ringtail.server.search.command;

import static io.ringtail.server.command.CommandFlag.AWAITS;
import static io.ringtail.server.command.CommandFlag.DEFINES;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.USES_DATABASE;
import static io.ringtail.server.command.Concern.Subject.DOCUMENTS;
import static io.ringtail.server.command.Concern.Subject.INDEXES;
import static io.ringtail.server.command.Concern.Subject.WRITTEN_KEYS;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.text.Synonyms;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.CursorRequest;
import io.ringtail.server.search.query.IndexRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The table of the {@code FT.*} commands, and those of them that read. Safe for concurrent use. */
public final class SearchCommands {
    /** Begins the work of a command. It runs on an event loop, so it must not wait. */
    private interface Starter {
        CompletableFuture<byte[]> begin(SearchContext context, Call call);
    }

    private final CommandTable table;
    private final Supplier<SearchContext> context;
    private final IndexConcerns concerns;

    private SearchCommands(CommandTable table, Supplier<SearchContext> context) {
        this.table = table;
        this.context = context;
        concerns = new IndexConcerns(context);
    }

    /** @param context is asked for when a command runs */
    public static void register(CommandTable table, Supplier<SearchContext> context) {
        SearchCommands commands = new SearchCommands(table, context);
        table.addGroup("search", _ -> {
            commands.addDefinitions();
            commands.addQueries();
            commands.addKeyDeletion();
            commands.addQueryAids();
            SuggestionCommands.register(table);
            DictionaryCommands.register(table);
            SearchConfig.register(table, context);
        });
    }

    private void addDefinitions() {
        addChange("ft.create", -5, DefinitionCommands::create, concerns::ofCreate)
                .flags(DENYOOM)
                .docs(
                        "1.0.0",
                        "O(N), N keys of a node, in the background",
                        "Creates an index of hashes or JSON documents.",
                        "index [ON HASH|JSON] [PREFIX count prefix [prefix ...]] [option ...] SCHEMA field [field"
                                + " ...]");
        addChange("ft.alter", -5, DefinitionCommands::alter, concerns::ofAlter)
                .flags(DENYOOM)
                .docs(
                        "1.0.0",
                        "O(N), N keys of a node, in the background",
                        "Adds fields to an index.",
                        "index SCHEMA ADD field [field ...]");
        addChange("ft.dropindex", -2, DefinitionCommands::dropIndex, concerns.ofDrop("DD", WRITTEN_KEYS, INDEXES))
                .docs("2.0.0", "O(1), or O(N) with DD", "Drops an index, and with DD its keys.", "index [DD]");
        addChange("ft.drop", -2, DefinitionCommands::dropOfOld, concerns.ofDrop("KEEPDOCS", INDEXES, WRITTEN_KEYS))
                .docs("1.0.0", "O(N), or O(1) with KEEPDOCS", "Drops an index and its keys.", "index [KEEPDOCS]");
        addChange("ft.aliasadd", 3, DefinitionCommands::addAlias, concerns.named(2, INDEXES))
                .flags(DENYOOM)
                .docs("1.0.0", "O(1)", "Gives an index another name.", "alias index");
        addChange("ft.aliasupdate", 3, DefinitionCommands::updateAlias, concerns.named(2, INDEXES))
                .flags(DENYOOM)
                .docs("1.0.0", "O(1)", "Adds an alias, or moves it to another index.", "alias index");
        addChange("ft.aliasdel", 2, DefinitionCommands::deleteAlias, concerns.named(1, INDEXES))
                .docs("1.0.0", "O(1)", "Removes an alias.", "alias");
    }

    private void addQueries() {
        addQuery("ft.search", -3, IndexRequest.Kind.SEARCH)
                .docs("1.0.0", "O(N), N matches", "Searches an index.", "index query [option ...]");
        addQuery("ft.aggregate", -3, IndexRequest.Kind.AGGREGATE)
                .docs(
                        "1.1.0",
                        "O(N), N matches",
                        "Groups, sorts and transforms the matches of a query.",
                        "index query [step ...]");
        addQuery("ft.tagvals", 3, IndexRequest.Kind.TAGVALS)
                .docs("1.0.0", "O(N), N tags", "Lists the tags of a field.", "index field");
        addQuery("ft.info", 2, IndexRequest.Kind.INFO).docs("1.0.0", "O(1)", "Describes an index.", "index");
        addRead("ft.cursor", -4, 2, SearchCommands::cursor, concerns.named(2, INDEXES))
                .docs(
                        "1.1.0",
                        "O(N), N rows answered",
                        "Reads further rows of an aggregation, or ends it.",
                        "READ|DEL index cursor [COUNT count]");
        addListing("ft.aliaslist", 2, this::listAliases)
                .docs("8.10.0", "O(N), N aliases", "Lists the aliases of an index.", "index");
        addListing("ft._list", 1, this::list).docs("2.0.0", "O(N), N indexes", "Lists the indexes.", "");
    }

    private void addQueryAids() {
        addRead("ft.explain", -3, 1, (of, call) -> ask(of, call, IndexRequest.Kind.EXPLAIN), concerns.named(1, INDEXES))
                .docs("1.0.0", "O(1)", "Shows how a query is parsed.", "index query [option ...]");
        addRead(
                        "ft.explaincli",
                        -3,
                        1,
                        (of, call) -> ask(of, call, IndexRequest.Kind.EXPLAINCLI),
                        concerns.named(1, INDEXES))
                .docs("1.0.0", "O(1)", "Shows how a query is parsed, line by line.", "index query [option ...]");
        addRead("ft.spellcheck", -3, 1, DictionaryCommands::checkSpelling, concerns::ofSpellCheck)
                .docs(
                        "1.4.0",
                        "O(N), N near words",
                        "Suggests words for the misspelled ones of a query.",
                        "index query [option ...]");
        addChange("ft.synupdate", -4, DefinitionCommands::updateSynonyms, concerns::ofAlter)
                .flags(DENYOOM)
                .docs(
                        "1.2.0",
                        "O(N), N synonyms",
                        "Adds words to a group of synonyms.",
                        "index group [SKIPINITIALSCAN] word [word ...]");
        addListing("ft.syndump", 2, this::listSynonyms)
                .docs("1.2.0", "O(N), N synonyms", "Lists the synonyms of an index with their groups.", "index");
    }

    private void addKeyDeletion() {
        table.addWrite("ft.del", -3, this::deleteKey)
                .flags(NOSCRIPT)
                .keys(2, 2, 1)
                .docs("1.0.0", "O(1)", "Deletes a key, as DEL does.", "index key [DD]");
    }

    /** Clients still send this older command. DD once told it to delete the key too, which it now always does. */
    private void deleteKey(Call call) {
        if (call.count() > 4 || (call.count() == 4 && !call.is(3, "DD"))) {
            throw CommandException.SYNTAX;
        }
        if (context.get().indexes().find(call.database(), SearchContext.name(call, 1)) == null) {
            throw new CommandException("Unknown index name");
        }
        Key key = call.key(2);
        boolean exists = call.data().read(key, call.record(), ValuePart.NONE);
        if (exists) {
            call.data().deleteFound(key, call.record());
            call.changed(KeyEvent.DEL, 2);
        }
        call.reply().integer(exists ? 1 : 0);
    }

    private Command addQuery(String name, int arity, IndexRequest.Kind kind) {
        Starter starter = (of, call) -> ask(of, call, kind);
        Concern.Finder concern = concerns.confirmedAsRead(1, concerns.named(1, DOCUMENTS));
        return add(name, arity, concern, call -> reply(call, reads().search(call, work(call, starter))));
    }

    private Command addRead(String name, int arity, int nameArgument, Starter starter, Concern.Finder finder) {
        Concern.Finder concern = concerns.confirmedAsRead(nameArgument, finder);
        return add(name, arity, concern, call -> reply(call, reads().read(call, nameArgument, work(call, starter))));
    }

    private Command addChange(String name, int arity, Starter starter, Concern.Finder concern) {
        return add(
                        name,
                        arity,
                        concerns.confirmedAsChange(concern),
                        call -> reply(call, reads().change(call, work(call, starter))))
                .flags(DEFINES);
    }

    private Command addListing(String name, int arity, Consumer<Call> listing) {
        return add(name, arity, Concern.always(INDEXES), call -> {
            reads().look(call);
            listing.accept(call);
        });
    }

    private Command add(String name, int arity, Concern.Finder concern, Consumer<Call> handler) {
        return table.add(name, arity, call -> {
                    try {
                        handler.accept(call);
                    } catch (SearchException e) {
                        throw new CommandException(String.valueOf(e.getMessage()));
                    }
                })
                .flags(AWAITS, NOSCRIPT, USES_DATABASE)
                .concern(concern);
    }

    private CatalogReads reads() {
        return new CatalogReads(context.get());
    }

    private Supplier<CompletableFuture<byte[]>> work(Call call, Starter starter) {
        return () -> starter.begin(context.get(), call);
    }

    private static void reply(Call call, byte[] encoded) {
        call.reply().raw(encoded, 0, encoded.length);
    }

    private static CompletableFuture<byte[]> ask(SearchContext context, Call call, IndexRequest.Kind kind) {
        IndexRequest request = context.request(call, kind);
        return context.searches().run(request, context.require(call, 1, request::unknownIndex));
    }

    private static CompletableFuture<byte[]> cursor(SearchContext context, Call call) {
        boolean deletes = call.is(1, "DEL");
        if (!deletes && !call.is(1, "READ")) {
            throw new SearchException("Unknown subcommand");
        }
        long id = call.integer(3, 0, "Bad cursor ID");
        boolean hasCount = !deletes && call.count() == 6 && call.is(4, "COUNT");
        if (call.count() > 4 && !hasCount) {
            throw CommandException.SYNTAX;
        }
        int count = hasCount ? Math.clamp(call.integer(5, 0, "Bad value for COUNT"), 0, Integer.MAX_VALUE) : 0;
        SearchIndex index = context.require(call, 2, () -> new SearchException(call.quoted(2) + ": no such index"));
        return context.searches()
                .run(new CursorRequest(
                        id, index.id(), deletes, count, call.reply().protocolVersion()));
    }

    private void list(Call call) {
        SearchContext of = context.get();
        List<SearchIndex> shown = of.indexes().all().stream()
                .filter(index ->
                        index.entry().database() == call.database() && of.mayUse(call, index.definition(), false))
                .toList();
        call.reply().setHeader(shown.size());
        shown.forEach(index -> call.reply().bulk(IndexEntry.bytes(index.entry().name())));
    }

    private SearchIndex readable(Call call) {
        return context.get().require(call, 1, () -> new CommandException("Unknown index name"));
    }

    private void listSynonyms(Call call) {
        Map<String, List<Synonyms.Synonym>> byWord =
                readable(call).definition().synonyms().byWord();
        call.reply().mapHeader(byWord.size());
        byWord.forEach((word, groups) -> {
            call.reply().bulk(IndexEntry.bytes(word));
            call.reply().arrayHeader(groups.size());
            groups.forEach(each -> call.reply().bulk(IndexEntry.bytes(each.group())));
        });
    }

    private void listAliases(Call call) {
        SearchIndex index = readable(call);
        call.reply().setHeader(index.entry().aliases().size());
        index.entry().aliases().forEach(alias -> call.reply().bulk(IndexEntry.bytes(alias)));
    }
}
