package io.ringtail.server.old;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** A connection to Ringtail or to Redis, which reads keys in a form that can be compared. Confined to its thread. */
final class SoakConnection implements AutoCloseable {
    static final String MISSING = "none";

    private static final Set<String> UNAVAILABLE = Set.of("TIMEOUT", "NOREPLICAS", "CLUSTERDOWN");

    /** An error that a node may give while members change, or while the machine is too busy. */
    static final class NotServed extends IOException {
        private static final long serialVersionUID = 1;

        NotServed(String error) {
            super(error);
        }
    }

    private final WireClient wire;

    SoakConnection(int port) throws IOException {
        wire = new WireClient(port);
        wire.socket().setSoTimeout(Patience.MILLIS);
    }

    /** Sends a pipeline. The soak sends only valid commands, so any other error than {@link NotServed} fails it. */
    List<Reply> askAll(List<String> commands) throws IOException {
        commands.forEach(command -> wire.add(command.split(" ")));
        wire.flush();
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < commands.size()) {
            replies.add(wire.receive());
        }
        for (int i = 0; i < replies.size(); i++) {
            if (replies.get(i) instanceof Reply.Failure failure) {
                String what = failure.text() + ", for " + SoakJournal.shorten(commands.get(i));
                if (UNAVAILABLE.contains(failure.prefix())) {
                    throw new NotServed(what);
                }
                throw new AssertionError("port " + wire.socket().getPort() + " answers " + what);
            }
        }
        return replies;
    }

    Reply ask(String command) throws IOException {
        return askAll(List.of(command)).getFirst();
    }

    /** Returns an error as text too. */
    String text(String command) throws IOException {
        return wire.text(command.split(" "));
    }

    boolean knows(String command) throws IOException {
        return !(Replies.element(ask("COMMAND INFO " + command), 0) instanceof Reply.Nil);
    }

    Optional<SoakType> type(String key) throws IOException {
        String type = Replies.text(ask("TYPE " + key));
        if (type.equals(MISSING)) {
            return Optional.empty();
        }
        String start = type.equals("string") ? Replies.text(ask("GETRANGE " + key + " 0 3")) : "";
        if (start.equals("HYLL")) {
            return Optional.of(SoakType.HYPERLOGLOG);
        }
        return Optional.of(
                start.matches("-?\\d+") ? SoakType.COUNTER : SoakType.valueOf(type.toUpperCase(Locale.ROOT)));
    }

    /** Returns the type, the expiry, the size and the value of a key. */
    String content(String key, boolean withFieldExpiries) throws IOException {
        SoakType type = type(key).orElse(null);
        if (type == null) {
            // A tree that has stayed in memory may show through these commands, although its key is gone.
            List<Reply> rest = askAll(List.of("LRANGE " + key + " 0 0", "ZRANGE " + key + " 0 0"));
            return rest.stream().allMatch(new Reply.Array(List.of())::equals) ? MISSING : "only elements: " + rest;
        }
        List<String> reads = new ArrayList<>(type.read(key));
        reads.add("PEXPIRETIME " + key);
        if (type == SoakType.HASH && withFieldExpiries) {
            reads.add("HPEXPIRETIME " + key + " FIELDS 3 n e0 e1");
        }
        List<Reply> replies = askAll(reads);
        Object value = switch (type) {
            case SET -> sorted(Replies.list(replies.getFirst()), 1);
            case HASH -> sorted(Replies.list(replies.getFirst()), 2);
            default -> replies.getFirst();
        };
        return type + " " + replies.subList(1, replies.size()) + " " + value;
    }

    private static List<String> sorted(List<Reply> words, int wordsEach) {
        return IntStream.range(0, words.size() / wordsEach)
                .mapToObj(i -> words.subList(i * wordsEach, (i + 1) * wordsEach).toString())
                .sorted()
                .toList();
    }

    Set<String> scan() throws IOException {
        Set<String> keys = new TreeSet<>();
        String cursor = "0";
        do {
            Reply page = ask("SCAN " + cursor + " COUNT 20");
            cursor = Replies.text(Replies.element(page, 0));
            Replies.list(Replies.element(page, 1)).forEach(key -> keys.add(WireClient.text(key)));
        } while (!cursor.equals("0"));
        return keys;
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
