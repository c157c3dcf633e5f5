package io.ringtail.server.command.admin;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.security.Account;
import io.ringtail.server.security.Accounts;
import io.ringtail.server.session.ClientLine;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Topic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The filters of one {@code CLIENT LIST} or {@code CLIENT KILL}. A client has to pass all of them. Made for the
 * command; confined to its thread.
 */
final class ClientFilter {
    /** Each also has a form that begins with {@code NOT-}. */
    private static final List<String> NEGATABLE = List.of(
            "ID client-id [client-id ...]",
            "TYPE <NORMAL|MASTER|REPLICA|PUBSUB>",
            "USER username",
            "ADDR ip:port",
            "LADDR ip:port",
            "IP ip",
            "NAME name",
            "FLAGS flags",
            "LIB-NAME lib-name",
            "LIB-VER lib-ver",
            "DB db",
            "CAPA capa");

    static final String SYNTAX = Stream.of(
                    NEGATABLE.stream(),
                    Stream.of("SKIPME <YES|NO>", "MAXAGE maxage", "IDLE idle"),
                    NEGATABLE.stream().map(filter -> "NOT-" + filter))
            .flatMap(Function.identity())
            .collect(Collectors.joining("] [", "[", "]"));

    /** The letters that Valkey knows. Some of them no client has here. */
    private static final String FLAGS = "AbBcdeEiIMNOPrRStTuUx";

    private static final int FILTERS_MAX = 1024;

    private final Call call;
    private final Accounts accounts;
    private final String badId;
    private final long nowMillis = System.currentTimeMillis();

    /** The argument that is being read. */
    private int at = 2;

    private ClientFilter(Call call, Accounts accounts, String badId) {
        this.call = call;
        this.accounts = accounts;
        this.badId = badId;
    }

    static Predicate<Session> forList(Call call, Accounts accounts) {
        return new ClientFilter(call, accounts, "ERR Invalid client ID").read(false);
    }

    static Predicate<Session> forKill(Call call, Accounts accounts) {
        return new ClientFilter(call, accounts, "ERR client-id should be greater than 0").read(true);
    }

    private Predicate<Session> read(boolean usuallySkipsCaller) {
        List<Predicate<Session>> filters = new ArrayList<>();
        boolean skipsCaller = usuallySkipsCaller;
        for (; at < call.count(); at++) {
            String name = call.quoted(at++).toUpperCase(Locale.ROOT);
            if (at == call.count() || filters.size() == FILTERS_MAX) {
                throw CommandException.SYNTAX;
            }
            switch (name) {
                case "SKIPME" -> skipsCaller = Arguments.isFirstOf(call, at, "YES", "NO");
                case "MAXAGE" -> filters.add(since("maxage", Session::createdMillis));
                case "IDLE" -> filters.add(since("idle", Session::activeMillis));
                default ->
                    filters.add(
                            name.startsWith("NOT-")
                                    ? negatable(name.substring("NOT-".length())).negate()
                                    : negatable(name));
            }
        }
        Session caller = call.job().session();
        if (skipsCaller) {
            filters.add(session -> !session.equals(caller));
        }
        return session -> filters.stream().allMatch(filter -> filter.test(session));
    }

    private Predicate<Session> negatable(String name) {
        return switch (name) {
            case "ID" -> ofIds();
            case "TYPE" -> ofType();
            case "USER" -> ofUser();
            case "ADDR" -> having(Session::peer);
            case "LADDR" -> having(Session::local);
            case "IP" -> having(session -> NodeIds.host(session.peer()));
            case "NAME" -> having(Session::name);
            case "LIB-NAME" -> having(Session::libraryName);
            case "LIB-VER" -> having(Session::libraryVersion);
            case "FLAGS" -> withLetters("flags", FLAGS, ClientLine::flags);
            case "CAPA" -> withLetters("capa", "r", ClientLine::capabilities);
            case "DB" -> inDatabase();
            default -> throw CommandException.SYNTAX;
        };
    }

    private long integer(String name) {
        return Arguments.integer(call, at, "ERR " + name + " is not an integer or out of range");
    }

    private Predicate<Session> since(String name, ToLongFunction<Session> millis) {
        long seconds = integer(name);
        if (seconds <= 0) {
            throw new CommandException("ERR " + name + " should be greater than 0");
        }
        return session -> (nowMillis - millis.applyAsLong(session)) / 1000 >= seconds;
    }

    /** Takes all numbers that follow. */
    private Predicate<Session> ofIds() {
        Request request = call.request();
        Set<Long> ids = new HashSet<>(Set.of(call.integer(at, 1, badId)));
        while (at + 1 < call.count() && Numbers.isLong(request.array(), request.offset(at + 1), request.size(at + 1))) {
            ids.add(call.integer(++at, 1, badId));
        }
        return session -> ids.contains(session.id());
    }

    private Predicate<Session> ofType() {
        return switch (call.quoted(at).toUpperCase(Locale.ROOT)) {
            case "NORMAL" -> session -> !session.isSubscribed() && !session.isFollower();
            case "PUBSUB" -> Session::isSubscribed;
            case "REPLICA", "SLAVE" -> Session::isFollower;
            case "MASTER", "PRIMARY" -> _ -> false;
            default -> throw new CommandException("ERR Unknown client type '" + call.quoted(at) + "'");
        };
    }

    private Predicate<Session> ofUser() {
        Account account = accounts.find(Topic.text(call.bytes(at)));
        if (account == null) {
            throw new CommandException("ERR No such user '" + call.quoted(at) + "'");
        }
        return session -> account.equals(session.principal());
    }

    /** An empty text finds nobody: a variable that was not set must not close all clients without a name. */
    private Predicate<Session> having(Function<Session, String> property) {
        String wanted = call.text(at);
        return session -> !wanted.isEmpty() && property.apply(session).equals(wanted);
    }

    private Predicate<Session> withLetters(String name, String known, Function<Session, String> letters) {
        int[] wanted = call.text(at).chars().distinct().toArray();
        if (!hasAll(known, wanted)) {
            throw new CommandException("ERR Unknown " + name + " found in the provided filter: " + call.quoted(at));
        }
        return session -> hasAll(letters.apply(session), wanted);
    }

    private static boolean hasAll(String letters, int[] wanted) {
        return IntStream.of(wanted).allMatch(letter -> letters.indexOf(letter) >= 0);
    }

    private Predicate<Session> inDatabase() {
        long database = integer("DB");
        if (database < 0 || database >= call.databaseCount()) {
            throw new CommandException("ERR DB number should be between 0 and " + (call.databaseCount() - 1));
        }
        return session -> session.database() == database;
    }
}
