package io.ringtail.lua.library;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Strings;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Finds a Lua pattern in a text, by backtracking. That may take exponential time, so every comparison costs a step.
 *
 * <p>A pattern has no alternatives, and only single characters repeat. So the only choice is how many characters a
 * repetition takes, and only repetitions recurse. A malformed part is an error when the search reaches it, as in Lua.
 */
final class PatternMatcher {
    private static final int MAX_CAPTURES = 32;
    private static final int MAX_REPETITIONS = 500;
    private static final int FAILED = -1;

    /** In place of the end of a capture {@code ()}, which yields a position. */
    private static final int POSITION = -1;

    private final Budget budget;
    private final String text;
    private final String pattern;
    private final boolean isAnchored;

    /** The start and the exclusive end of each capture. */
    private int[] bounds = new int[4];

    private int captureCount;

    /** A bit for each capture that has begun and not ended. */
    private int unfinished;

    private int start;
    private int end;

    PatternMatcher(Budget budget, String text, String pattern, boolean mayBeAnchored) {
        budget.scan(pattern.length());
        this.budget = budget;
        this.text = text;
        this.pattern = Strings.beforeZero(pattern);
        if (this.pattern.length() < pattern.length()) {
            budget.allocateString(this.pattern.length());
            budget.hold(this.pattern);
        }
        isAnchored = mayBeAnchored && pattern.startsWith("^");
    }

    boolean find(int from) {
        for (start = from; start <= (isAnchored ? from : text.length()); start++) {
            captureCount = 0;
            unfinished = 0;
            try {
                end = match(start, isAnchored ? 1 : 0, 0);
            } catch (StackOverflowError e) {
                throw LuaError.outOfStack();
            }
            if (end != FAILED) {
                return true;
            }
        }
        return false;
    }

    int start() {
        return start;
    }

    int end() {
        return end;
    }

    /** Where the search for the next match begins. */
    int nextStart() {
        return Math.max(end, start + 1);
    }

    String whole() {
        return budget.substring(text, start, end);
    }

    /** A pattern without captures has the whole match as capture 0. */
    Object capture(int index) {
        if (index == 0 && captureCount == 0) {
            return whole();
        }
        if (index >= captureCount || isUnfinished(index)) {
            throw LuaError.library(index >= captureCount ? "invalid capture index" : "unfinished capture");
        }
        if (bounds[2 * index + 1] == POSITION) {
            return bounds[2 * index] + 1.0;
        }
        return budget.substring(text, bounds[2 * index], bounds[2 * index + 1]);
    }

    Object[] captures() {
        return capturesBehind(0, Math.max(1, captureCount));
    }

    Object[] placeAndCaptures() {
        Object[] results = capturesBehind(2, captureCount);
        results[0] = start + 1.0;
        results[1] = (double) end;
        return results;
    }

    private Object[] capturesBehind(int offset, int count) {
        // Captures may overlap. A census does not see them yet, so there must be room for all at once.
        long size = 0;
        for (int i = 0; i < captureCount; i++) {
            size += Math.max(0, bounds[2 * i + 1] - bounds[2 * i]);
        }
        budget.allocate(size);
        Object[] results = new Object[offset + count];
        for (int i = 0; i < count; i++) {
            results[offset + i] = capture(i);
        }
        return results;
    }

    /** Matches the pattern from {@code item} on against the text from {@code at} on. Returns the end of the match. */
    private int match(int at, int item, int depth) {
        while (at != FAILED && item < pattern.length()) {
            budget.step(1);
            char c = pattern.charAt(item);
            int following = Strings.at(pattern, item + 1);
            if (c == '(') {
                open(at, following == ')');
                item += following == ')' ? 2 : 1;
            } else if (c == ')') {
                close(at);
                item++;
            } else if (c == '$' && following < 0) {
                return at == text.length() ? at : FAILED;
            } else if (c == '%' && following == 'b') {
                at = balanced(at, Strings.at(pattern, item + 2), Strings.at(pattern, item + 3));
                item += 4;
            } else if (c == '%' && following == 'f') {
                at = frontier(at, item + 2);
                item = itemEnd(item + 2);
            } else if (c == '%' && Strings.isDigit(following)) {
                at = backReference(at, following - '1');
                item += 2;
            } else {
                int itemEnd = itemEnd(item);
                int suffix = Strings.at(pattern, itemEnd);
                if (suffix == '*' || suffix == '+' || suffix == '-' || suffix == '?') {
                    return repeat(at, item, itemEnd, depth + 1);
                }
                at = accepts(item, itemEnd, Strings.at(text, at)) ? at + 1 : FAILED;
                item = itemEnd;
            }
        }
        return at;
    }

    private int repeat(int from, int item, int itemEnd, int depth) {
        if (depth > MAX_REPETITIONS) {
            throw LuaError.library("pattern too complex");
        }
        char suffix = pattern.charAt(itemEnd);
        boolean isLazy = suffix == '-';
        int at = from;
        while (!isLazy && (suffix != '?' || at == from) && accepts(item, itemEnd, Strings.at(text, at))) {
            at++;
        }
        int countBefore = captureCount;
        int unfinishedBefore = unfinished;
        for (int least = suffix == '+' ? from + 1 : from; at >= least; at += isLazy ? 1 : -1) {
            int matchEnd = match(at, itemEnd + 1, depth);
            if (matchEnd != FAILED || (isLazy && !accepts(item, itemEnd, Strings.at(text, at)))) {
                return matchEnd;
            }
            captureCount = countBefore;
            unfinished = unfinishedBefore;
        }
        return FAILED;
    }

    private void open(int at, boolean isPosition) {
        if (captureCount == MAX_CAPTURES) {
            throw LuaError.library("too many captures");
        }
        if (2 * captureCount == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * bounds.length);
        }
        bounds[2 * captureCount] = at;
        bounds[2 * captureCount + 1] = POSITION;
        unfinished |= isPosition ? 0 : 1 << captureCount;
        captureCount++;
    }

    private void close(int at) {
        if (unfinished == 0) {
            throw LuaError.library("invalid pattern capture");
        }
        int innermost = Integer.highestOneBit(unfinished);
        unfinished ^= innermost;
        bounds[2 * Integer.numberOfTrailingZeros(innermost) + 1] = at;
    }

    private boolean isUnfinished(int index) {
        return (unfinished & (1 << index)) != 0;
    }

    private int backReference(int at, int index) {
        if (index < 0 || index >= captureCount || isUnfinished(index)) {
            throw LuaError.library("invalid capture index");
        }
        int size = bounds[2 * index + 1] - bounds[2 * index];
        budget.scan(Math.max(0, size));
        return size >= 0 && text.regionMatches(at, text, bounds[2 * index], size) ? at + size : FAILED;
    }

    private int balanced(int from, int opening, int closing) {
        if (closing < 0) {
            throw LuaError.library("unbalanced pattern");
        }
        if (Strings.at(text, from) != opening) {
            return FAILED;
        }
        int open = 1;
        int at = from + 1;
        while (open > 0 && at < text.length()) {
            budget.step(1);
            char c = text.charAt(at++);
            if (c == closing) {
                open--;
            } else if (c == opening) {
                open++;
            }
        }
        return open == 0 ? at : FAILED;
    }

    private int frontier(int at, int set) {
        if (Strings.at(pattern, set) != '[') {
            throw LuaError.library("missing '[' after '%f' in pattern");
        }
        int setEnd = itemEnd(set);
        boolean wasInside = accepts(set, setEnd, at == 0 ? 0 : text.charAt(at - 1));
        return !wasInside && accepts(set, setEnd, Math.max(0, Strings.at(text, at))) ? at : FAILED;
    }

    /** The end of the item that matches one character: a literal, a class or a set. */
    private int itemEnd(int item) {
        char c = pattern.charAt(item);
        if (c == '%' && item + 1 == pattern.length()) {
            throw LuaError.library("malformed pattern (ends with '%')");
        }
        if (c != '[') {
            return item + (c == '%' ? 2 : 1);
        }
        int first = item + (Strings.at(pattern, item + 1) == '^' ? 2 : 1);
        for (int at = first; at < pattern.length(); at += pattern.charAt(at) == '%' ? 2 : 1) {
            if (at > first && pattern.charAt(at) == ']') {
                return at + 1;
            }
        }
        throw LuaError.library("malformed pattern (missing ']')");
    }

    private boolean accepts(int item, int itemEnd, int c) {
        budget.step(1 + (itemEnd - item) / 4);
        return c >= 0 && switch (pattern.charAt(item)) {
            case '.' -> true;
            case '%' -> isInClass(pattern.charAt(item + 1), c);
            case '[' -> pattern.charAt(item + 1) == '^'
                    ? !isInSet(item + 2, itemEnd - 1, c)
                    : isInSet(item + 1, itemEnd - 1, c);
            default -> pattern.charAt(item) == c;
        };
    }

    private boolean isInSet(int at, int to, int c) {
        boolean found = false;
        while (!found && at < to) {
            char member = pattern.charAt(at++);
            if (member == '%') {
                found = isInClass(pattern.charAt(at++), c);
            } else if (at + 1 < to && pattern.charAt(at) == '-') {
                found = c >= member && c <= pattern.charAt(at + 1);
                at += 2;
            } else {
                found = c == member;
            }
        }
        return found;
    }

    private static boolean isInClass(int name, int c) {
        return switch (name) {
            case 'a' -> Strings.isLetter(c);
            case 'c' -> c < ' ' || c == 127;
            case 'd' -> Strings.isDigit(c);
            case 'l' -> c >= 'a' && c <= 'z';
            case 'p' -> c > ' ' && c < 127 && !isInClass('w', c);
            case 's' -> Strings.isSpace(c);
            case 'u' -> c >= 'A' && c <= 'Z';
            case 'w' -> Strings.isLetter(c) || Strings.isDigit(c);
            case 'x' -> HexFormat.isHexDigit(c);
            case 'z' -> c == 0;
            case 'A', 'C', 'D', 'L', 'P', 'S', 'U', 'W', 'X', 'Z' -> !isInClass(name | 0x20, c);
            default -> c == name;
        };
    }
}
