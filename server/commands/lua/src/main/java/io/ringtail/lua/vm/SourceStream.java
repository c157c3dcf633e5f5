package io.ringtail.lua.vm;

import java.io.InputStream;
import java.util.List;

/**
 * Feeds source text to LuaJ, one token after the other. It charges the budget for the compiler's work, and remembers
 * the token for a syntax error. It also rewrites or refuses the tokens that LuaJ would treat otherwise than Redis.
 */
@SuppressWarnings("InputStreamSlowMultibyteRead") // LuaJ reads single bytes
final class SourceStream extends InputStream {
    /** An estimate of what the compiler allocates for a token, apart from its characters. */
    private static final int TOKEN_BYTES = 96;

    private static final int MAX_QUOTED_BYTES = 200;
    private static final List<String> OPERATORS = List.of("...", "..", "==", "~=", "<=", ">=");

    private final String text;
    private final String name;
    private final Budget budget;
    private final Workspace workspace;
    private final ConstantGuard guard = new ConstantGuard();

    /** Where the next piece begins. A piece is a token, a comment or one character of white space. */
    private int next;

    private String previous = "";
    private String written = "";

    /** What the compiler gets for the piece that the script has {@link #written}. */
    private String piece = "";

    private int delivered;
    private boolean hasEnded;

    /** Stands for the compiler's memory in a census. */
    private static final class Workspace extends HeapObject {
        long size;

        Workspace(Budget budget) {
            super(budget, 1024);
        }

        @Override
        long measure(Census census) {
            return size;
        }
    }

    SourceStream(String text, String name, Budget budget) {
        this.text = text;
        this.name = name;
        this.budget = budget;
        budget.scan(text.length());
        workspace = budget.hold(new Workspace(budget));
    }

    @Override
    public int read() {
        budget.step(2);
        if (delivered == piece.length()) {
            if (next > text.length()) {
                hasEnded = true;
                return -1;
            }
            advance();
        }
        return piece.charAt(delivered++);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The token that the compiler has read last. The compiler is one character ahead. */
    String lastToken() {
        String token = delivered > 1 ? written : previous;
        return hasEnded ? "<eof>" : token.substring(0, Math.min(token.length(), MAX_QUOTED_BYTES));
    }

    long line() {
        return 1 + text.chars().limit(next).filter(c -> c == '\n').count();
    }

    private void advance() {
        previous = written;
        delivered = 0;
        int from = next;
        int c = Strings.at(text, from);
        if (c < 0 || c == ' ') {
            // A space behind the text tells an error at the last token from an error at the end.
            written = " ";
            piece = written;
            next++;
            return;
        }
        if (c < ' ' && !Strings.isSpace(c)) {
            throw error("unexpected symbol near 'char(" + c + ")'");
        }
        boolean isNumeral = Strings.isDigit(c) || (c == '.' && Strings.isDigit(Strings.at(text, from + 1)));
        next = isNumeral ? numeralEnd(from) : pieceEnd(from, c);
        long size = Strings.isSpace(c) ? 0 : TOKEN_BYTES + 4L * (next - from);
        budget.allocate(size);
        workspace.size += size;
        written = text.substring(from, next);
        piece = isNumeral ? decimal(written) : allowNesting(written);
        if (!Strings.isSpace(c) && !written.startsWith("--")) {
            piece = guard.before(written, isNumeral).concat(piece);
        }
    }

    /** LuaJ refuses {@code [[} inside {@code [[ … ]]}. So such a string or comment gets longer brackets. */
    private String allowNesting(String token) {
        int start = token.startsWith("--") ? 2 : 0;
        if (!token.startsWith("[[", start) || !token.endsWith("]]") || token.indexOf("[[", start + 2) < 0) {
            return token;
        }
        String level = "=";
        while (token.contains("]" + level)) {
            budget.scan(token.length());
            level += level;
        }
        return token.substring(0, start + 1) + level + token.substring(start + 1, token.length() - 1) + level + "]";
    }

    private String decimal(String numeral) {
        Double value = Values.asNumber(numeral, budget);
        if (value == null) {
            throw error("malformed number near '" + numeral + "'");
        }
        if ((Strings.at(numeral, 1) | 0x20) != 'x') {
            return numeral;
        }
        return value.isInfinite() ? "1e999 " : value + " ";
    }

    private int numeralEnd(int at) {
        while (Strings.isDigit(Strings.at(text, at)) || Strings.at(text, at) == '.') {
            at++;
        }
        boolean hasSign = text.regionMatches(true, at, "e-", 0, 2) || text.regionMatches(true, at, "e+", 0, 2);
        return wordEnd(hasSign ? at + 2 : at);
    }

    private int pieceEnd(int from, int c) {
        if (c == '"' || c == '\'') {
            return quoteEnd(from + 1, c);
        }
        if (text.startsWith("--", from)) {
            int end = longBracketEnd(from + 2);
            return end > 0 ? end : lineEnd(from);
        }
        for (String operator : OPERATORS) {
            if (text.startsWith(operator, from)) {
                return from + operator.length();
            }
        }
        return Math.max(from + 1, c == '[' ? longBracketEnd(from) : wordEnd(from));
    }

    private int wordEnd(int at) {
        for (int c = Strings.at(text, at); Strings.isLetter(c) || Strings.isDigit(c) || c == '_'; ) {
            c = Strings.at(text, ++at);
        }
        return at;
    }

    private int lineEnd(int at) {
        while (at < text.length() && !Strings.isLineEnd(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private int quoteEnd(int at, int quote) {
        while (at < text.length() && !Strings.isLineEnd(text.charAt(at))) {
            char c = text.charAt(at++);
            if (c == quote) {
                break;
            }
            if (c == '\\') {
                at += text.startsWith("\r\n", at) || text.startsWith("\n\r", at) ? 2 : 1;
            }
        }
        return Math.min(at, text.length());
    }

    /** The end of {@code [==[ … ]==]}, or -1 if none begins here. */
    private int longBracketEnd(int from) {
        int at = from + 1;
        while (Strings.at(text, at) == '=') {
            at++;
        }
        if (Strings.at(text, from) != '[' || Strings.at(text, at) != '[') {
            return -1;
        }
        String closing = "]" + text.substring(from + 1, at) + "]";
        int end = text.indexOf(closing, at);
        return end < 0 ? text.length() : end + closing.length();
    }

    private LuaError error(String problem) {
        return LuaError.of(name + ":" + line() + ": " + problem);
    }
}
