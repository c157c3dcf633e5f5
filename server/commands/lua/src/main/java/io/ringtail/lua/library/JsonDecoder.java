package io.ringtail.lua.library;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** One call of {@code cjson.decode}. A zero byte ends the text, as in Redis. */
final class JsonDecoder {
    /** Error messages show these names. */
    private enum Token {
        T_OBJ_BEGIN, T_OBJ_END, T_ARR_BEGIN, T_ARR_END, T_STRING, T_NUMBER, T_BOOLEAN, T_NULL, T_COLON, T_COMMA, T_END
    }

    /** An object or an array that has begun. Recursion would take a megabyte of stack for 1,000 of them. */
    private static final class Container {
        final Table table;
        final boolean isObject;
        int count;

        Container(Table table, boolean isObject) {
            this.table = table;
            this.isObject = isObject;
        }
    }

    private final Budget budget;
    private final JsonLibrary settings;
    private final String text;
    private final Buffer unescaped;
    private final List<Container> open = new ArrayList<>();
    private int at;

    // The latest token: where it begins, what should be there, and its value if it has one.
    private int start;
    private String expected = "";
    private Object scalar = "";

    JsonDecoder(Budget budget, JsonLibrary settings, String text) {
        this.budget = budget;
        this.settings = settings;
        this.text = text;
        unescaped = Buffer.open(budget);
    }

    Object decode() {
        if (text.length() >= 2 && (text.charAt(0) == 0 || text.charAt(1) == 0)) {
            throw LuaError.library("JSON parser does not support UTF-16 or UTF-32");
        }
        budget.step(text.length() / 4);
        Object root = begin(next("value"));
        while (!open.isEmpty()) {
            readMember(open.getLast());
        }
        require(next("the end"), Token.T_END);
        return root;
    }

    /** A scalar, or a table that is still empty. */
    private Object begin(Token token) {
        return switch (token) {
            case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> scalar;
            case T_OBJ_BEGIN, T_ARR_BEGIN -> {
                open.add(new Container(newTable(open.size() + 1), token == Token.T_OBJ_BEGIN));
                yield open.getLast().table;
            }
            default -> throw unexpected(token.name(), start);
        };
    }

    /** Begins the next member of a container, or closes the container. */
    private void readMember(Container container) {
        String member = container.isObject ? "object key string" : "value";
        String separator = container.isObject ? "comma or object end" : "comma or array end";
        Token token = next(container.count == 0 ? member : separator);
        if (token == (container.isObject ? Token.T_OBJ_END : Token.T_ARR_END)) {
            open.removeLast();
            return;
        }
        if (container.count++ > 0) {
            require(token, Token.T_COMMA);
            token = next(member);
        }
        if (container.isObject) {
            require(token, Token.T_STRING);
            Object key = scalar;
            require(next("colon"), Token.T_COLON);
            container.table.set(key, begin(next("value")));
        } else {
            container.table.set(container.count, begin(token));
        }
    }

    private Table newTable(int depth) {
        if (settings.exceeds(JsonLibrary.Setting.DECODE_DEPTH, depth)) {
            throw LuaError.library("Found too many nested data structures (" + depth + ") at character " + at);
        }
        return budget.hold(new Table(budget));
    }

    private void require(Token token, Token wanted) {
        if (token != wanted) {
            throw unexpected(token.name(), start);
        }
    }

    private Token next(String expectation) {
        budget.step(2);
        expected = expectation;
        int c;
        do {
            start = at++;
            c = Strings.at(text, start);
        } while (c == ' ' || c == '\t' || Strings.isLineEnd(c));
        return switch (c) {
            case -1, 0 -> Token.T_END;
            case '{' -> Token.T_OBJ_BEGIN;
            case '}' -> Token.T_OBJ_END;
            case '[' -> Token.T_ARR_BEGIN;
            case ']' -> Token.T_ARR_END;
            case ':' -> Token.T_COLON;
            case ',' -> Token.T_COMMA;
            case '"' -> string();
            case 't' -> word("true", true, Token.T_BOOLEAN);
            case 'f' -> word("false", false, Token.T_BOOLEAN);
            case 'n' -> word("null", settings.nullValue, Token.T_NULL);
            default -> number();
        };
    }

    private Token word(String word, Object value, Token token) {
        if (!text.startsWith(word, start)) {
            return number();
        }
        at = start + word.length();
        scalar = value;
        return token;
    }

    /** By default, all that C reads as a number is one: {@code +1}, {@code 0x10}, {@code 007}, {@code nan}. */
    private Token number() {
        boolean isLenient = settings.get(JsonLibrary.Setting.DECODE_INVALID_NUMBERS) == 1;
        char first = text.charAt(start);
        at = Numbers.end(text, start);
        boolean beginsOddly = first == '+' || (Strings.isLetter(first) && at > start);
        if (first != '-' && !Strings.isDigit(first) && !(isLenient && beginsOddly)) {
            throw unexpected("invalid token", start);
        }
        if (at == start || (!isLenient && isOutsideJson(first == '-' ? start + 1 : start))) {
            throw unexpected("invalid number", start);
        }
        scalar = Numbers.parse(text, start, at);
        return Token.T_NUMBER;
    }

    private boolean isOutsideJson(int digits) {
        int second = Strings.at(text, digits + 1);
        return Strings.isLetter(text.charAt(digits))
                || (text.charAt(digits) == '0' && (Strings.isDigit(second) || (second | 0x20) == 'x'));
    }

    private Token string() {
        int copied = at;
        for (int c = Strings.at(text, at); c != '"'; c = Strings.at(text, at)) {
            if (c <= 0) {
                throw unexpected("unexpected end of string", at);
            }
            if (c == '\\') {
                unescaped.add(text, copied, at);
                escape();
                copied = at;
            } else {
                at++;
            }
        }
        scalar = copied == start + 1 ? budget.substring(text, copied, at) : unescaped.add(text, copied, at).finish();
        at++;
        return Token.T_STRING;
    }

    private void escape() {
        int letter = Strings.at(text, at + 1);
        if (letter != 'u') {
            int index = JsonEncoder.ESCAPES.indexOf(letter);
            if (index < 0) {
                throw unexpected("invalid escape code", at);
            }
            unescaped.add(JsonEncoder.ESCAPED.charAt(index));
            at += 2;
            return;
        }
        char first = codeUnit(at);
        String units = Character.isSurrogate(first) ? "" + first + codeUnit(at + 6) : String.valueOf(first);
        if (units.codePointCount(0, units.length()) != 1) {
            throw unexpected("invalid unicode escape code", at);
        }
        for (byte octet : units.getBytes(UTF_8)) {
            unescaped.add(octet);
        }
        at += 6 * units.length();
    }

    private char codeUnit(int from) {
        boolean isValid = text.startsWith("\\u", from);
        for (int i = from + 2; i < from + 6; i++) {
            isValid &= HexFormat.isHexDigit(Strings.at(text, i));
        }
        if (!isValid) {
            throw unexpected("invalid unicode escape code", at);
        }
        return (char) HexFormat.fromHexDigits(text, from + 2, from + 6);
    }

    private LuaError unexpected(String found, int offset) {
        return LuaError.library("Expected " + expected + " but found " + found + " at character " + (offset + 1));
    }
}
