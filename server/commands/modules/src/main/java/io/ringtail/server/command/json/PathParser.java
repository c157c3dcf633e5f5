package io.ringtail.server.command.json;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.json.JsonPath.All;
import io.ringtail.server.command.json.JsonPath.Any;
import io.ringtail.server.command.json.JsonPath.Comparison;
import io.ringtail.server.command.json.JsonPath.Condition;
import io.ringtail.server.command.json.JsonPath.Count;
import io.ringtail.server.command.json.JsonPath.Exists;
import io.ringtail.server.command.json.JsonPath.Filter;
import io.ringtail.server.command.json.JsonPath.Index;
import io.ringtail.server.command.json.JsonPath.Length;
import io.ringtail.server.command.json.JsonPath.Literal;
import io.ringtail.server.command.json.JsonPath.Name;
import io.ringtail.server.command.json.JsonPath.Not;
import io.ringtail.server.command.json.JsonPath.OnlyValue;
import io.ringtail.server.command.json.JsonPath.Operand;
import io.ringtail.server.command.json.JsonPath.Operator;
import io.ringtail.server.command.json.JsonPath.Search;
import io.ringtail.server.command.json.JsonPath.Segment;
import io.ringtail.server.command.json.JsonPath.Selector;
import io.ringtail.server.command.json.JsonPath.Slice;
import io.ringtail.server.command.json.JsonPath.Subpath;
import io.ringtail.server.command.json.JsonPath.Wildcard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses both dialects of paths by recursive descent. Made for one path; confined to its thread.
 *
 * <pre>
 *   path      = "$" · segment …  |  "."  |  [ name | "*" ] · segment …              the last two are legacy paths
 *   segment   = ( "." | ".." ) · ( name | "*" | brackets )  |  brackets
 *   brackets  = "[" · selector · { "," · selector } … · "]"
 *   selector  = string  |  "*"  |  integer  |  [ start ] ":" [ end ] [ ":" [ step ] ]  |  "?" · any
 *   any       = all · { "||" · all } …
 *   all       = condition · { "&amp;&amp;" · condition } …
 *   condition = "!" · condition  |  "(" · any · ")"  |  operand · [ operator · operand ]
 *             | ( "match(" | "search(" ) · operand · "," · operand · ")"
 *   operand   = ( "@" | "$" ) · segment …  |  string  |  number  |  "true"  |  "false"  |  "null"
 *             | ( "length(" | "count(" | "value(" ) · operand · ")"
 * </pre>
 *
 * <p>White space may stand before a segment, and between the tokens within brackets.
 */
final class PathParser {
    static final int SIZE_MAX = 64 << 10;

    /** Bounds the stack that parsing needs. */
    private static final int NESTING_MAX = 16;

    private static final int END = -1;
    private static final int INTEGER_DIGITS_MAX = 18;
    private static final String ESCAPES = "\"\\/bfnrtu";

    /** Behind {@code =~}, {@code \b} is a word boundary and not a backspace. */
    private static final String ESCAPES_OF_PATTERN = "\"\\/fnrtu";

    private static final List<Selector> ALL_CHILDREN = List.of(new Wildcard());

    private final byte[] source;
    private final int offset;
    private final int end;
    private final Budget budget;

    private int at;
    private int nesting;

    private PathParser(byte[] source, int offset, int size, Budget budget) {
        this.source = source;
        this.offset = offset;
        this.end = offset + size;
        this.budget = budget;
        this.at = offset;
    }

    static JsonPath parse(byte[] source, int offset, int size, Budget budget) {
        Call.checkSize("the path", size, SIZE_MAX);
        budget.spend(size / 4);
        return size == 1 && source[offset] == '.'
                ? JsonPath.LEGACY_ROOT
                : new PathParser(source, offset, size, budget).path();
    }

    private JsonPath path() {
        // A legacy path may begin with a name such as $ref.
        boolean isLegacy =
                peek(0) != '$' || (peek(1) != END && peek(1) != '.' && peek(1) != '[' && !JsonText.isBlank(peek(1)));
        List<Segment> segments = new ArrayList<>(4);
        if (!isLegacy) {
            at++;
        } else if (peek(0) != '.' && peek(0) != '[') {
            segments.add(new Segment(afterDot(), false));
        }
        addSegments(segments);
        if (at < end) {
            throw expected("'.' or '['");
        }
        return new JsonPath(segments, isLegacy);
    }

    private List<Segment> addSegments(List<Segment> segments) {
        while (skipToSegment()) {
            boolean descends = peek(0) == '.' && peek(1) == '.';
            at += descends ? 2 : peek(0) == '.' ? 1 : 0;
            segments.add(new Segment(take('[') ? inBrackets() : afterDot(), descends));
        }
        return segments;
    }

    /** Skips white space only if a segment follows it. */
    private boolean skipToSegment() {
        int start = at;
        skipSpaces();
        boolean isAtSegment = peek(0) == '.' || peek(0) == '[';
        at = isAtSegment ? at : start;
        return isAtSegment;
    }

    private List<Selector> afterDot() {
        if (take('*')) {
            return ALL_CHILDREN;
        }
        int start = at;
        while (isOfName(peek(0))) {
            at++;
        }
        if (at == start) {
            throw expected("a name");
        }
        return List.of(new Name(quoted(start, at)));
    }

    private boolean isOfName(int character) {
        return switch (character) {
            case '.', '[', ']', '(', ')', '*', '"', '\'', '\\' -> false;
            case ',', '=', '!', '<', '>', '&', '|' -> nesting == 0;
            default -> character > ' ';
        };
    }

    /** The parser checks the UTF-8 of the name, which may become a part of a document. */
    private byte[] quoted(int start, int nameEnd) {
        byte[] name = new byte[nameEnd - start + 2];
        System.arraycopy(source, start, name, 1, nameEnd - start);
        name[0] = '"';
        name[name.length - 1] = '"';
        return json(name).text();
    }

    // ---- selectors

    private List<Selector> inBrackets() {
        List<Selector> selectors = new ArrayList<>(1);
        do {
            selectors.add(selector());
        } while (takeToken(","));
        require("]");
        return selectors;
    }

    private Selector selector() {
        skipSpaces();
        if (peek(0) == '"' || peek(0) == '\'') {
            return new Name(string(ESCAPES).text());
        }
        if (take('*')) {
            return new Wildcard();
        }
        if (take('?')) {
            return new Filter(nested(this::any));
        }
        Long start = integer();
        if (!takeToken(":")) {
            if (start == null) {
                throw expected("a name in quotes, an index, a slice, '*' or a filter");
            }
            return new Index(start);
        }
        Long stop = integer();
        long step = Objects.requireNonNullElse(takeToken(":") ? integer() : null, 1L);
        return new Slice(
                Objects.requireNonNullElse(start, step < 0 ? Long.MAX_VALUE : 0),
                Objects.requireNonNullElse(stop, step < 0 ? Long.MIN_VALUE : Long.MAX_VALUE),
                step);
    }

    /** Returns null if there is none. */
    private @Nullable Long integer() {
        skipSpaces();
        boolean isNegative = isDigit(peek(1)) && take('-');
        int start = at;
        long value = 0;
        for (; isDigit(peek(0)); at++) {
            if (at - start == INTEGER_DIGITS_MAX) {
                throw expected("a smaller number");
            }
            value = 10 * value + peek(0) - '0';
        }
        return at == start ? null : isNegative ? -value : value;
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    /** Reads a string in single or double quotes. An escape that JSON lacks, such as {@code \d}, stays as it is. */
    private ParsedJson string(String escapes) {
        int quote = source[at++];
        TextBuffer text = new TextBuffer(budget, 16).add('"');
        for (; peek(0) != quote; at++) {
            int character = peek(0);
            if (character == END) {
                throw expected("the end of the string");
            } else if (character == '\\' && peek(1) == '\'') {
                text.add(source[++at]);
            } else if (character == '\\' && escapes.indexOf(peek(1)) >= 0 && !isAhead("\\u{")) {
                text.add('\\').add(source[++at]);
            } else {
                JsonText.addQuoted(character, text);
            }
        }
        at++;
        return json(text.add('"').finish());
    }

    private ParsedJson json(byte[] text) {
        try {
            return JsonParser.parse(text, budget);
        } catch (CommandFailure e) {
            throw e;
        } catch (CommandException e) {
            throw expected("a valid name, string or number that ends");
        }
    }

    // ---- filters

    private <T> T nested(Supplier<T> inner) {
        if (++nesting > NESTING_MAX) {
            throw new CommandFailure("ERR the path nests more than " + NESTING_MAX + " filters and parentheses");
        }
        T parsed = inner.get();
        nesting--;
        return parsed;
    }

    private Condition any() {
        List<Condition> conditions = separated("||", this::all);
        return conditions.size() == 1 ? conditions.getFirst() : new Any(conditions);
    }

    private Condition all() {
        List<Condition> conditions = separated("&&", this::condition);
        return conditions.size() == 1 ? conditions.getFirst() : new All(conditions);
    }

    private List<Condition> separated(String separator, Supplier<Condition> each) {
        List<Condition> conditions = new ArrayList<>();
        do {
            conditions.add(each.get());
        } while (takeToken(separator));
        return conditions;
    }

    private Condition condition() {
        if (takeToken("!")) {
            return new Not(nested(this::condition));
        }
        if (takeToken("(")) {
            Condition inner = nested(this::any);
            require(")");
            return inner;
        }
        boolean isWhole = takeToken("match(");
        if (isWhole || takeToken("search(")) {
            Operand string = nested(this::valueArgument);
            require(",");
            return new Search(string, lastArgument(this::valueArgument), isWhole);
        }
        Operand left = operand(ESCAPES);
        for (Operator operator : Operator.values()) {
            if (takeToken(operator.symbol)) {
                return new Comparison(
                        left, operator, operand(operator == Operator.MATCHES ? ESCAPES_OF_PATTERN : ESCAPES));
            }
        }
        if (!(left instanceof Subpath)) {
            throw expected("a comparison");
        }
        return new Exists(left);
    }

    private <T> T lastArgument(Supplier<T> argument) {
        T parsed = nested(argument);
        require(")");
        return parsed;
    }

    private Operand valueArgument() {
        Operand argument = operand(ESCAPES);
        if (argument instanceof Subpath path && !path.isSingular()) {
            throw expected("an argument of only names and indexes that ends");
        }
        return argument;
    }

    private Subpath subpath() {
        boolean isRelative = takeToken("@");
        if (!isRelative && !take('$')) {
            throw expected("'@' or '$'");
        }
        return new Subpath(addSegments(new ArrayList<>()), isRelative);
    }

    private Operand operand(String escapes) {
        if (takeToken("length(")) {
            return new Length(lastArgument(this::valueArgument));
        }
        if (takeToken("count(")) {
            return new Count(lastArgument(this::subpath));
        }
        if (takeToken("value(")) {
            return new OnlyValue(lastArgument(this::subpath));
        }
        if (peek(0) == '@' || peek(0) == '$') {
            return subpath();
        }
        if (peek(0) == '"' || peek(0) == '\'') {
            return new Literal(string(escapes));
        }
        int start = at;
        while (Character.isLetterOrDigit(peek(0)) || "+-.".indexOf(peek(0)) >= 0) {
            at++;
        }
        if (at == start || peek(0) == '(') {
            at = start;
            throw expected("'@', '$', a value, or a call of length, count or value");
        }
        return new Literal(json(Arrays.copyOfRange(source, start, at)));
    }

    // ---- characters

    private int peek(int ahead) {
        return at + ahead < end ? source[at + ahead] & 0xFF : END;
    }

    private boolean take(char character) {
        boolean isNext = peek(0) == character;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private void skipSpaces() {
        while (JsonText.isBlank(peek(0))) {
            at++;
        }
    }

    private boolean isAhead(String token) {
        for (int i = 0; i < token.length(); i++) {
            if (peek(i) != token.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private boolean takeToken(String token) {
        skipSpaces();
        boolean isNext = isAhead(token);
        at += isNext ? token.length() : 0;
        return isNext;
    }

    private void require(String token) {
        if (!takeToken(token)) {
            throw expected("'" + token + "'");
        }
    }

    private CommandException expected(String what) {
        return new CommandException("ERR invalid path: expected " + what + " at offset " + (at - offset));
    }
}
