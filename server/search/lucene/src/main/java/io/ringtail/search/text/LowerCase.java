package io.ringtail.search.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Folds case in the same way for documents and for queries, and in every locale. Pure.
 *
 * <p>Queries ask for both forms of sigma. Folding them in the index would change the tags and groups that clients get.
 */
public final class LowerCase {
    private static final Pattern LAST_SIGMA = Pattern.compile("σ(?!\\p{L})");

    private LowerCase() {}

    /** Folds each character of UTF-8. In bytes that are no UTF-8 it folds only the letters of ASCII. */
    public static byte[] of(byte[] text) {
        byte[] folded = text;
        boolean isAscii = true;
        for (int i = 0; i < text.length; i++) {
            isAscii &= text[i] >= 0;
            if (text[i] >= 'A' && text[i] <= 'Z') {
                folded = folded == text ? text.clone() : folded;
                folded[i] += 'a' - 'A';
            }
        }
        return isAscii ? folded : ofUnicode(folded);
    }

    /** A folded text, and its other spellings: a capital sigma folds to σ, but a word in lower case ends in ς. */
    public static List<byte[]> spellings(byte[] folded) {
        String text = new String(folded, StandardCharsets.UTF_8);
        String ofCapitals = text.replace('ς', 'σ');
        if (ofCapitals.indexOf('σ') < 0 || !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), folded)) {
            return List.of(folded);
        }
        return Stream.of(text, ofCapitals, LAST_SIGMA.matcher(ofCapitals).replaceAll("ς"))
                .distinct()
                .map(each -> each.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private static byte[] ofUnicode(byte[] text) {
        String decoded = new String(text, StandardCharsets.UTF_8);
        if (!Arrays.equals(decoded.getBytes(StandardCharsets.UTF_8), text)) {
            return text;
        }
        // String.toLowerCase looks at the neighbors of a letter, so it could fold a prefix otherwise than its word.
        StringBuilder folded = new StringBuilder(decoded.length());
        decoded.codePoints().forEach(character -> folded.appendCodePoint(Character.toLowerCase(character)));
        return folded.toString().getBytes(StandardCharsets.UTF_8);
    }
}
