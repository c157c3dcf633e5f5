package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtin;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Machine;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import org.jspecify.annotations.Nullable;

/** The functions of {@code string} that search: {@code find}, {@code match}, {@code gmatch} and {@code gsub}. */
final class PatternFunctions {
    private PatternFunctions() {}

    static @Nullable Object search(Arguments call, boolean tellsPlace) {
        String text = call.string(1);
        String pattern = call.string(2);
        int from = Math.max(0, StringLibrary.position(call, 3, 1, text) - 1);
        call.budget().step(pattern.length());
        if (tellsPlace && (Values.isTrue(call.get(4)) || isLiteral(pattern))) {
            int start = indexOf(text, pattern, from, call.budget());
            return start < 0 ? null : new Object[] {start + 1.0, (double) (start + pattern.length())};
        }
        PatternMatcher matcher = new PatternMatcher(call.budget(), text, pattern, true);
        if (!matcher.find(from)) {
            return null;
        }
        return tellsPlace ? matcher.placeAndCaptures() : matcher.captures();
    }

    private static boolean isLiteral(String pattern) {
        for (int i = 0; Strings.at(pattern, i) > 0; i++) {
            if ("^$*+?.([%-".indexOf(pattern.charAt(i)) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Java's own search may take quadratic time, and cannot be aborted. */
    private static int indexOf(String text, String part, int from, Budget budget) {
        for (int at = from; at <= text.length() - part.length(); at++) {
            int same = 0;
            while (same < part.length() && text.charAt(at + same) == part.charAt(same)) {
                same++;
            }
            budget.scan(same);
            if (same == part.length()) {
                return at;
            }
        }
        return -1;
    }

    static Builtin iterate(Arguments call) {
        String text = call.string(1);
        String pattern = call.string(2);
        int[] from = {0};
        Builtin.Body next = step -> {
            PatternMatcher matcher = new PatternMatcher(step.budget(), text, pattern, false);
            if (!matcher.find(from[0])) {
                return Values.none();
            }
            from[0] = matcher.nextStart();
            return matcher.captures();
        };
        return new Builtin(call.budget(), next, text, pattern);
    }

    static Object substitute(Arguments call) {
        String text = call.string(1);
        String pattern = call.string(2);
        int limit = Math.min(call.integer(4, Integer.MAX_VALUE), pattern.startsWith("^") ? 1 : Integer.MAX_VALUE);
        Object replacement = call.get(3);
        String template = Values.asString(replacement);
        call.check(template != null || replacement instanceof Table || Values.isFunction(replacement), 3,
                "string/function/table expected");
        PatternMatcher matcher = new PatternMatcher(call.budget(), text, pattern, true);
        Buffer out = Buffer.open(call.budget());
        int copied = 0;
        int count = 0;
        for (int from = 0; count < limit && matcher.find(from); from = matcher.nextStart()) {
            out.add(text, copied, matcher.start());
            if (template != null) {
                expand(template, matcher, out);
            } else {
                out.add(lookUp(call.machine(), replacement, matcher));
            }
            copied = matcher.end();
            count++;
        }
        return new Object[] {out.add(text, copied, text.length()).finish(), (double) count};
    }

    private static void expand(String template, PatternMatcher matcher, Buffer out) {
        int at = 0;
        while (at < template.length()) {
            boolean isEscaped = template.charAt(at) == '%';
            at += isEscaped ? 2 : 1;
            int c = Math.max(0, Strings.at(template, at - 1));
            if (isEscaped && Strings.isDigit(c)) {
                out.add(c == '0' ? matcher.whole() : Values.describe(matcher.capture(c - '1')));
            } else {
                out.add(c);
            }
        }
    }

    private static String lookUp(Machine machine, @Nullable Object replacement, PatternMatcher matcher) {
        Object value = replacement instanceof Table table
                ? machine.operators().index(table, matcher.capture(0))
                : machine.call(replacement, matcher.captures());
        String text = Values.isTrue(value) ? Values.asString(value) : matcher.whole();
        if (text == null) {
            throw LuaError.library("invalid replacement value (a " + Values.typeOf(value) + ")");
        }
        return text;
    }
}
