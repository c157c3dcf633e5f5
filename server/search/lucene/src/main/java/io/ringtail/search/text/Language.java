package io.ringtail.search.text;

import io.ringtail.search.error.SearchException;
import org.jspecify.annotations.Nullable;

/** The languages for which Redis and Lucene both have a Snowball stemmer, and Chinese. Loads no class of Lucene. */
public enum Language {
    ARABIC,
    ARMENIAN,
    BASQUE,
    CATALAN,
    CHINESE,
    DANISH,
    DUTCH,
    ENGLISH,
    FINNISH,
    FRENCH,
    GERMAN,
    GREEK,
    HINDI,
    HUNGARIAN,
    INDONESIAN,
    IRISH,
    ITALIAN,
    LITHUANIAN,
    NEPALI,
    NORWEGIAN,
    PORTUGUESE,
    ROMANIAN,
    RUSSIAN,
    SERBIAN,
    SPANISH,
    SWEDISH,
    TAMIL,
    TURKISH,
    YIDDISH;

    /** The language of a name in any case, or null. */
    public static @Nullable Language find(String name) {
        for (Language language : values()) {
            if (language.name().equalsIgnoreCase(name)) {
                return language;
            }
        }
        return null;
    }

    /** @param unknownReply the error for a name that Redis does not know either */
    public static Language parse(String name, String unknownReply) {
        Language language = find(name);
        if (language == null) {
            throw new SearchException(unknownReply);
        }
        return language;
    }
}
