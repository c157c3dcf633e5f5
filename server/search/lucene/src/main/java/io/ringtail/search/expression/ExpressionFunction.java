package io.ringtail.search.expression;

import io.ringtail.search.error.SearchException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The functions of expressions: their names, their numbers of arguments, and where each is computed. Pure. */
enum ExpressionFunction {
    EXISTS(1, 1, call -> Datum.of(!(call.first() instanceof Datum.Absent))),
    CASE(3, 3, _ -> {
        throw new AssertionError("the evaluator runs only one branch of case()");
    }),
    TO_NUMBER(1, 1, call -> Datum.of(InfixOperator.number(call.first()))),
    TO_STR(1, 1, call -> Datum.of(TextFunctions.printed(call.first()))),
    ABS(1, 1, call -> Datum.of(Math.abs(call.first().toNumber()))),
    CEIL(1, 1, call -> Datum.of(Math.ceil(call.first().toNumber()))),
    FLOOR(1, 1, call -> Datum.of(Math.floor(call.first().toNumber()))),
    EXP(1, 1, call -> Datum.of(StrictMath.exp(call.first().toNumber()))),
    LOG(1, 1, call -> Datum.of(StrictMath.log(call.first().toNumber()))),
    LOG2(1, 1, call -> Datum.of(log2(call.first().toNumber()))),
    SQRT(1, 1, call -> Datum.of(Math.sqrt(call.first().toNumber()))),
    UPPER(1, 1, call -> TextFunctions.changeCase(call.first(), 'a', 'A', call.meter)),
    LOWER(1, 1, call -> TextFunctions.changeCase(call.first(), 'A', 'a', call.meter)),
    STRLEN(1, 1, call -> Datum.of(call.text(0).length)),
    STARTSWITH(2, 2, call -> Datum.of(TextFunctions.startsWith(call.text(0), call.text(1)))),
    CONTAINS(2, 2, call -> Datum.of(TextFunctions.occurrences(call.text(0), call.text(1), call.meter.allowance))),
    SUBSTR(3, 3, call -> TextFunctions.substring(call.text(0), call.whole(1), call.whole(2), call.meter)),
    FORMAT(1, Integer.MAX_VALUE, call -> TextFunctions.format(call.text(0), call.arguments, call.meter)),
    SPLIT(1, 3, call -> TextFunctions.split(call.text(0), call.textOr(1, ","), call.textOr(2, " "), call.meter)),
    TIMEFMT(1, 2, call -> formatTime(call.first().toNumber(), call.textOr(1, Strftime.USUAL_FORMAT), call.meter)),
    PARSETIME(1, 2, call -> Strptime.parse(call.text(0), call.textOr(1, Strftime.USUAL_FORMAT))),
    MINUTE(1, 1, call -> ofTime(call, time -> seconds(time.truncatedTo(ChronoUnit.MINUTES)))),
    HOUR(1, 1, call -> ofTime(call, time -> seconds(time.truncatedTo(ChronoUnit.HOURS)))),
    DAY(1, 1, call -> ofTime(call, time -> seconds(time.truncatedTo(ChronoUnit.DAYS)))),
    MONTH(
            1,
            1,
            call -> ofTime(
                    call, time -> seconds(time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1)))),
    DAYOFWEEK(1, 1, call -> ofTime(call, time -> time.getDayOfWeek().getValue() % 7)),
    DAYOFMONTH(1, 1, call -> ofTime(call, LocalDateTime::getDayOfMonth)),
    DAYOFYEAR(1, 1, call -> ofTime(call, time -> time.getDayOfYear() - 1)),
    MONTHOFYEAR(1, 1, call -> ofTime(call, time -> time.getMonthValue() - 1)),
    YEAR(1, 1, call -> ofTime(call, LocalDateTime::getYear)),
    GEODISTANCE(2, 4, call -> Datum.of(GreatCircle.meters(call.arguments)));

    /** About a billion years, which is the range of {@link LocalDateTime}. */
    private static final double EPOCH_SECONDS_MAX = 3e16;

    private final int argumentsMin;
    private final int argumentsMax;

    @SuppressWarnings("ImmutableEnumChecker") // the bodies are pure
    private final Function<Invocation, Datum> body;

    ExpressionFunction(int argumentsMin, int argumentsMax, Function<Invocation, Datum> body) {
        this.argumentsMin = argumentsMin;
        this.argumentsMax = argumentsMax;
        this.body = body;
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
        return body.apply(new Invocation(name(), arguments, meter));
    }

    private record Invocation(String name, List<Datum> arguments, WorkMeter meter) {
        Datum first() {
            return arguments.getFirst();
        }

        /** A number serves as a string, because a field of a hash is both. */
        byte[] text(int index) {
            Datum argument = arguments.get(index);
            if (argument instanceof Datum.Absent || argument instanceof Datum.Items) {
                throw new SearchException("Invalid type for an argument of function '" + name().toLowerCase(Locale.ROOT)
                        + "'. Expected a string");
            }
            return TextFunctions.printed(argument);
        }

        byte[] textOr(int index, String standard) {
            return index < arguments.size() ? text(index) : standard.getBytes(StandardCharsets.US_ASCII);
        }

        int whole(int index) {
            return (int) InfixOperator.number(arguments.get(index));
        }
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
    private static Datum ofTime(Invocation call, ToLongFunction<LocalDateTime> part) {
        double epochSeconds = call.first().toNumber();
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
