package io.ringtail.search.argument;

import io.ringtail.protocol.Decimal;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.NumberSpelling;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Reads the words of a command from left to right, and words its errors. Confined to the thread that parses. */
public final class ClauseWords {
    /** Of a name, a path or a keyword. */
    static final int NAME_BYTES_MAX = 4096;

    private final List<byte[]> words;
    private int index;

    public ClauseWords(List<byte[]> words) {
        this.words = words;
    }

    public static SearchException badArguments(String clause, String reason) {
        return new SearchException("Bad arguments for " + clause + ": " + reason);
    }

    public static String withoutAt(String name) {
        return name.startsWith("@") ? name.substring(1) : name;
    }

    public int index() {
        return index;
    }

    public boolean hasNext() {
        return index < words.size();
    }

    public void skip(int count) {
        index += count;
    }

    /** Takes the next word if it is the keyword, in any case. */
    public boolean takes(String keyword) {
        boolean isThere = hasNext()
                && words.get(index).length == keyword.length()
                && keyword.equalsIgnoreCase(new String(words.get(index), StandardCharsets.ISO_8859_1));
        index += isThere ? 1 : 0;
        return isThere;
    }

    public byte[] bytes(String clause) {
        if (!hasNext()) {
            throw badArguments(clause, "Expected an argument, but none provided");
        }
        return words.get(index++);
    }

    public String name(String clause) {
        byte[] word = bytes(clause);
        if (word.length > NAME_BYTES_MAX) {
            throw badArguments(clause, "A name may have at most " + NAME_BYTES_MAX + " bytes");
        }
        String name = new String(word, StandardCharsets.UTF_8);
        if (!Arrays.equals(name.getBytes(StandardCharsets.UTF_8), word)) {
            throw badArguments(clause, "A name must be UTF-8");
        }
        return name;
    }

    /** A word in upper case. */
    public String keyword(String clause) {
        return name(clause).toUpperCase(Locale.ROOT);
    }

    /** A decimal number or an infinity. */
    public double number(String clause) {
        byte[] word = bytes(clause);
        double number = NumberSpelling.parse(word, 0, word.length);
        if (Double.isNaN(number)) {
            throw badArguments(clause, "Could not convert argument to expected type");
        }
        return number;
    }

    /** Takes all words that are left. */
    public List<byte[]> rest() {
        List<byte[]> rest = words.subList(index, words.size());
        index = words.size();
        return rest;
    }

    /** A whole number that is not negative. Clients send huge numbers to mean all rows, so those are cut to an int. */
    public int count(String clause) {
        byte[] word = bytes(clause);
        long count = Decimal.parse(word, 0, word.length);
        if (count < 0) {
            throw badArguments(clause, "Could not convert argument to expected type");
        }
        return (int) Math.min(count, Integer.MAX_VALUE);
    }

    /** Takes a count and that many words. */
    public ClauseWords counted(String clause, int countMax) {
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
    public List<String> properties(String clause) {
        List<String> names = new ArrayList<>();
        while (hasNext()) {
            names.add(withoutAt(name(clause)));
        }
        return names;
    }
}
