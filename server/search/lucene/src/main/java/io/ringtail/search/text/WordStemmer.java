package io.ringtail.search.text;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.tartarus.snowball.SnowballStemmer;

/** Reduces the words of one language to their stems. Confined to one thread. */
public final class WordStemmer {
    /** No language has longer words, and some stemmers take quadratic time. */
    private static final int WORD_BYTES_MAX = 256;

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private final SnowballStemmer snowball;

    public WordStemmer(Language language) {
        String name = (language == Language.CHINESE ? Language.ENGLISH : language).name();
        // Lucene names each stemmer after its language, and its SnowballFilter finds them in the same way.
        String type = "org.tartarus.snowball.ext." + name.charAt(0)
                + name.substring(1).toLowerCase(Locale.ROOT);
        try {
            snowball = (SnowballStemmer)
                    Class.forName(type + "Stemmer").getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Lucene has no stemmer for " + language, e);
        }
    }

    /** The stem of a word in lower case. A word that is overlong or no UTF-8 is its own stem. */
    public byte[] stem(byte[] word) {
        if (word.length > WORD_BYTES_MAX) {
            return word;
        }
        String text = new String(word, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            return word;
        }
        snowball.setCurrent(text);
        snowball.stem();
        String stem = snowball.getCurrent();
        return stem.isEmpty() ? word : stem.getBytes(StandardCharsets.UTF_8);
    }
}
