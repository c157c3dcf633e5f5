package io.ringtail.search.inquiry;

import io.ringtail.search.argument.ClauseWords;
import io.ringtail.search.content.Content;
import io.ringtail.search.document.DocumentMapper;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.match.MatchRequest;
import io.ringtail.search.match.QueryWords;
import io.ringtail.search.match.QueryWords.TextWord;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.Language;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * HIGHLIGHT and SUMMARIZE. The parser of the command fills it, and nothing changes afterwards.
 *
 * <p>Lucene's highlighter is not used. Values are bytes and need not be UTF-8, and clients compare the passages with
 * those of Redis, which overlap.
 */
final class Excerpts {
    private static final int FIELDS_MAX = 1024;

    /** LEN counts words, and a word counts as so many bytes. */
    private static final int WORD_BYTES = 6;

    /** Matches that stand near each other, by the places of the first and the last among the words. */
    private record Passage(int first, int last, int matches) {}

    // The names of the fields; empty for all text fields, and null without the option.
    private @Nullable List<String> highlighted;
    private @Nullable List<String> summarized;

    private byte[] openTag = "<b>".getBytes(StandardCharsets.US_ASCII);
    private byte[] closeTag = "</b>".getBytes(StandardCharsets.US_ASCII);
    private byte[] separator = "... ".getBytes(StandardCharsets.US_ASCII);
    private int passagesMax = 3;
    private int passageWords = 20;

    /** Takes the next option if it is one of the two. */
    boolean read(ClauseWords words) {
        if (words.takes("HIGHLIGHT")) {
            highlighted = readFields(words);
            if (words.takes("TAGS")) {
                openTag = words.bytes("TAGS");
                closeTag = words.bytes("TAGS");
            }
            return true;
        }
        if (!words.takes("SUMMARIZE")) {
            return false;
        }
        summarized = readFields(words);
        while (true) {
            if (words.takes("FRAGS")) {
                passagesMax = words.count("FRAGS");
            } else if (words.takes("LEN")) {
                passageWords = words.count("LEN");
            } else if (words.takes("SEPARATOR")) {
                separator = words.bytes("SEPARATOR");
            } else {
                return true;
            }
        }
    }

    private static List<String> readFields(ClauseWords words) {
        return words.takes("FIELDS") ? words.counted("FIELDS", FIELDS_MAX).properties("FIELDS") : List.of();
    }

    boolean isAsked() {
        return highlighted != null || summarized != null;
    }

    /** @param returnsStrings whether the values of JSON documents are returned one by one, and not as JSON */
    void check(IndexDefinition definition, boolean returnsStrings) {
        if (!Collections.disjoint(definition.settings().idleOptions(), List.of("NOOFFSETS", "NOHL"))) {
            throw new SearchException(
                    "Cannot use highlight/summarize because NOOFFSETS or NOHL was specified at index level");
        }
        if (definition.isOnJson() && !returnsStrings) {
            throw new SearchException("HIGHLIGHT and SUMMARIZE of JSON documents need RETURN, and dialect 1 or 2");
        }
        Stream.of(highlighted, summarized)
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .forEach(name -> {
                    if (definition.fields().stream().noneMatch(field -> covers(List.of(name), field))) {
                        throw new SearchException("Property `" + name + "` is not in schema");
                    }
                });
    }

    private static boolean covers(@Nullable List<String> names, SchemaField field) {
        return names != null && (names.isEmpty() || names.contains(field.name()) || names.contains(field.identifier()));
    }

    /** What the row of a key shows for a field of its hash or a JSON path, and its text. */
    BiFunction<String, byte[], byte[]> of(MatchRequest request, Content content, Allowance allowance) {
        Language language = isAsked() ? new DocumentMapper(request.definition()).language(content.byName()) : null;
        return (identifier, text) -> language == null ? text : shown(request, identifier, text, language, allowance);
    }

    private byte[] shown(MatchRequest request, String identifier, byte[] text, Language language, Allowance allowance) {
        for (SchemaField field : request.definition().textFields()) {
            if (field.identifier().equals(identifier) && (covers(highlighted, field) || covers(summarized, field))) {
                List<TextWord> words = new QueryWords(request, field, allowance).find(text, language);
                Excerpt excerpt = new Excerpt(text, words, covers(highlighted, field), allowance);
                if (covers(summarized, field)) {
                    excerpt.summarize();
                } else {
                    excerpt.copy(0, text.length, words);
                }
                allowance.take(-excerpt.out.size() - (long) words.size() * TextWord.HEAP_BYTES);
                return excerpt.out.toByteArray();
            }
        }
        return text;
    }

    /** The new form of one text. */
    private final class Excerpt {
        private final byte[] text;
        private final List<TextWord> words;
        private final boolean hasTags;
        private final Allowance allowance;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final long contextBytes = (long) passageWords * WORD_BYTES / 2;

        Excerpt(byte[] text, List<TextWord> words, boolean hasTags, Allowance allowance) {
            this.text = text;
            this.words = words;
            this.hasTags = hasTags;
            this.allowance = allowance;
        }

        /** The passages with most matches, in the order of the text. A text without matches gives its beginning. */
        void summarize() {
            List<Passage> passages = new ArrayList<>();
            for (int i = 0; i < words.size(); i++) {
                if (words.get(i).isMatch()) {
                    boolean isNear = !passages.isEmpty()
                            && words.get(i).from()
                                            - words.get(passages.getLast().last).to()
                                    <= contextBytes
                            && i - passages.getLast().first < passageWords;
                    Passage before = isNear ? passages.removeLast() : new Passage(i, i, 0);
                    passages.add(new Passage(before.first, i, before.matches + 1));
                }
            }
            if (passages.isEmpty()) {
                write(
                        text,
                        0,
                        passageWords < words.size() ? words.get(passageWords).from() : text.length);
            }
            passages.stream()
                    .sorted(Comparator.comparingInt(passage -> -passage.matches))
                    .limit(passagesMax)
                    .sorted(Comparator.comparingInt(Passage::first))
                    .forEachOrdered(this::copyWithContext);
        }

        /** As in Redis, a word that touches an edge of the context is left out, also at an edge of the text. */
        private void copyWithContext(Passage passage) {
            int first = passage.first;
            int last = passage.last;
            long left = Math.max(0, words.get(first).from() - contextBytes);
            long right = Math.min(text.length, words.get(last).to() + contextBytes);
            while (first > 0
                    && words.get(first - 1).from() > left
                    && !words.get(first - 1).isMatch()) {
                first--;
            }
            while (last + 1 < words.size()
                    && words.get(last + 1).to() < right
                    && !words.get(last + 1).isMatch()) {
                last++;
            }
            int to = words.get(last).to();
            boolean keepsBlank = last == passage.last && to < text.length && text[to] == ' ';
            copy(words.get(first).from(), keepsBlank ? to + 1 : to, words.subList(first, last + 1));
            write(separator, 0, separator.length);
        }

        /** Matches without a gap between them, such as ideographs, share their tags. */
        void copy(int from, int to, List<TextWord> within) {
            List<TextWord> tagged =
                    within.stream().filter(word -> hasTags && word.isMatch()).toList();
            int copied = from;
            for (int i = 0; i < tagged.size(); i++) {
                TextWord word = tagged.get(i);
                if (i == 0 || copied < word.from()) {
                    write(text, copied, word.from());
                    write(openTag, 0, openTag.length);
                }
                copied = word.to();
                write(text, word.from(), copied);
                if (i + 1 == tagged.size() || tagged.get(i + 1).from() > copied) {
                    write(closeTag, 0, closeTag.length);
                }
            }
            write(text, copied, to);
        }

        private void write(byte[] bytes, int from, int to) {
            allowance.take(to - from);
            out.write(bytes, from, to - from);
        }
    }
}
