package io.ringtail.search.expression;

import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.List;

/**
 * Reads one time as C's {@code strptime} does in UTC and the POSIX locale. Text behind the format is ignored, and a
 * field that the format lacks is zero as in a {@code struct tm}. Confined to one call of {@link #parse}.
 */
final class Strptime {
    private static final List<String> HALVES_OF_DAY = List.of("AM", "PM");

    /** A longer format or text is no time. */
    private static final int SIZE_MAX = 4096;

    private final String text;
    private int offset;
    private boolean hasFailed;

    private int year = 1900;
    private int month = 1;
    private int day;
    private int hour;
    private int afternoonHours;
    private int minute;
    private int second;
    private int zoneSeconds;

    private Strptime(String text) {
        this.text = text;
    }

    /** Seconds since 1970, or null if the text does not fit the format. */
    static Datum parse(byte[] text, byte[] format) {
        if (text.length > SIZE_MAX || format.length > SIZE_MAX) {
            return Datum.Absent.NULL;
        }
        Strptime time = new Strptime(new String(text, StandardCharsets.ISO_8859_1));
        time.read(new String(format, StandardCharsets.ISO_8859_1));
        return time.hasFailed ? Datum.Absent.NULL : Datum.of((double) time.epochSeconds());
    }

    private long epochSeconds() {
        long days = LocalDate.of(year, month, 1).toEpochDay() + day - 1;
        return ((days * 24 + hour + afternoonHours) * 60 + minute) * 60 + second - zoneSeconds;
    }

    private void read(String format) {
        for (int i = 0; i < format.length() && !hasFailed; i++) {
            char next = format.charAt(i);
            if (next == '%' && i + 1 < format.length()) {
                convert(format.charAt(++i));
            } else if (Character.isWhitespace(next)) {
                skipBlanks();
            } else {
                hasFailed = !takes(next);
            }
        }
    }

    private void convert(char conversion) {
        String expansion = Strftime.expansion(conversion);
        if (expansion != null) {
            read(expansion);
            return;
        }
        switch (conversion) {
            case 'a', 'A' -> name(Strftime.DAYS);
            case 'b', 'B', 'h' -> month = name(Strftime.MONTHS) + 1;
            case 'd', 'e' -> day = number(2, 1, 31);
            case 'H', 'k' -> hour = number(2, 0, 23);
            case 'I', 'l' -> hour = number(2, 1, 12) % 12;
            case 'j' -> {
                month = 1;
                day = number(3, 1, 366);
            }
            case 'm' -> month = number(2, 1, 12);
            case 'M' -> minute = number(2, 0, 59);
            case 'n', 't' -> skipBlanks();
            case 'p' -> afternoonHours = name(HALVES_OF_DAY) * 12;
            case 'S' -> second = number(2, 0, 61);
            case 'u' -> number(1, 1, 7);
            case 'w' -> number(1, 0, 6);
            // POSIX puts the years from 69 on in the twentieth century.
            case 'y' -> year = (number(2, 0, 99) + 31) % 100 + 1969;
            case 'Y' -> year = number(4, 0, 9999);
            case 'z' -> zone();
            case 'Z' -> name(List.of("GMT", "UTC"));
            case '%' -> hasFailed = !takes('%');
            default -> hasFailed = true;
        }
    }

    private void zone() {
        if (takes('Z')) {
            return;
        }
        int sign = takes('-') ? -1 : 1;
        hasFailed |= sign > 0 && !takes('+');
        int hours = number(2, 0, 23);
        int minutes = takes(':') || isAtDigit() ? number(2, 0, 59) : 0;
        zoneSeconds = sign * (hours * 60 + minutes) * 60;
    }

    private int number(int digitsMax, int min, int max) {
        skipBlanks();
        int start = offset;
        int number = 0;
        while (offset - start < digitsMax && isAtDigit()) {
            number = number * 10 + text.charAt(offset++) - '0';
        }
        hasFailed |= offset == start || number < min || number > max;
        return number;
    }

    /** The index of the name that stands here, in full or shortened. */
    private int name(List<String> names) {
        for (int index = 0; index < names.size(); index++) {
            String name = names.get(index);
            for (int size : new int[] {name.length(), Strftime.SHORT_NAME_SIZE}) {
                if (text.regionMatches(true, offset, name, 0, size)) {
                    offset += size;
                    return index;
                }
            }
        }
        hasFailed = true;
        return 0;
    }

    private boolean isAtDigit() {
        return offset < text.length() && text.charAt(offset) >= '0' && text.charAt(offset) <= '9';
    }

    private boolean takes(char expected) {
        boolean isThere = offset < text.length() && text.charAt(offset) == expected;
        offset += isThere ? 1 : 0;
        return isThere;
    }

    private void skipBlanks() {
        while (offset < text.length() && Character.isWhitespace(text.charAt(offset))) {
            offset++;
        }
    }
}
