package io.ringtail.server.search.command;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.protocol.Request;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import io.ringtail.server.search.query.IndexRequest;
import io.ringtail.server.search.query.Searches;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * What the {@code FT.*} commands work on, and the steps that they share. Safe for concurrent use.
 *
 * @param hasLucene false in a program that embeds a node and has not asked for search
 */
public record SearchContext(
        Services services,
        ClusterNode node,
        Indexes indexes,
        Placements placements,
        Searches searches,
        OwnCommands own,
        boolean hasLucene) {
    static String name(Call call, int index) {
        return IndexEntry.text(call.bytes(index));
    }

    static List<byte[]> words(Call call, int first) {
        return IntStream.range(first, call.count()).mapToObj(call::bytes).toList();
    }

    /** The default dialect becomes the first option, so all replicas go by this node's setting. */
    IndexRequest request(Call call, IndexRequest.Kind kind) {
        if (kind == IndexRequest.Kind.SPELLCHECK
                || kind == IndexRequest.Kind.EXPLAIN
                || kind == IndexRequest.Kind.EXPLAINCLI) {
            requireLucene();
        }
        List<byte[]> words = new ArrayList<>(words(call, 2));
        long dialect = services.configuration().number(Settings.SEARCH_DEFAULT_DIALECT);
        if (dialect != 1 && kind != IndexRequest.Kind.INFO && kind != IndexRequest.Kind.TAGVALS) {
            words.addAll(1, List.of(IndexEntry.bytes("DIALECT"), IndexEntry.bytes(Long.toString(dialect))));
        }
        return new IndexRequest(
                kind,
                name(call, 1),
                words,
                call.execution().client().readLevel(),
                call.reply().protocolVersion());
    }

    /**
     * The index that an argument names. The user must be allowed to read all its keys, since even a total tells of
     * them.
     */
    SearchIndex require(Call call, int argument, Supplier<RuntimeException> unknown) {
        SearchIndex index = indexes.find(call.database(), name(call, argument));
        if (index == null) {
            throw unknown.get();
        }
        checkKeys(call, index.definition(), false);
        return index;
    }

    void requireLucene() {
        if (!hasLucene) {
            throw new CommandException("ERR search needs lucene-analysis-common on the class path");
        }
    }

    void checkKeys(Call call, IndexDefinition definition, boolean writes) {
        if (!mayUse(call, definition, writes)) {
            throw new CommandException(services.security().refusalOfIndex(call.caller(), definition.name()));
        }
    }

    /** Throws for an index whose keys the user may not write. Any thread may use the result, also after the call. */
    Consumer<IndexEntry> ownerCheck(Call call) {
        Caller caller = call.caller();
        Request request = call.request().copy();
        Command command = services.table().require(request);
        return entry -> {
            List<byte[]> prefixes =
                    entry.prefixes().stream().map(IndexEntry::bytes).toList();
            if (!Security.mayUse(caller, command, request, prefixes, true)) {
                throw new SearchException(services.security().refusalOfIndex(caller, SearchIndex.shown(entry.name())));
            }
        };
    }

    boolean mayUse(Call call, IndexDefinition definition, boolean writes) {
        return !call.caller().isRestricted()
                || Security.mayUse(
                        call.caller(),
                        services.table().require(call.request()),
                        call.request(),
                        definition.prefixes(),
                        writes);
    }
}
