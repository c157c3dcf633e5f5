package io.ringtail.search.expression;

import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats a time as C's {@code strftime} does in UTC and the POSIX locale. Pure but for the meter. */
final class Strftime {
    static final List<String> DAYS =
            List.of("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday");
    static final List<String> MONTHS = List.of(
            "January February March April May June July August September October November December".split(" ", -1));
    static final int SHORT_NAME_SIZE = 3;
    static final String USUAL_FORMAT = "%FT%TZ";

    private Strftime() {}

    static byte[] format(LocalDateTime time, byte[] format, WorkMeter meter) {
        meter.build(format.length);
        // This charset maps each byte to one char and back, so any other text in the format stays as it is.
        return format(time, new String(format, StandardCharsets.ISO_8859_1), meter)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The format that a conversion is short for, or null. */
    static @Nullable String expansion(char conversion) {
        return switch (conversion) {
            case 'c' -> "%a %b %e %H:%M:%S %Y";
            case 'D', 'x' -> "%m/%d/%y";
            case 'F' -> "%Y-%m-%d";
            case 'r' -> "%I:%M:%S %p";
            case 'R' -> "%H:%M";
            case 'T', 'X' -> "%H:%M:%S";
            default -> null;
        };
    }

    private static String format(LocalDateTime time, String format, WorkMeter meter) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < format.length(); i++) {
            if (format.charAt(i) != '%' || i + 1 == format.length()) {
                text.append(format.charAt(i));
                continue;
            }
            char conversion = format.charAt(++i);
            String expansion = expansion(conversion);
            if (expansion != null) {
                text.append(format(time, expansion, meter));
            } else {
                String field = field(time, conversion);
                meter.build(field.length());
                text.append(field);
            }
        }
        return text.toString();
    }

    private static String field(LocalDateTime time, char conversion) {
        int weekday = time.getDayOfWeek().getValue();
        return switch (conversion) {
            case 'a' -> DAYS.get(weekday - 1).substring(0, SHORT_NAME_SIZE);
            case 'A' -> DAYS.get(weekday - 1);
            case 'b', 'h' -> MONTHS.get(time.getMonthValue() - 1).substring(0, SHORT_NAME_SIZE);
            case 'B' -> MONTHS.get(time.getMonthValue() - 1);
            case 'C' -> padded(Math.floorDiv(time.getYear(), 100), 2, '0');
            case 'd' -> padded(time.getDayOfMonth(), 2, '0');
            case 'e' -> padded(time.getDayOfMonth(), 2, ' ');
            case 'g' -> padded(Math.floorMod(time.get(IsoFields.WEEK_BASED_YEAR), 100), 2, '0');
            case 'G' -> Integer.toString(time.get(IsoFields.WEEK_BASED_YEAR));
            case 'H' -> padded(time.getHour(), 2, '0');
            case 'I' -> padded((time.getHour() + 11) % 12 + 1, 2, '0');
            case 'j' -> padded(time.getDayOfYear(), 3, '0');
            case 'k' -> padded(time.getHour(), 2, ' ');
            case 'l' -> padded((time.getHour() + 11) % 12 + 1, 2, ' ');
            case 'm' -> padded(time.getMonthValue(), 2, '0');
            case 'M' -> padded(time.getMinute(), 2, '0');
            case 'n' -> "\n";
            case 'p' -> time.getHour() < 12 ? "AM" : "PM";
            case 'P' -> time.getHour() < 12 ? "am" : "pm";
            case 's' -> Long.toString(time.toEpochSecond(ZoneOffset.UTC));
            case 'S' -> padded(time.getSecond(), 2, '0');
            case 't' -> "\t";
            case 'u' -> Integer.toString(weekday);
            case 'U' -> padded((time.getDayOfYear() + 6 - weekday % 7) / 7, 2, '0');
            case 'V' -> padded(time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2, '0');
            case 'w' -> Integer.toString(weekday % 7);
            case 'W' -> padded((time.getDayOfYear() + 7 - weekday) / 7, 2, '0');
            case 'y' -> padded(Math.floorMod(time.getYear(), 100), 2, '0');
            case 'Y' -> Integer.toString(time.getYear());
            case 'z' -> "+0000";
            case 'Z' -> "GMT";
            case '%' -> "%";
            default -> "%" + conversion;
        };
    }

    private static String padded(int number, int width, char padding) {
        String digits = Integer.toString(number);
        return String.valueOf(padding).repeat(Math.max(0, width - digits.length())) + digits;
    }
}
