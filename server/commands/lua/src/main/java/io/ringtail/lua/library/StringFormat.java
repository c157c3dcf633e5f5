package io.ringtail.lua.library;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Numbers;
import io.ringtail.lua.vm.Strings;
import java.util.Locale;

/** One call of {@code string.format}, whose conversions are those of C's {@code printf}. */
final class StringFormat {
    private static final String FLAGS = "-+ #0";

    /** Without a precision, {@code %s} keeps the zero bytes of a string that has at least this size. */
    private static final int VERBATIM_BYTES = 100;

    private final Arguments call;
    private final String format;
    private final Buffer out;
    private int at;

    // The current conversion. The precision is -1 if it has none.
    private String flags = "";
    private int width;
    private int precision;

    private StringFormat(Arguments call) {
        this.call = call;
        format = call.string(1);
        out = Buffer.open(call.budget());
    }

    static String format(Arguments call) {
        return new StringFormat(call).run();
    }

    private String run() {
        int argument = 1;
        while (at < format.length()) {
            char c = format.charAt(at++);
            if (c != '%' || skip('%')) {
                out.add(c);
            } else {
                argument++;
                call.check(argument <= call.count(), argument, "no value");
                readModifiers();
                convert(Strings.at(format, at++), argument);
            }
        }
        return out.finish();
    }

    private boolean skip(char c) {
        boolean isNext = Strings.at(format, at) == c;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private void readModifiers() {
        int from = at;
        while (FLAGS.indexOf(Strings.at(format, at)) >= 0) {
            if (++at - from > FLAGS.length()) {
                throw LuaError.library("invalid format (repeated flags)");
            }
        }
        flags = format.substring(from, at);
        width = readNumber();
        precision = skip('.') ? readNumber() : -1;
    }

    private int readNumber() {
        int number = 0;
        for (int digits = 0; Strings.isDigit(Strings.at(format, at)); digits++) {
            if (digits == 2) {
                throw LuaError.library("invalid format (width or precision too long)");
            }
            number = number * 10 + format.charAt(at++) - '0';
        }
        return number;
    }

    private void convert(int style, int argument) {
        switch (style) {
            case 'c' -> pad("", Strings.beforeZero(Character.toString(call.integer(argument) & 0xff)), false);
            case 'd', 'i' -> {
                long value = Numbers.toLong(call.number(argument));
                pad(sign(value < 0), digits(value < 0 ? -value : value, 10), precision < 0);
            }
            case 'o', 'u', 'x', 'X' -> unsigned((char) style, Numbers.toUnsignedLong(call.number(argument)));
            case 'e', 'E', 'f', 'g', 'G' -> floating((char) style, call.number(argument));
            case 'q' -> quote(call.string(argument));
            case 's' -> string(call.string(argument));
            default -> throw LuaError.library(
                    "invalid option '%" + (style > 0 ? Character.toString(style) : "") + "' to 'format'");
        }
    }

    private void unsigned(char style, long value) {
        int radix = switch (style) {
            case 'o' -> 8;
            case 'u' -> 10;
            default -> 16;
        };
        String digits = digits(value, radix);
        String prefix = "";
        if (flags.contains("#") && radix == 16 && value != 0) {
            prefix = "0" + style;
        } else if (flags.contains("#") && radix == 8 && !digits.startsWith("0")) {
            prefix = "0";
        }
        pad(prefix, inCaseOf(style, digits), precision < 0);
    }

    private String digits(long value, int radix) {
        String digits = value == 0 && precision == 0 ? "" : Long.toUnsignedString(value, radix);
        return "0".repeat(Math.max(0, precision - digits.length())).concat(digits);
    }

    private void floating(char style, double value) {
        call.budget().step(Numbers.formatSteps(value));
        String text = Numbers.magnitude(
                value, Character.toLowerCase(style), precision < 0 ? 6 : precision, flags.contains("#"));
        pad(sign(Numbers.isNegative(value)), inCaseOf(style, text), Double.isFinite(value));
    }

    private static String inCaseOf(char style, String text) {
        return Character.isUpperCase(style) ? text.toUpperCase(Locale.ROOT) : text;
    }

    private String sign(boolean isNegative) {
        if (isNegative || flags.contains("+")) {
            return isNegative ? "-" : "+";
        }
        return flags.contains(" ") ? " " : "";
    }

    private void string(String text) {
        String shown = precision >= 0 && precision < text.length() ? text.substring(0, precision) : text;
        pad("", shown.length() >= VERBATIM_BYTES ? shown : Strings.beforeZero(shown), false);
    }

    private void quote(String text) {
        out.add('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\', '\n' -> out.add('\\').add(c);
                case '\r' -> out.add("\\r");
                case 0 -> out.add("\\000");
                default -> out.add(c);
            }
        }
        out.add('"');
    }

    private void pad(String prefix, String text, boolean allowsZeros) {
        int missing = Math.max(0, width - prefix.length() - text.length());
        if (flags.contains("-")) {
            out.add(prefix).add(text).add(" ".repeat(missing));
        } else if (allowsZeros && flags.contains("0")) {
            out.add(prefix).add("0".repeat(missing)).add(text);
        } else {
            out.add(" ".repeat(missing)).add(prefix).add(text);
        }
    }
}
