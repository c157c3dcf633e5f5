package io.ringtail.search.query;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.schema.SchemaField;
import io.ringtail.search.text.WordSplitter;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses the tags between braces. Redis wants all punctuation in a tag escaped. Here only braces, bars, and a star,
 * dollar or quote at the edge of a tag have a meaning, and other punctuation stands for itself. Confined to the thread
 * that parses.
 */
final class TagParser {
    private static final int TAGS_MAX = 65_536;

    private final QueryText text;
    private final @Nullable SchemaField field;
    private final List<byte[]> tags = new ArrayList<>();
    private final List<Criterion> alternatives = new ArrayList<>();

    private TagParser(QueryText text, @Nullable SchemaField field) {
        this.text = text;
        this.field = field;
    }

    /**
     * Takes what follows the opening brace, and returns the alternatives.
     *
     * @param field null if the query names no tag field, so that there are no alternatives
     */
    static List<Criterion> parse(QueryText text, @Nullable SchemaField field) {
        TagParser parser = new TagParser(text, field);
        int count = 0;
        do {
            parser.readAlternative();
            if (++count > TAGS_MAX) {
                throw new SearchException("A list may have at most " + TAGS_MAX + " tags");
            }
        } while (text.takes("|"));
        text.expect("}");
        if (field != null && !parser.tags.isEmpty()) {
            parser.alternatives.add(new Criterion.Tags(field, parser.tags));
        }
        return parser.alternatives;
    }

    private void readAlternative() {
        text.skipBlanks();
        if (text.isAtWildcard()) {
            byte[] pattern = text.wildcard();
            if (field != null) {
                alternatives.add(Patterns.wildcard(List.of(field), pattern));
            }
            return;
        }
        boolean hasLeadingStar = text.takesAtOnce('*');
        byte[] tag = switch (text.peek()) {
            case '$' -> text.parameter();
            case '"', '\'' -> unescape(text.quoted());
            default -> unescape(bare());
        };
        boolean hasTrailingStar = text.takesAtOnce('*');
        if (field == null) {
            return;
        }
        if (hasLeadingStar || hasTrailingStar) {
            alternatives.add(Patterns.affix(List.of(field), hasLeadingStar, tag, hasTrailingStar));
            return;
        }
        if (tag.length == 0) {
            WordParser.requireIndexedEmpty(List.of(field));
        }
        tags.addAll(Patterns.spellings(List.of(field), tag));
    }

    /** Takes a tag without quotes, up to its last star or blanks. Blanks within it become one space, as in Redis. */
    private byte[] bare() {
        ByteArrayOutputStream tag = new ByteArrayOutputStream();
        while (!isAtEndOfTag(text.peek()) && !isAtLastStar()) {
            if (WordSplitter.isBlank((byte) text.peek())) {
                text.skipBlanks();
                if (!isAtEndOfTag(text.peek())) {
                    tag.write(' ');
                }
            } else {
                boolean isEscape = text.peek() == '\\' && text.peek(1) != QueryText.END;
                tag.writeBytes(text.takeUpTo(text.offset() + (isEscape ? 2 : 1)));
            }
        }
        if (tag.size() == 0) {
            throw text.syntaxError();
        }
        return tag.toByteArray();
    }

    private boolean isAtLastStar() {
        if (text.peek() != '*') {
            return false;
        }
        int ahead = 1;
        while (WordSplitter.isBlank((byte) text.peek(ahead))) {
            ahead++;
        }
        return isAtEndOfTag(text.peek(ahead));
    }

    private static boolean isAtEndOfTag(int next) {
        return next == '|' || next == '}' || next == '{' || next == QueryText.END;
    }

    /** A backslash before a letter or a digit stays, because it escapes nothing. */
    private static byte[] unescape(byte[] escaped) {
        IntPredicate isEscapable = next -> next == '_' || !WordSplitter.isWordByte((byte) next);
        return WordSplitter.unescape(escaped, 0, escaped.length, isEscapable);
    }
}
