package io.ringtail.search.expression;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Expressions from their text to their value. In the tables, each line is an expression, an arrow and the result. */
class EvaluatorTest {
    private static final List<String> NAMES = List.of("n", "s", "gone", "a-b");

    private static String evaluate(String text, Datum string, Allowance allowance) {
        ExpressionNode expression = ExpressionParser.parse(
                text.getBytes(UTF_8),
                name -> Math.max(0, NAMES.indexOf(name)),
                name -> name.equals("p") ? "7".getBytes(UTF_8) : null);
        Datum[] row = {Datum.of(4), string, Datum.Absent.MISSING, Datum.of(9)};
        return show(new Evaluator(allowance).evaluate(expression, row));
    }

    private static String evaluate(String text) {
        try {
            return evaluate(text, Datum.of("Hello".getBytes(UTF_8)), Allowance.UNLIMITED);
        } catch (SearchException refused) {
            return refused.getMessage();
        }
    }

    private static String show(Datum value) {
        return switch (value) {
            case Datum.Absent absent -> absent.name();
            case Datum.Numeric number -> new String(NumberSpelling.format(number.value()), UTF_8);
            case Datum.Text text -> "'" + new String(text.bytes(), UTF_8) + "'";
            case Datum.Items items ->
                items.elements().stream().map(EvaluatorTest::show).toList().toString();
        };
    }

    private static void check(String table) {
        List<String> actual = table.lines()
                .map(line -> line.substring(0, line.indexOf(" -> ")))
                .map(text -> text + " -> " + evaluate(text))
                .toList();
        assertThat(actual).containsExactlyElementsOf(table.lines().toList());
    }

    @Test
    void operatorsBindAsInC() {
        check("""
            1+2*3 -> 7
            2*3+1<8 -> 1
            10-3-2 -> 5
            @n-1 -> 3
            2*3^2 -> 18
            2^3^2 -> 512
            -2^2 -> 4
            1||0&&0 -> 1
            3>2>1 -> 0
            !0+1 -> 2
            @a\\-b + $p -> 16
            """);
    }

    @Test
    void numbersAreComputedAndSpeltAsInRedis() {
        check("""
            (-1)-(3.14) -> -4.14
            1/3 -> 0.333333333333
            0*-1 -> 0
            1/0 -> nan
            (+inf)+(-inf) -> nan
            (-1)^(+inf) -> 1
            1^(1/0) -> 1
            7.9%2.9 -> 1
            7%0 -> nan
            637387878524969984*10 -> 6373878785249699840
            2^63 -> 9.22337203685e+18
            -9223372036854775808 -> -9223372036854775808
            1e-7 -> 1e-07
            0.0001 -> 0.0001
            999999999999.9 -> 1e+12
            '1.5e1'*2 -> 30
            '1d'*2 -> Could not convert value to a number
            abs('') -> nan
            log(0) -> -inf
            log2(2^29) == 29 -> 1
            sqrt(@n)+ceil(.5)+floor(1.5)+exp(0) -> 5
            """);
    }

    @Test
    void aNumberConvertsTheOtherSideOfAComparison() {
        check("""
            '10'<'9' -> 1
            '10'<9 -> 0
            0=='' -> 0
            ''<0 -> 1
            1/0==5 -> 1
            lower(1)==lower(2) -> 1
            lower(1)<-inf -> 1
            split('a')=='' -> 1
            split('a,b')==split('a, b') -> 1
            '0'&&1/0 -> 1
            ''||split('') -> 0
            """);
    }

    @Test
    void aMissingPropertySpreadsUnlessItIsGuarded() {
        check("""
            @gone+1 -> MISSING
            !@gone -> MISSING
            upper(@gone) -> MISSING
            @gone&&1 -> MISSING
            @gone||0 -> MISSING
            @gone||1 -> 1
            exists(@gone)&&@gone>1 -> 0
            case(exists(@gone),@gone,'none') -> 'none'
            case(1,2,'a'*2) -> 2
            case(@gone,1,2) -> MISSING
            """);
    }

    @Test
    void stringFunctionsCountBytes() {
        check("""
            UPPER(@s) -> 'HELLO'
            lower("É'Z\\"") -> 'É'z"'
            upper(3) -> NULL
            strlen('é') -> 2
            startswith(@s,'He')+startswith('','a') -> 1
            contains('banana','an') -> 2
            contains(@s,'') -> 6
            substr(@s,1,100) -> 'ello'
            substr(@s,-3,-1) -> 'll'
            substr(@s,-100,2) -> ''
            substr(@s,1,inf) -> 'ello'
            format('%s|%s|%s%%',@s,@gone,1.5) -> 'Hello|(null)|1.5%'
            format('%s') -> Not enough arguments for format
            split(' a, b ,,c') -> ['a', 'b', 'c']
            split('xa;b:c',';:','x') -> ['a', 'b', 'c']
            to_str(to_number('1.50')) -> '1.5'
            """);
    }

    @Test
    void timesAndDistances() {
        check("""
            timefmt(1517417144) -> '2018-01-31T16:45:44Z'
            timefmt(1517417144,'%c|%r|%j|%U|%W|%V|%q') -> 'Wed Jan 31 16:45:44 2018|04:45:44 PM|031|04|05|05|%q'
            timefmt(-1) -> '1969-12-31T23:59:59Z'
            timefmt(inf) -> NULL
            timefmt(0,'') -> NULL
            parsetime('2018-01-31T16:45:44Z') -> 1517417144
            parsetime('31 january 18 4:45:44 pm +01:00','%d %B %y %r %z') -> 1517413544
            parsetime('2018-13-01','%F') -> NULL
            parsetime('hello','') -> -2209075200
            minute(1517417144) -> 1517417100
            hour(1517417144) -> 1517414400
            day(1517417144) -> 1517356800
            month(1517417144) -> 1514764800
            dayofweek(1517417144) -> 3
            dayofmonth(1517417144) -> 31
            dayofyear(1517417144) -> 30
            monthofyear(1517417144) -> 0
            year(1517417144) -> 2018
            year(-0.5) -> NULL
            geodistance('13.361389,38.115556',15.087269,37.502669) -> 166274.26
            geodistance(13.361389,38.115556,'15.087269 37.502669') -> 166274.26
            geodistance('x','1,2') -> nan
            """);
    }

    @Test
    void malformedExpressionsAreRefused() {
        check("""
            1 + -> Syntax error at offset 3 near ''
            (1 2) -> Syntax error at offset 3 near '2)'
            'a -> Syntax error at offset 2 near ''
            price -> Unknown symbol 'price'
            nope(1) -> Unknown function name 'nope'
            abs() -> Invalid number of arguments for function 'abs'
            $q -> No such parameter `q`
            matched_terms() -> The function matched_terms is not supported
            """);
    }

    @Test
    void depthAndSizeAreBoundedButLongChainsAreNot() {
        assertThat(evaluate("0||".repeat(50_000) + "1")).isEqualTo("1");
        for (String opening : List.of("(", "!", "abs(", "2^")) {
            assertThat(evaluate(opening.repeat(50_000))).contains("nested at most");
        }
        assertThat(evaluate(" ".repeat(ExpressionParser.TEXT_BYTES_MAX) + "1")).contains("may have at most");
        Datum large = Datum.of(new byte[WorkMeter.BUILT_BYTES_MAX / 2]);
        assertThatThrownBy(() -> evaluate("format('%s%s%s',@s,@s,@s)", large, Allowance.UNLIMITED))
                .hasMessageContaining("may build at most");
    }

    @Test
    void theFilterOfAnIndexTakesAbsentAndUnfitValuesAsFalse() {
        Datum abc = Datum.of("abc".getBytes(UTF_8));
        assertThat(KeyCondition.parse("@b>@a || @__key==@b".getBytes(UTF_8)).properties())
                .containsExactly("b", "a");
        assertThat(accepts("startswith(@__key,'user:') && @a=='abc'", abc)).isTrue();
        assertThat(accepts("@a!='x'", Datum.Absent.MISSING)).isFalse();
        assertThat(accepts("!(@a=='x')", Datum.Absent.MISSING)).isTrue();
        assertThat(accepts("@a>5", abc)).isFalse();
        assertThat(accepts("@a!=5", abc)).isTrue();
        assertThat(accepts("@a*2", abc)).isFalse();
    }

    @Test
    void aQuadraticSearchInTheFilterOfAnIndexIsCutOff() {
        String search = "contains(@a,format('%sb',substr(@a,0,500000)))==0";
        assertThat(accepts(search, Datum.of(new byte[1000]))).isTrue();
        assertThat(accepts(search, Datum.of(new byte[1_000_000]))).isFalse();
    }

    private static boolean accepts(String condition, Datum value) {
        return KeyCondition.parse(condition.getBytes(UTF_8)).accepts("user:1".getBytes(UTF_8), List.of(value));
    }

    @Test
    void theFirstMatchOfAJsonPathIsItsValue() {
        Map.of(
                        "[]",
                        "MISSING",
                        "[null]",
                        "NULL",
                        "[true,false]",
                        "1",
                        "[ -1.5e0 ,2]",
                        "-1.5",
                        "[\"a,\\\"\\u00e9\",1]",
                        "'a,\"é'",
                        "[{\"a\":[1,\"]\"]},2]",
                        "'{\"a\":[1,\"]\"]}'")
                .forEach((json, value) -> assertThat(show(JsonMatches.first(json.getBytes(UTF_8))))
                        .isEqualTo(value));
    }

    @Test
    void randomExpressionsGiveAValueOrARefusal() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int round = Integer.getInteger("ringtail.expressions", 10_000); round > 0; round--) {
            StringBuilder text = new StringBuilder(randomExpression(random, 3));
            if (random.nextInt(4) == 0) {
                text.setCharAt(random.nextInt(text.length()), (char) random.nextInt(256));
            }
            assertThat(evaluate(text.toString())).isNotEmpty();
        }
    }

    private static String randomExpression(Random random, int depth) {
        String[] leaves = {
            "0",
            "-1",
            "2.5",
            "3e16",
            "-3e16",
            "-inf",
            "@n",
            "@s",
            "@gone",
            "''",
            "'1,2'",
            "'%c%G%z%'",
            "'%j%y%m'",
            "'99'"
        };
        if (depth == 0 || random.nextInt(4) == 0) {
            return leaves[random.nextInt(leaves.length)];
        }
        if (random.nextInt(3) == 0) {
            InfixOperator operator = InfixOperator.values()[random.nextInt(InfixOperator.values().length)];
            return randomExpression(random, depth - 1) + operator.symbol + randomExpression(random, depth - 1);
        }
        ExpressionFunction function = ExpressionFunction.values()[random.nextInt(ExpressionFunction.values().length)];
        int count = random.ints(1, 5).filter(function::takes).findFirst().orElseThrow();
        return IntStream.range(0, count)
                .mapToObj(_ -> randomExpression(random, depth - 1))
                .collect(Collectors.joining(",", function + "(", ")"));
    }
}
