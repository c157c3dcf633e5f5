package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.IndexSettings;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import io.ringtail.search.text.LowerCase;
import io.ringtail.search.text.WordSplitter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses what a query asks of text fields: words, phrases, affixes, wildcards and fuzzy words. Confined to the thread
 * that parses.
 */
record WordParser(QueryText text, QueryOptions options, Language splitting) {
    private static final int FUZZY_DISTANCE_MAX = 3;
    private static final int FUZZY_BYTES_MAX = 256;
    private static final int PHRASE_WORDS_MAX = 4096;

    WordParser(QueryText text, QueryOptions options) {
        this(text, options, options.language());
    }

    /** Whether a word comes next that has no wildcard and no quotes. */
    boolean isAtPlainWord() {
        if (!text.isAtWord()) {
            return false;
        }
        int start = text.offset();
        text.word();
        boolean isPlain = text.peek() != '*';
        text.seek(start);
        return isPlain;
    }

    /** Null for a stop word, which the query is to be read without. */
    @Nullable
    Criterion parse(List<SchemaField> fields) {
        int start = text.offset();
        Criterion found = parseOnce(fields);
        if (found == null
                || splitting == Language.CHINESE
                || options.definition().identifier(IndexSettings.SpecialField.LANGUAGE_FIELD) == null) {
            return found;
        }
        // Keys that name Chinese as their language have single ideographs, whatever the language of the query is.
        text.seek(start);
        Criterion split = new WordParser(text, options, Language.CHINESE).parseOnce(fields);
        return split != null && split.hasIdeograph() ? new Criterion.Or(List.of(found, split)) : found;
    }

    private @Nullable Criterion parseOnce(List<SchemaField> fields) {
        if (text.peek() == '"' || text.peek() == '\'') {
            return phrase(fields);
        }
        if (text.peek() == '%') {
            return fuzzy(fields);
        }
        if (text.isAtWildcard()) {
            return Patterns.wildcard(fields, text.wildcard());
        }
        boolean hasLeadingStar = text.takesAtOnce('*');
        byte[] word = term();
        boolean hasTrailingStar = text.takesAtOnce('*');
        if ((hasLeadingStar || hasTrailingStar) && !isChinese(word)) {
            return Patterns.affix(fields, hasLeadingStar, word, hasTrailingStar);
        }
        if (word.length == 0) {
            return empty(fields);
        }
        if (options.stopWords().contains(word)) {
            return null;
        }
        Criterion itself = plain(fields, word, options.stemmingLanguage());
        if (itself == null) {
            return null;
        }
        List<Criterion> forms = new ArrayList<>(List.of(itself));
        options.synonymsOf(word).forEach((synonym, sinceHlc) -> {
            if (plain(fields, synonym.getBytes(StandardCharsets.ISO_8859_1), null) instanceof Criterion form) {
                forms.add(
                        sinceHlc == 0
                                ? form
                                : new Criterion.And(List.of(form, new Criterion.WrittenAfter(sinceHlc)), null));
            }
        });
        return forms.size() == 1 ? itself : new Criterion.Or(forms);
    }

    private @Nullable Criterion plain(List<SchemaField> fields, byte[] word, @Nullable Language language) {
        return isChinese(word) ? sequence(fields, word) : new Criterion.Word(fields, word, language);
    }

    /** Whether a term falls apart into ideographs. Such a phrase matches within any text, and needs no stars. */
    private boolean isChinese(byte[] word) {
        return splitting == Language.CHINESE
                && new String(word, StandardCharsets.UTF_8)
                        .codePoints()
                        .anyMatch(each ->
                                Character.isIdeographic(each) || (each >= 0x800 && !Character.isLetterOrDigit(each)));
    }

    /** Throws unless one of the fields indexes empty values. */
    static void requireIndexedEmpty(List<SchemaField> fields) {
        if (fields.stream().noneMatch(field -> field.has(SchemaField.Flag.INDEXEMPTY))) {
            throw new SearchException(
                    "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
        }
    }

    /** As in Redis, a number is one term with its sign and its point, and so is the value of a parameter. */
    private byte[] term() {
        if (text.peek() == '$' && !options.isFirstDialect()) {
            return LowerCase.of(text.parameter());
        }
        int end = text.endOfNumber();
        return LowerCase.of(end > text.offset() ? text.takeUpTo(end) : text.word());
    }

    private Criterion fuzzy(List<SchemaField> fields) {
        int distance = 0;
        while (distance < FUZZY_DISTANCE_MAX && text.takes("%")) {
            distance++;
        }
        text.skipBlanks();
        byte[] word = term();
        for (int i = 0; i < distance; i++) {
            text.expect("%");
        }
        if (word.length > FUZZY_BYTES_MAX) {
            throw new SearchException("A fuzzy word may have at most " + FUZZY_BYTES_MAX + " bytes");
        }
        return new Criterion.Expansion(fields, new TermPattern.Fuzzy(word, distance));
    }

    private @Nullable Criterion phrase(List<SchemaField> fields) {
        int start = text.offset() + 1;
        byte[] quoted = text.quoted();
        if (quoted.length == 0) {
            return empty(fields);
        }
        if (options.isFirstDialect()
                && new WordSplitter(quoted, splitting).next() instanceof byte[] first
                && options.stopWords().contains(first)) {
            // Redis refuses this, and Redis OM tells its users about stop words when it sees the error.
            throw text.syntaxErrorAt(start);
        }
        return sequence(fields, quoted);
    }

    private @Nullable Criterion sequence(List<SchemaField> fields, byte[] phrase) {
        List<Criterion> words = new ArrayList<>();
        WordSplitter splitter = new WordSplitter(phrase, splitting);
        for (byte[] word = splitter.next(); word != null; word = splitter.next()) {
            if (!options.stopWords().contains(word)) {
                words.add(new Criterion.Word(fields, word, null));
            }
            if (words.size() > PHRASE_WORDS_MAX) {
                throw new SearchException("A phrase may have at most " + PHRASE_WORDS_MAX + " words");
            }
        }
        return switch (words.size()) {
            case 0 -> null;
            case 1 -> words.getFirst();
            default -> new Criterion.And(words, Proximity.PHRASE);
        };
    }

    private static Criterion empty(List<SchemaField> fields) {
        requireIndexedEmpty(fields);
        return new Criterion.Word(fields, new byte[0], null);
    }
}
