package io.ringtail.server.command.json.regex;

import io.ringtail.server.command.json.regex.Expression.Choice;
import io.ringtail.server.command.json.regex.Expression.Repetition;
import io.ringtail.server.command.json.regex.Expression.Sequence;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses a pattern by recursive descent. Made for one pattern; confined to its thread.
 *
 * <p>It also takes what Rust refuses and RE2 takes: quotations, octal escapes, and a brace that begins no count.
 * Patterns that were written for Ringtail 0.3.0 may have them.
 */
final class RegexParser {
    /** Whether {@code [}, {@code &&}, {@code --} and {@code ~~} within brackets are operators, or stand for themselves. */
    enum Brackets {
        NESTED,
        FLAT
    }

    /** Of groups, classes and operators within each other. Bounds the stack. */
    private static final int NESTING_MAX = 128;

    private static final int END = -1;
    private static final int POSIX_NAME_SIZE_MAX = 6;

    /** Each letter has the bit of its index. Greed does not decide whether there is a match, so U has no effect. */
    private static final String FLAGS = "imsRuxU";

    private static final String CONTROL_LETTERS = "aftnrv";
    private static final String CONTROLS = "\7\f\t\n\r\13";

    private final String pattern;
    private final Brackets brackets;

    private int flags = bit('u');
    private int at;
    private int nesting;

    private RegexParser(String pattern, Brackets brackets) {
        this.pattern = pattern;
        this.brackets = brackets;
    }

    /** @param flags the letters of those that are set at the start, beside {@code u} */
    static Expression parse(String pattern, String flags, Brackets brackets) {
        RegexParser parser = new RegexParser(pattern, brackets);
        flags.chars().forEach(letter -> parser.flags |= bit(letter));
        Expression expression = parser.choice();
        check(parser.peek() == END);
        return expression;
    }

    private Expression choice() {
        List<Expression> branches = new ArrayList<>();
        do {
            branches.add(sequence());
        } while (take("|"));
        return branches.size() == 1 ? branches.getFirst() : new Choice(branches);
    }

    private Expression sequence() {
        List<Expression> parts = new ArrayList<>();
        int outerNesting = nesting;
        for (skipIgnored(); peek() != END && peek() != '|' && peek() != ')'; skipIgnored()) {
            Count count = count();
            if (count == null) {
                nesting = outerNesting;
                addAtom(parts);
            } else {
                check(!parts.isEmpty() && (count.most == Repetition.UNBOUNDED || count.least <= count.most));
                boolean ignoredLaziness = take("?");
                enter();
                parts.add(new Repetition(parts.removeLast(), count.least, count.most));
            }
        }
        nesting = outerNesting;
        return parts.size() == 1 ? parts.getFirst() : new Sequence(parts);
    }

    private void addAtom(List<Expression> parts) {
        if (take("(")) {
            addGroup(parts);
        } else if (take("\\Q")) {
            while (peek() != END && !take("\\E")) {
                parts.add(literal(next()));
            }
        } else if (take("[")) {
            parts.add(inBrackets());
        } else if (take(".")) {
            boolean takesAll = has('s');
            boolean endsAtReturn = has('R');
            parts.add(CharacterClass.of(each -> takesAll || (each != '\n' && !(endsAtReturn && each == '\r'))));
        } else if (assertion() instanceof Assertion assertion) {
            parts.add(assertion);
        } else {
            parts.add(namedClass() instanceof CharacterClass named ? named : literal(character()));
        }
    }

    // ---- repetitions

    private record Count(int least, int most) {}

    /** Returns null, and takes nothing, if no repetition follows. */
    private @Nullable Count count() {
        if (take("*")) {
            return new Count(0, Repetition.UNBOUNDED);
        }
        if (take("+")) {
            return new Count(1, Repetition.UNBOUNDED);
        }
        if (take("?")) {
            return new Count(0, 1);
        }
        int start = at;
        if (take("{") && number() instanceof Integer least) {
            Integer most = take(",") ? number() : least;
            if (take("}")) {
                return new Count(least, most == null ? Repetition.UNBOUNDED : most);
            }
        }
        at = start;
        return null;
    }

    private @Nullable Integer number() {
        skipSpaces();
        int start = at;
        long value = 0;
        while (peek() >= '0' && peek() <= '9') {
            value = Math.min(Integer.MAX_VALUE, 10 * value + next() - '0');
        }
        Integer number = at == start ? null : (int) value;
        skipSpaces();
        return number;
    }

    // ---- groups and assertions

    private void addGroup(List<Expression> parts) {
        int outerFlags = flags;
        if (take("?P<") || take("?<")) {
            check(peek() == '_' || Character.isLetterOrDigit(peek()));
            while (!take(">")) {
                int character = next();
                check(Character.isLetterOrDigit(character) || "_.[]".indexOf(character) >= 0);
            }
        } else if (take("?")) {
            changeFlags();
            if (take(")")) {
                // These flags last until the end of the group around them.
                return;
            }
            check(take(":"));
        }
        enter();
        parts.add(choice());
        check(take(")"));
        nesting--;
        flags = outerFlags;
    }

    private void changeFlags() {
        while (FLAGS.indexOf(peek()) >= 0) {
            flags |= bit(next());
        }
        if (take("-")) {
            check(FLAGS.indexOf(peek()) >= 0);
            while (FLAGS.indexOf(peek()) >= 0) {
                flags &= ~bit(next());
            }
        }
    }

    private static int bit(int flag) {
        return 1 << FLAGS.indexOf(flag);
    }

    private boolean has(char flag) {
        return (flags & bit(flag)) != 0;
    }

    private @Nullable Assertion assertion() {
        if (take("^")) {
            return !has('m') ? Assertion.TEXT_START : has('R') ? Assertion.CRLF_LINE_START : Assertion.LINE_START;
        }
        if (take("$")) {
            return !has('m') ? Assertion.TEXT_END : has('R') ? Assertion.CRLF_LINE_END : Assertion.LINE_END;
        }
        if (take("\\A")) {
            return Assertion.TEXT_START;
        }
        if (take("\\z")) {
            return Assertion.TEXT_END;
        }
        Assertion.WordTest test = wordTest();
        return test == null ? null : Assertion.ofWords(NamedClasses.perl('w', has('u')), test);
    }

    private Assertion.@Nullable WordTest wordTest() {
        if (take("\\b{start}") || take("\\<")) {
            return (before, after) -> !before && after;
        }
        if (take("\\b{end}") || take("\\>")) {
            return (before, after) -> before && !after;
        }
        if (take("\\b{start-half}")) {
            return (before, _) -> !before;
        }
        if (take("\\b{end-half}")) {
            return (_, after) -> !after;
        }
        if (take("\\b")) {
            return (before, after) -> before != after;
        }
        return take("\\B") ? (before, after) -> before == after : null;
    }

    // ---- classes

    private CharacterClass inBrackets() {
        int outerNesting = nesting;
        enter();
        skipIgnored();
        boolean isNegated = take("^");
        CharacterClass result = union(true);
        for (CharacterClass.Operator operator = operator(); operator != null; operator = operator()) {
            at += operator.symbol.length();
            enter();
            result = result.combined(operator, union(false));
        }
        check(take("]"));
        nesting = outerNesting;
        return isNegated ? result.negated() : result;
    }

    /** The operator that follows, which is not taken. */
    private CharacterClass.@Nullable Operator operator() {
        for (CharacterClass.Operator each : CharacterClass.Operator.values()) {
            if (brackets == Brackets.NESTED && isAhead(each.symbol)) {
                return each;
            }
        }
        return null;
    }

    /** @param isFirst whether it begins the class, where {@code ]} and {@code -} stand for themselves */
    private CharacterClass union(boolean isFirst) {
        List<CharacterClass> items = new ArrayList<>();
        skipIgnored();
        while (isFirst && brackets == Brackets.NESTED && take("-")) {
            items.add(literal('-'));
        }
        if (isFirst && items.isEmpty() && peek() == ']') {
            items.add(item());
        }
        for (skipIgnored(); peek() != ']' && operator() == null; skipIgnored()) {
            items.add(item());
        }
        return CharacterClass.union(items);
    }

    private CharacterClass item() {
        CharacterClass named = isAhead("[:") ? posixClass() : namedClass();
        if (named != null) {
            return named;
        }
        if (brackets == Brackets.NESTED && take("[")) {
            return inBrackets();
        }
        int first = character();
        skipIgnored();
        if (isAhead("-]") || operator() != null || !take("-")) {
            return literal(first);
        }
        skipIgnored();
        int last = character();
        check(first <= last);
        return folded(CharacterClass.range(first, last));
    }

    private @Nullable CharacterClass posixClass() {
        boolean isNegated = isAhead("[:^");
        int start = at + (isNegated ? 3 : 2);
        int end = pattern.indexOf(":]", start, Math.min(pattern.length(), start + POSIX_NAME_SIZE_MAX + 2));
        IntPredicate members = end < 0 ? null : NamedClasses.posix(pattern.substring(start, end));
        if (members == null) {
            return null;
        }
        at = end + 2;
        return named(members, isNegated);
    }

    /** Reads an escape such as {@code \w} or {@code \pL}; null if none follows. */
    private @Nullable CharacterClass namedClass() {
        if (peek() != '\\' || at + 1 == pattern.length() || "dswpDSWP".indexOf(pattern.charAt(at + 1)) < 0) {
            return null;
        }
        at++;
        boolean isNegated = Character.isUpperCase(peek());
        int letter = Character.toLowerCase(next());
        if (letter != 'p') {
            CharacterClass perl = new CharacterClass(NamedClasses.perl(letter, has('u')), 2);
            return isNegated ? perl.negated() : perl;
        }
        if (!take("{")) {
            return named(NamedClasses.unicode(Character.toString(next())), isNegated);
        }
        isNegated ^= take("^");
        String query = untilBrace();
        return named(NamedClasses.unicode(query.replace("!=", "=")), isNegated ^ query.contains("!="));
    }

    /** Case is folded first, so that {@code (?i)\P{Lu}} matches no letter that has a capital. */
    private CharacterClass named(IntPredicate members, boolean isNegated) {
        CharacterClass named = folded(new CharacterClass(members, 4));
        return isNegated ? named.negated() : named;
    }

    private CharacterClass literal(int character) {
        return folded(CharacterClass.range(character, character));
    }

    private CharacterClass folded(CharacterClass members) {
        return has('i') ? members.inAnyCase(has('u')) : members;
    }

    // ---- characters

    /** Reads a character that stands for itself, or its escape. */
    private int character() {
        if (!take("\\")) {
            return next();
        }
        int letter = next();
        if (CONTROL_LETTERS.indexOf(letter) >= 0) {
            return CONTROLS.charAt(CONTROL_LETTERS.indexOf(letter));
        }
        if (letter == 'x' || letter == 'u' || letter == 'U') {
            return hexadecimal(letter == 'x' ? 2 : letter == 'u' ? 4 : 8);
        }
        // A single digit other than 0 would be a back reference.
        if (letter == '0' || (isOctal(letter) && isOctal(peek()))) {
            int value = letter - '0';
            for (int i = 0; i < 2 && isOctal(peek()); i++) {
                value = 8 * value + next() - '0';
            }
            return value;
        }
        check(!Character.isLetterOrDigit(letter));
        return letter;
    }

    private static boolean isOctal(int character) {
        return character >= '0' && character <= '7';
    }

    /** @param digitCount unless the digits stand in braces */
    private int hexadecimal(int digitCount) {
        String digits;
        if (take("{")) {
            digits = untilBrace();
        } else {
            check(at + digitCount <= pattern.length());
            digits = pattern.substring(at, at + digitCount);
            at += digitCount;
        }
        check(!digits.isEmpty());
        int value = 0;
        for (int i = 0; i < digits.length(); i++) {
            check(HexFormat.isHexDigit(digits.charAt(i)));
            value = value << 4 | HexFormat.fromHexDigit(digits.charAt(i));
            check(value <= Character.MAX_CODE_POINT);
        }
        return value;
    }

    private String untilBrace() {
        int end = pattern.indexOf('}', at);
        check(end >= 0);
        String text = pattern.substring(at, end);
        at = end + 1;
        return text;
    }

    /** With the flag x, white space and comments mean nothing. */
    private void skipIgnored() {
        while (has('x') && (peek() == '#' || Character.isWhitespace(peek()))) {
            int end = peek() == '#' ? pattern.indexOf('\n', at) : at;
            at = end < 0 ? pattern.length() : end + 1;
        }
    }

    private void skipSpaces() {
        while (Character.isWhitespace(peek())) {
            at++;
        }
    }

    private int peek() {
        return at < pattern.length() ? pattern.codePointAt(at) : END;
    }

    private int next() {
        int character = peek();
        check(character != END);
        at += Character.charCount(character);
        return character;
    }

    private boolean isAhead(String token) {
        return pattern.startsWith(token, at);
    }

    private boolean take(String token) {
        boolean isNext = isAhead(token);
        at += isNext ? token.length() : 0;
        return isNext;
    }

    private void enter() {
        if (++nesting > NESTING_MAX) {
            throw tooDeep();
        }
    }

    static RegexException tooDeep() {
        return new RegexException.Unsupported("nests its groups, classes and repetitions too deeply");
    }

    private static void check(boolean isValid) {
        if (!isValid) {
            throw new RegexException.Invalid();
        }
    }
}
