package io.ringtail.search.aggregate;

import io.ringtail.protocol.Decimal;
import io.ringtail.search.error.SearchException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads the words of FT.AGGREGATE from left to right, and words its errors. Confined to the thread that parses. */
final class ClauseWords {
    /** Of a name, a path or a keyword. */
    static final int NAME_BYTES_MAX = 4096;

    private final List<byte[]> words;
    private int index;

    ClauseWords(List<byte[]> words) {
        this.words = words;
    }

    static SearchException badArguments(String clause, String reason) {
        return new SearchException("Bad arguments for " + clause + ": " + reason);
    }

    static String withoutAt(String name) {
        return name.startsWith("@") ? name.substring(1) : name;
    }

    int index() {
        return index;
    }

    boolean hasNext() {
        return index < words.size();
    }

    void skip(int count) {
        index += count;
    }

    /** Takes the next word if it is the keyword, in any case. */
    boolean takes(String keyword) {
        boolean isThere = hasNext()
                && words.get(index).length == keyword.length()
                && keyword.equalsIgnoreCase(new String(words.get(index), StandardCharsets.ISO_8859_1));
        index += isThere ? 1 : 0;
        return isThere;
    }

    byte[] bytes(String clause) {
        if (!hasNext()) {
            throw badArguments(clause, "Expected an argument, but none provided");
        }
        return words.get(index++);
    }

    String name(String clause) {
        byte[] word = bytes(clause);
        if (word.length > NAME_BYTES_MAX) {
            throw badArguments(clause, "A name may have at most " + NAME_BYTES_MAX + " bytes");
        }
        return new String(word, StandardCharsets.UTF_8);
    }

    /** A whole number that is not negative. Clients send huge numbers to mean all rows, so those are cut to an int. */
    int count(String clause) {
        byte[] word = bytes(clause);
        long count = Decimal.parse(word, 0, word.length);
        if (count < 0) {
            throw badArguments(clause, "Could not convert argument to expected type");
        }
        return (int) Math.min(count, Integer.MAX_VALUE);
    }

    /** Takes a count and that many words. */
    ClauseWords counted(String clause, int countMax) {
        int count = count(clause);
        if (count > words.size() - index) {
            throw badArguments(clause, "Expected an argument, but none provided");
        }
        if (count > countMax) {
            throw badArguments(clause, "At most " + countMax + " arguments are allowed");
        }
        index += count;
        return new ClauseWords(words.subList(index - count, index));
    }

    /** Takes all words that are left, as names of properties. */
    List<String> properties(String clause) {
        List<String> names = new ArrayList<>();
        while (hasNext()) {
            names.add(withoutAt(name(clause)));
        }
        return names;
    }
}
