package io.ringtail.server.local;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Gives a new node the users that commands have changed in the cluster. The node starts with the options of the plan
 * alone, and members let it in only if it proves their current passwords. Stateless.
 */
final class UserCopy {
    /** {@code reset} would also add a flag to the user. */
    private static final List<String> CLEARING =
            List.of("resetpass", "resetkeys", "resetchannels", "clearselectors", "-@all");

    /** Stands in a text for bytes that are not UTF-8. */
    private static final String REPLACEMENT_CHARACTER = "\uFFFD";

    private UserCopy() {}

    /** Waits until the node answers. Does nothing if it has joined by then, or if the tool may not list users. */
    static void toNewNode(LocalNode node, List<LocalNode> members, long timeoutMillis) throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        NodeReport report = NodeReport.of(node);
        while (!report.silence().isEmpty() && !node.refusesLogin() && System.nanoTime() - deadlineNanos < 0) {
            Polling.pause();
            report = NodeReport.of(node);
        }
        boolean answers =
                report.state() == NodeProcess.State.RUNNING && report.silence().isEmpty();
        if (!answers || report.members() > 1) {
            return;
        }
        for (LocalNode member : members) {
            if (NodeReport.of(member).members() > 0) {
                try (BlockingClient from = member.connect();
                        BlockingClient to = node.connect()) {
                    copy(users(from), to);
                }
                return;
            }
        }
    }

    private static void copy(Map<String, List<String>> wanted, BlockingClient to) throws IOException {
        Map<String, List<String>> present = users(to);
        if (wanted.isEmpty() || present.isEmpty()) {
            return;
        }
        for (String name : present.keySet()) {
            if (!wanted.containsKey(name)) {
                change(to, List.of("ACL", "DELUSER", name));
            }
        }
        for (Map.Entry<String, List<String>> user : wanted.entrySet()) {
            if (!user.getValue().equals(present.get(user.getKey()))) {
                List<String> command = new ArrayList<>(List.of("ACL", "SETUSER", user.getKey()));
                command.addAll(CLEARING);
                present.getOrDefault(user.getKey(), List.of()).stream()
                        .filter(rule -> rule.startsWith("maxclients=") || rule.startsWith("maxrate="))
                        .forEach(limit -> command.add(limit.replaceFirst("=.*", "=0")));
                command.addAll(user.getValue());
                change(to, command);
            }
        }
    }

    private static void change(BlockingClient to, List<String> command) throws IOException {
        // The change will reach all members, so it must not be a garbled form of what they have.
        boolean isExact = command.stream().noneMatch(word -> word.contains(REPLACEMENT_CHARACTER));
        if (isExact && to.call(command.toArray(String[]::new)) instanceof Reply.Failure failure) {
            throw new IOException("the new node does not take the user " + command.get(2) + ": " + failure.text());
        }
    }

    /** The rules of each user; empty if the node does not list its users. */
    private static Map<String, List<String>> users(BlockingClient client) throws IOException {
        Map<String, List<String>> users = new LinkedHashMap<>();
        if (client.call("ACL", "LIST") instanceof Reply.Array lines) {
            for (Reply line : lines.elements()) {
                List<String> words = List.of(((Reply.Bulk) line).text().split(" ", -1));
                users.put(words.get(1), words.subList(2, words.size()));
            }
        }
        return users;
    }
}
