package io.ringtail.simulation.check;

import java.util.HashSet;
import java.util.List;

/**
 * Proves that a collection has as many different elements as its count says, when one transaction reads both. A header
 * whose elements were dropped, freed or never stored breaks this, whatever the order of the commands was.
 */
public final class CollectionsAreWhole {
    private CollectionsAreWhole() {}

    /**
     * @param reply for each collection its count and then its elements. Other words, such as errors, are passed over
     * @param elementPrefix with which only elements begin
     */
    public static List<Violation> check(String subject, List<String> reply, String elementPrefix) {
        for (int at = 0; at < reply.size(); at++) {
            String count = reply.get(at);
            if (count.isEmpty() || !count.chars().allMatch(Character::isDigit)) {
                continue;
            }
            List<String> elements = reply.subList(at + 1, reply.size()).stream()
                    .takeWhile(word -> word.startsWith(elementPrefix))
                    .toList();
            if (elements.size() != Long.parseLong(count) || new HashSet<>(elements).size() != elements.size()) {
                String what = "a count of " + count + " is followed by " + elements + " in: " + String.join(" ", reply);
                return List.of(new Violation(CollectionsAreWhole.class, subject, what));
            }
        }
        return List.of();
    }
}
