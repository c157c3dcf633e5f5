package io.ringtail.search.expression;

import io.ringtail.search.error.SearchException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The functions of expressions: their names, their numbers of arguments, and where each is computed. Pure. */
enum ExpressionFunction {
    EXISTS(1, 1),
    CASE(3, 3),
    TO_NUMBER(1, 1),
    TO_STR(1, 1),
    ABS(1, 1),
    CEIL(1, 1),
    FLOOR(1, 1),
    EXP(1, 1),
    LOG(1, 1),
    LOG2(1, 1),
    SQRT(1, 1),
    UPPER(1, 1),
    LOWER(1, 1),
    STRLEN(1, 1),
    STARTSWITH(2, 2),
    CONTAINS(2, 2),
    SUBSTR(3, 3),
    FORMAT(1, Integer.MAX_VALUE),
    SPLIT(1, 3),
    TIMEFMT(1, 2),
    PARSETIME(1, 2),
    MINUTE(1, 1),
    HOUR(1, 1),
    DAY(1, 1),
    MONTH(1, 1),
    DAYOFWEEK(1, 1),
    DAYOFMONTH(1, 1),
    DAYOFYEAR(1, 1),
    MONTHOFYEAR(1, 1),
    YEAR(1, 1),
    GEODISTANCE(2, 4);

    private static final String TIME_FORMAT = "%FT%TZ";

    /** About a billion years, which is the range of {@link LocalDateTime}. */
    private static final double EPOCH_SECONDS_MAX = 3e16;

    private final int argumentsMin;
    private final int argumentsMax;

    ExpressionFunction(int argumentsMin, int argumentsMax) {
        this.argumentsMin = argumentsMin;
        this.argumentsMax = argumentsMax;
    }

    static @Nullable ExpressionFunction named(String name) {
        for (ExpressionFunction function : values()) {
            if (function.name().equalsIgnoreCase(name)) {
                return function;
            }
        }
        return null;
    }

    boolean takes(int argumentCount) {
        return argumentCount >= argumentsMin && argumentCount <= argumentsMax;
    }

    /** Whether the function is called with a missing argument. The result of any other function is then missing too. */
    boolean takesMissing() {
        return this == EXISTS || this == FORMAT;
    }

    Datum apply(List<Datum> arguments, WorkMeter meter) {
        Datum first = arguments.getFirst();
        return switch (this) {
            case EXISTS -> Datum.of(!(first instanceof Datum.Absent));
            case CASE -> throw new AssertionError("the evaluator runs only one branch of case()");
            case TO_NUMBER -> Datum.of(InfixOperator.number(first));
            case TO_STR -> Datum.of(TextFunctions.printed(first));
            case ABS -> Datum.of(Math.abs(first.toNumber()));
            case CEIL -> Datum.of(Math.ceil(first.toNumber()));
            case FLOOR -> Datum.of(Math.floor(first.toNumber()));
            case EXP -> Datum.of(StrictMath.exp(first.toNumber()));
            case LOG -> Datum.of(StrictMath.log(first.toNumber()));
            case LOG2 -> Datum.of(log2(first.toNumber()));
            case SQRT -> Datum.of(Math.sqrt(first.toNumber()));
            case UPPER -> TextFunctions.changeCase(first, 'a', 'A', meter);
            case LOWER -> TextFunctions.changeCase(first, 'A', 'a', meter);
            case STRLEN -> Datum.of(text(first).length);
            case STARTSWITH -> Datum.of(TextFunctions.startsWith(text(first), text(arguments.get(1))));
            case CONTAINS -> Datum.of(TextFunctions.occurrences(text(first), text(arguments.get(1)), meter));
            case SUBSTR ->
                TextFunctions.substring(text(first), whole(arguments.get(1)), whole(arguments.get(2)), meter);
            case FORMAT -> TextFunctions.format(text(first), arguments.subList(1, arguments.size()), meter);
            case SPLIT -> TextFunctions.split(text(first), textOr(arguments, 1, ","), textOr(arguments, 2, " "), meter);
            case TIMEFMT -> formatTime(first.toNumber(), textOr(arguments, 1, TIME_FORMAT), meter);
            case PARSETIME -> Strptime.parse(text(first), textOr(arguments, 1, TIME_FORMAT));
            case MINUTE -> ofTime(first, time -> seconds(time.truncatedTo(ChronoUnit.MINUTES)));
            case HOUR -> ofTime(first, time -> seconds(time.truncatedTo(ChronoUnit.HOURS)));
            case DAY -> ofTime(first, time -> seconds(time.truncatedTo(ChronoUnit.DAYS)));
            case MONTH ->
                ofTime(first, time -> seconds(time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1)));
            case DAYOFWEEK -> ofTime(first, time -> time.getDayOfWeek().getValue() % 7);
            case DAYOFMONTH -> ofTime(first, LocalDateTime::getDayOfMonth);
            case DAYOFYEAR -> ofTime(first, time -> time.getDayOfYear() - 1);
            case MONTHOFYEAR -> ofTime(first, time -> time.getMonthValue() - 1);
            case YEAR -> ofTime(first, LocalDateTime::getYear);
            case GEODISTANCE -> Datum.of(GreatCircle.meters(arguments));
        };
    }

    /** A number serves as a string, because a field of a hash is both. */
    private byte[] text(Datum argument) {
        if (argument instanceof Datum.Absent || argument instanceof Datum.Items) {
            throw new SearchException("Invalid type for an argument of function '" + name().toLowerCase(Locale.ROOT)
                    + "'. Expected a string");
        }
        return TextFunctions.printed(argument);
    }

    private byte[] textOr(List<Datum> arguments, int index, String standard) {
        return index < arguments.size() ? text(arguments.get(index)) : standard.getBytes(StandardCharsets.US_ASCII);
    }

    private static int whole(Datum argument) {
        return (int) InfixOperator.number(argument);
    }

    /** Exact for powers of two, which a quotient of logarithms is not. */
    private static double log2(double number) {
        int exponent = Math.getExponent(number);
        boolean isPowerOfTwo = Double.isFinite(number) && number == Math.scalb(1.0, exponent);
        return isPowerOfTwo ? exponent : StrictMath.log(number) / StrictMath.log(2);
    }

    private static Datum formatTime(double epochSeconds, byte[] format, WorkMeter meter) {
        return Math.abs(epochSeconds) <= EPOCH_SECONDS_MAX && format.length > 0
                ? Datum.of(Strftime.format(time(epochSeconds), format, meter))
                : Datum.Absent.NULL;
    }

    /** As in Redis, a time before 1970 has no parts. */
    private static Datum ofTime(Datum argument, ToLongFunction<LocalDateTime> part) {
        double epochSeconds = argument.toNumber();
        return epochSeconds >= 0 && epochSeconds <= EPOCH_SECONDS_MAX
                ? Datum.of((double) part.applyAsLong(time(epochSeconds)))
                : Datum.Absent.NULL;
    }

    private static LocalDateTime time(double epochSeconds) {
        return LocalDateTime.ofEpochSecond((long) epochSeconds, 0, ZoneOffset.UTC);
    }

    private static long seconds(LocalDateTime time) {
        return time.toEpochSecond(ZoneOffset.UTC);
    }
}
