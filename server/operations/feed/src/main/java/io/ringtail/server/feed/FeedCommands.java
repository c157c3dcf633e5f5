package io.ringtail.server.feed;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.changes.CatalogProposal;
import io.ringtail.server.changes.StateCommand;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code RT.FEED}, and the commands that feeds and followers give themselves. Safe for concurrent use. */
public record FeedCommands(CommandTable table, Supplier<Feeds> feeds) {
    private static final byte[] OK = IndexEntry.bytes("+OK\r\n");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.:-]{1,128}");
    private static final String NO_PERMISSION = "NOPERM a feed needs the rights to read all keys of its prefix, and to"
            + " write the keys that begin with the name of its stream";
    private static final int KEY_BYTES_MAX = 1024;
    private static final long LENGTH_MAX_DEFAULT = 1_000_000;
    private static final int BEGIN_PATIENCE_MILLIS = 10_000;
    private static final int LOOK_MILLIS = 10;

    /** @param feeds is asked for when a command runs */
    public static void register(CommandTable table, Supplier<Feeds> feeds) {
        FeedCommands commands = new FeedCommands(table, feeds);
        Subcommands feed = Subcommands.of(table, "rt.feed", "ringtail", "0.4.0", "Commands on feeds of changes.")
                .each("O(1)", CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.AWAITS, CommandFlag.USES_DATABASE);
        feed.add(
                        "create",
                        -7,
                        call -> answer(call, commands::create),
                        "Has the changes under a prefix appended to a stream.",
                        "name PREFIX prefix STREAM key [MAXLEN count] [FROM NOW]")
                .flags(CommandFlag.DEFINES, CommandFlag.DENYOOM)
                .concern(FeedCommands::concernOfCreate);
        feed.add("drop", 3, call -> answer(call, commands::drop), "Ends a feed, and leaves its stream.", "name")
                .flags(CommandFlag.DEFINES)
                .concern(commands::concernOfDrop);
        feed.add("list", 2, call -> answer(call, commands::list), "Describes the feeds.", "")
                .concern(Concern.always(Concern.Subject.LISTING));
        AppendCommand.register(table);
        StateCommand.register(table);
    }

    /** A feed that begins with all keys gets a write whether that comes before it or after it. */
    private static Concern concernOfCreate(Request request, int database) {
        boolean beginsNow = IntStream.range(3, request.count()).anyMatch(i -> request.is(i, "FROM"));
        List<String> prefixes = IntStream.iterate(3, i -> i + 1 < request.count(), i -> i + 2)
                .filter(i -> request.is(i, "STREAM") || (beginsNow && request.is(i, "PREFIX")))
                .mapToObj(i -> IndexEntry.text(request.bytes(i + 1)))
                .toList();
        return new Concern(Concern.Subject.WRITTEN_KEYS, database, prefixes);
    }

    private Concern concernOfDrop(Request request, int database) {
        FeedEntry feed = named(feeds.get().parts.node().catalog().current(), IndexEntry.text(request.bytes(2)));
        return feed == null
                ? new Concern(Concern.Subject.WRITTEN_KEYS, database, Concern.ALL_KEYS)
                : new Concern(Concern.Subject.WRITTEN_KEYS, feed.database(), List.of(feed.prefix(), feed.stream()));
    }

    private static @Nullable FeedEntry named(ReaderCatalog catalog, String name) {
        return catalog.feeds().stream()
                .filter(feed -> feed.name().equals(name))
                .findAny()
                .orElse(null);
    }

    private static void answer(Call call, Function<Call, CompletableFuture<byte[]>> starter) {
        byte[] reply = call.job().await(() -> starter.apply(call));
        call.reply().raw(reply, 0, reply.length);
    }

    private CompletableFuture<byte[]> create(Call call) {
        Feeds.Parts parts = feeds.get().parts;
        FeedEntry asked = parse(call);
        check(asked, parts.node());
        if (!ownedBy(call).test(asked)) {
            throw new CommandException(NO_PERMISSION);
        }
        call.limits().checkQuota(new Key().set(asked.database(), IndexEntry.bytes(asked.stream())));
        Request type = Request.of(IndexEntry.bytes("xlen"), IndexEntry.bytes(asked.stream()));
        Creation creation = new Creation(asked);
        return parts.own()
                .runAtQuorum(asked.database(), List.of(type))
                .thenCompose(replies -> replies.getFirst() instanceof Reply.Failure(String text)
                        ? CompletableFuture.failedFuture(new CommandException(text))
                        : CatalogProposal.of(parts.node().catalog(), creation))
                .thenCompose(_ -> {
                    CompletableFuture<byte[]> begun = new CompletableFuture<>();
                    awaitBeginning(parts, creation.id, begun, 0);
                    return begun;
                });
    }

    /** It has no id yet. */
    private static FeedEntry parse(Call call) {
        String name = call.quoted(2);
        if (!NAME.matcher(name).matches() || call.request().size(2) != name.length()) {
            throw new CommandException("ERR the name of a feed has up to 128 letters, digits and characters of _.:-");
        }
        String prefix = null;
        String stream = null;
        long lengthMax = LENGTH_MAX_DEFAULT;
        FeedEntry.Stage stage = FeedEntry.Stage.BEGINS_WITH_ALL;
        for (int i = 3; i + 1 < call.count(); i += 2) {
            if (call.is(i, "PREFIX") && prefix == null) {
                prefix = text(call, i + 1, "the prefix");
            } else if (call.is(i, "STREAM") && stream == null) {
                stream = text(call, i + 1, "the name of the stream");
            } else if (call.is(i, "MAXLEN")) {
                lengthMax = Math.min(call.integerAtLeast(i + 1, 1, "ERR MAXLEN must be positive"), Long.MAX_VALUE / 2);
            } else if (call.is(i, "FROM") && call.is(i + 1, "NOW")) {
                stage = FeedEntry.Stage.BEGINS_NOW;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (prefix == null || stream == null || call.count() % 2 == 0) {
            throw CommandException.SYNTAX;
        }
        return new FeedEntry(0, call.database(), name, prefix, stream, lengthMax, stage);
    }

    private static String text(Call call, int index, String what) {
        Call.checkSize(what, call.request().size(index), KEY_BYTES_MAX);
        return IndexEntry.text(call.bytes(index));
    }

    /** An append is atomic only at the leader of one slot. */
    private static void check(FeedEntry feed, ClusterNode node) {
        byte[] stream = IndexEntry.bytes(feed.stream());
        byte[] position = IndexEntry.bytes(feed.positionKey());
        if (HashSlot.of(stream, 0, stream.length) != HashSlot.of(position, 0, position.length)) {
            throw new CommandException("ERR the name of the stream is empty, or has a brace that is no hash tag");
        }
        for (byte[] key : List.of(stream, position)) {
            Keyspace keyspace = node.ring().keyspace(key, 0, key.length);
            if (keyspace.sloppy()) {
                throw new CommandException("ERR the stream of a feed must lie in a strict keyspace");
            }
        }
    }

    /**
     * The feeds that a user may create and drop. A feed reads and writes without a user, so it must not reach further
     * than its creator.
     */
    private Predicate<FeedEntry> ownedBy(Call call) {
        return allowing(call, FeedEntry::prefix, false).and(allowing(call, FeedEntry::stream, true));
    }

    /** Any thread may use the result, also after the call. */
    private Predicate<FeedEntry> allowing(Call call, Function<FeedEntry, String> prefix, boolean writes) {
        Caller caller = call.caller();
        Request request = call.request().copy();
        Command command = table.require(request);
        return feed -> Security.mayUse(
                caller.inDatabase(feed.database()),
                command,
                request,
                List.of(IndexEntry.bytes(prefix.apply(feed))),
                writes);
    }

    /** Adds one feed to a catalog. Confined to the control loop while it is proposed. */
    private static final class Creation implements UnaryOperator<ReaderCatalog> {
        private final FeedEntry asked;

        /** Of the entry that was proposed last. Another node may have had it decided. */
        private volatile long id;

        Creation(FeedEntry asked) {
            this.asked = asked;
        }

        @Override
        public ReaderCatalog apply(ReaderCatalog now) {
            for (FeedEntry other : now.feeds()) {
                if (other.begun().equals(asked.withId(id).begun())) {
                    return now;
                } else if (other.name().equals(asked.name())) {
                    throw new IllegalArgumentException("the feed " + asked.name() + " exists already");
                } else if (other.database() == asked.database() && !Collections.disjoint(other.keys(), asked.keys())) {
                    throw new IllegalArgumentException("the feed " + other.name() + " writes this key already");
                }
            }
            id = now.version() + 1;
            return now.nextWithFeeds(Stream.concat(now.feeds().stream(), Stream.of(asked.withId(id)))
                    .toList());
        }
    }

    /** The reply waits until the stream exists, and each later write is sure to reach it. */
    private static void awaitBeginning(Feeds.Parts parts, long id, CompletableFuture<byte[]> begun, int waitedMillis) {
        ReaderCatalog catalog = parts.node().catalog().current();
        if (catalog.version() >= id
                && catalog.feeds().stream()
                        .noneMatch(feed -> feed.id() == id && feed.stage() != FeedEntry.Stage.BEGUN)) {
            begun.complete(OK);
        } else if (waitedMillis >= BEGIN_PATIENCE_MILLIS) {
            begun.completeExceptionally(
                    new CommandException("TIMEOUT the feed exists, but has not begun yet: see RT.FEED LIST"));
        } else {
            parts.loop().schedule(() -> awaitBeginning(parts, id, begun, waitedMillis + LOOK_MILLIS), LOOK_MILLIS);
        }
    }

    private CompletableFuture<byte[]> drop(Call call) {
        Feeds.Parts parts = feeds.get().parts;
        String name = IndexEntry.text(call.bytes(2));
        String unknown = "there is no feed '" + call.quoted(2) + "'";
        Predicate<FeedEntry> isOwn = ownedBy(call);
        if (named(parts.node().catalog().current(), name) instanceof FeedEntry known && !isOwn.test(known)) {
            throw new CommandException(NO_PERMISSION);
        }
        AtomicReference<@Nullable FeedEntry> dropped = new AtomicReference<>();
        return CatalogProposal.of(parts.node().catalog(), now -> {
                    // Another user may have made a feed of this name meanwhile.
                    FeedEntry named = named(now, name) instanceof FeedEntry found && isOwn.test(found) ? found : null;
                    if (named == null && dropped.get() == null) {
                        throw new IllegalArgumentException(unknown);
                    } else if (named == null) {
                        return now;
                    }
                    dropped.set(named);
                    return now.nextWithFeeds(
                            now.feeds().stream().filter(feed -> feed != named).toList());
                })
                .thenCompose(_ -> deletePosition(parts, Objects.requireNonNull(dropped.get())));
    }

    /** This also keeps a node that has not heard of the drop from appending. */
    private static CompletableFuture<byte[]> deletePosition(Feeds.Parts parts, FeedEntry feed) {
        Request delete = Request.of(IndexEntry.bytes("del"), IndexEntry.bytes(feed.positionKey()));
        return parts.own().runAtQuorum(feed.database(), List.of(delete)).thenApply(replies -> {
            if (replies.getFirst() instanceof Reply.Failure(String text)) {
                throw new CommandException("ERR the feed is dropped, but the key of its position is left: " + text);
            }
            return OK;
        });
    }

    private CompletableFuture<byte[]> list(Call call) {
        return feeds.get()
                .listing
                .reply(
                        call.reply().protocolVersion(),
                        allowing(call, FeedEntry::prefix, false).or(allowing(call, FeedEntry::stream, false)));
    }
}
