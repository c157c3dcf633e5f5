package io.ringtail.server.migration;

import static io.ringtail.server.remote.RemoteServer.request;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.command.migrate.Words;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Copies the users of a running Redis, with the hashes of their passwords. Redis does not replicate users, so they are
 * read when an import begins and again when it ends. Confined to one thread.
 */
public final class UserImport {
    /** Which users are copied. */
    public enum Choice {
        /** Those that the destination lacks. An import then locks nobody out, and opens no protected user. */
        NEW,
        ALL,
        NONE
    }

    private static final String DEFAULT_USER = "default";

    /** Words that some servers list and others leave out, for the same rights. */
    private static final Set<String> NEUTRAL =
            Set.of("sanitize-payload", "skip-sanitize-payload", "resetchannels", "alldbs");

    private final Endpoint source;
    private final Choice choice;
    private final Destination destination;
    private final Progress progress;

    /** The rules that this import has last sent for each user. */
    private final Map<String, List<String>> sent = new HashMap<>();

    private final Set<String> created = new HashSet<>();

    public UserImport(Endpoint source, Choice choice, Importer importer) {
        this.source = source;
        this.choice = choice;
        this.destination = importer.destination;
        this.progress = importer.progress;
    }

    /** Copies the users that the destination lacks. */
    public void begin() throws IOException {
        copy(false);
    }

    /** Catches up with the source. Users are replaced only now, because the import's own user may lose its rights. */
    public void finish() throws IOException {
        copy(choice == Choice.ALL);
    }

    private void copy(boolean replaces) throws IOException {
        if (choice == Choice.NONE) {
            progress.leaveOutUsers("users, as --users none says");
            return;
        }
        Reply theirs;
        try (RemoteServer server = RemoteServer.connect(source)) {
            theirs = server.ask("ACL", "LIST");
        }
        Reply ours = destination.askServer(request("ACL", "LIST"));
        if (isRefused(theirs, "the source") || isRefused(ours, "the destination")) {
            return;
        }
        Map<String, List<String>> wanted = users(theirs);
        Map<String, List<String>> present = users(ours);
        for (String name : List.copyOf(created)) {
            if (!wanted.containsKey(name)) {
                change(name, request("ACL", "DELUSER", Words.bytes(name)));
            }
        }
        String own = destination.user() == null ? DEFAULT_USER : destination.user();
        for (String name : wanted.keySet().stream()
                .sorted(Comparator.comparing(own::equals))
                .toList()) {
            List<String> before = present.get(name);
            List<String> rules =
                    withLimits(wanted.getOrDefault(name, List.of()), present.getOrDefault(name, List.of()));
            if (rules.equals(sent.get(name))
                    || (before != null && rights(before).equals(rights(rules)))) {
                continue;
            }
            if (before == null || created.contains(name) || replaces) {
                set(name, rules, before == null);
            } else if (choice == Choice.NEW) {
                progress.leaveOutUsers(
                        label(name) + ", which has other passwords or rights here; --users all" + " replaces it");
            }
        }
    }

    /** Redis has no limits of users, so a user keeps the limits that it has here unless the source has some. */
    private static List<String> withLimits(List<String> theirs, List<String> ours) {
        return theirs.stream().anyMatch(UserImport::isLimit)
                ? theirs
                : Stream.concat(theirs.stream(), ours.stream().filter(UserImport::isLimit))
                        .toList();
    }

    private static boolean isLimit(String rule) {
        return rule.startsWith("maxclients=") || rule.startsWith("maxrate=");
    }

    private boolean isRefused(Reply list, String server) {
        if (!(list instanceof Reply.Failure failure)) {
            return false;
        }
        String reason = server + " answers ACL LIST with " + failure.text();
        if (choice == Choice.ALL) {
            progress.leaveOut("users", reason);
        } else {
            progress.leaveOutUsers("users: " + reason);
        }
        return true;
    }

    private void set(String name, List<String> rules, boolean isNew) throws IOException {
        List<byte[]> command = request("ACL", "SETUSER", Words.bytes(name), "reset", "resetchannels");
        rules.forEach(rule -> command.add(Words.bytes(rule)));
        sent.put(name, rules);
        if (change(name, command)) {
            progress.say("copied: " + label(name));
            if (isNew) {
                created.add(name);
            }
        }
    }

    private boolean change(String name, List<byte[]> command) throws IOException {
        if (destination.askServer(command) instanceof Reply.Failure failure) {
            progress.leaveOut(label(name), failure.text());
            return false;
        }
        return true;
    }

    private static String label(String name) {
        return "the user " + RdbFile.printable(Words.bytes(name));
    }

    private static List<String> rights(List<String> rules) {
        return rules.stream()
                .flatMap(rule -> Stream.of(rule.splitWithDelimiters("^\\(|\\)$", 0)))
                .filter(rule -> !rule.isEmpty() && !NEUTRAL.contains(rule))
                .toList();
    }

    /** Each line is the word {@code user}, a name and rules. {@code ACL SETUSER} joins the words of a selector. */
    private static Map<String, List<String>> users(Reply list) throws IOException {
        Map<String, List<String>> users = new TreeMap<>();
        for (Reply line : Replies.list(list)) {
            List<String> words = List.of(Words.text(Replies.bytes(line)).split(" ", -1));
            if (words.size() < 2 || !words.getFirst().equals("user")) {
                throw new IOException("ACL LIST is answered with a line that is no user");
            }
            users.put(words.get(1), words.subList(2, words.size()));
        }
        return users;
    }
}
