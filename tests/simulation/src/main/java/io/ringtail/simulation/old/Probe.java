package io.ringtail.simulation.old;

import io.ringtail.protocol.client.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * A read, and the words that its reply has to have. Nil and the punctuation of JSON make no words. Immutable.
 *
 * @param view makes words comparable
 */
record Probe(String command, List<String> expected, UnaryOperator<List<String>> view) {
    static Probe of(String command, String expected) {
        return new Probe(command, words(expected), UnaryOperator.identity());
    }

    /** The reply has groups of so many words, in any order. */
    static Probe unordered(String command, int width, String expected) {
        UnaryOperator<List<String>> sorted = words -> words.stream()
                .gather(Gatherers.windowFixed(width))
                .map(group -> String.join("=", group))
                .sorted()
                .toList();
        return new Probe(command, sorted.apply(words(expected)), sorted);
    }

    /** Only the word behind a label counts. */
    static Probe field(String command, String label, String expected) {
        return new Probe(
                command,
                List.of(expected),
                words -> words.stream().skip(words.indexOf(label) + 1L).limit(1).toList());
    }

    /** Says how a reply is wrong, if it is. */
    Optional<String> mistakeIn(Reply reply) {
        List<String> found =
                reply instanceof Reply.Failure failure ? List.of(failure.text()) : view.apply(words(text(reply)));
        return found.equals(expected)
                ? Optional.empty()
                : Optional.of(command + " gives " + found + " instead of " + expected);
    }

    static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> new String(bulk.bytes(), StandardCharsets.UTF_8);
            case Reply.Int number -> Long.toString(number.value());
            case Reply.SimpleString simple -> simple.text();
            case Reply.Failure failure -> failure.text();
            case Reply.Array array -> array.elements().stream().map(Probe::text).collect(Collectors.joining(" "));
            default -> "";
        };
    }

    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        for (StringTokenizer tokens = new StringTokenizer(text, " {}\":,"); tokens.hasMoreTokens(); ) {
            words.add(tokens.nextToken());
        }
        return words;
    }
}
