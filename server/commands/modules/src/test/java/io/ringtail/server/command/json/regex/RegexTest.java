package io.ringtail.server.command.json.regex;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.command.json.regex.Regex.Use;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RegexTest {
    private static final List<String> ATOMS = List.of(
            "a", "b", "é", "Ж", ".", "\\w", "\\W", "\\d", "\\s", "[^aЖ]", "[a-é]", "\\pL", "\\b", "\\B", "^", "\\z");

    private static final List<String> COUNTS = List.of("", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}", "+?");
    private static final List<String> CHARACTERS = List.of("a", "a", "b", "é", "Ж", "€", "٣", " ", "\n");

    private final long seed = Long.getLong("ringtail.seed", 1);
    private final Random random = new Random(seed);

    private static boolean matches(String pattern, Use use, String text) {
        return Regex.compile(pattern, use).matches(text.getBytes(UTF_8), _ -> {});
    }

    private static void check(String pattern, String matching, String other) {
        assertThat(matches(pattern, Use.OPERATOR, matching))
                .as("%s in %s", pattern, matching)
                .isTrue();
        assertThat(matches(pattern, Use.OPERATOR, other))
                .as("%s in %s", pattern, other)
                .isFalse();
    }

    @Test
    void anchorsAndClassesKnowUnicode() {
        check("^.{2}$", "東京", "Łódź");
        check("^é$", "é", "éé");
        check("^a$", "a", "a\n");
        check("(?m)^b$", "é\nb\n", "é\nb\r\n");
        check("(?mR)^b$", "é\nb\r\n", "éb\r\n");
        check("^\\w+$", "Sørensen_हिन्दी", "no name");
        check("(?-u)^\\w+$", "Olsen", "Sørensen");
        check("^\\d\\s$", "٣\u00a0", "½ ");
        check("\\bМария\\b", "я Мария!", "АннаМария");
        check("\\<ä\\b{end}", "x ä", "ää");
        check("^\\p{Greek}\\p{sc=Cyrl}\\p{Uppercase_Letter}\\PL\\p{Emoji}$", "αжÖ1😀", "αжö1😀");
        check("^[[:alpha:][:^ascii:]]+$", "aé", "a1");
    }

    @Test
    void caseIsFoldedAsInUnicode() {
        check("(?i)^straße σοφός$", "STRAẞE ΣΟΦΌΣ", "STRASSE ΣΟΦΌΣ");
        check("(?i)^[a-z]+$", "\u212aſ", "ı");
        check("(?i)[^k]", "x", "K\u212a");
        check("(?i)^[\\x{4e00}-\\x{9fff}가-힣ᲀ]+$", "東В", "a");
        check("a(?i)b|c", "C", "Ab");
        check("(?i:a)b", "Ab", "AB");
    }

    @Test
    void theSyntaxOfRustAndOfRe2IsTaken() {
        check("^[\\pL&&[^a-z]--X]+$", "É", "X");
        check("^[a-c~~b-d]+$", "ad", "b");
        check("^[]a-]+$", "]-a", "b");
        check("(?x) (?<year> \\d{ 4 } ) # a comment\n - (?P<rest>\\ )", "2024- ", "2024 -");
        check("^\\u00e4\\U0001F600\\x41\\t\\/$", "ä😀A\t/", "ä");
        check("^\\Qa.\\E+\\101{,}[^[]\\p{^L}$", "a..A{,}x1", "a..A{,}[1");
        check("^(\\w{1,64}\\.){1,8}(\\w{2,63}){1,4}$", "a.bc", "a.b");
        for (String invalid :
                List.of("(", ")", "[a", "*", "a{2,1}", "[b-a]", "\\1", "\\y", "(?=a)", "\\x{110000}", "\\")) {
            assertThatThrownBy(() -> Regex.compile(invalid, Use.OPERATOR))
                    .as(invalid)
                    .isInstanceOf(RegexException.Invalid.class);
        }
    }

    @Test
    void theFunctionsFollowRfc9485() {
        assertThat(matches("a|ab", Use.MATCH, "ab")).isTrue();
        assertThat(matches("a|b", Use.MATCH, "ab")).isFalse();
        assertThat(matches("[a&&b]", Use.SEARCH, "x&")).isTrue();
        assertThat(matches(".", Use.SEARCH, "\r\n")).isFalse();
    }

    @Test
    void sizeDepthAndWorkAreBounded() {
        for (String huge : List.of(
                "((){9999}){9999}",
                "(a{0}){99999999999}",
                "(".repeat(9999),
                "[".repeat(9999),
                "a" + "*".repeat(9999),
                "[a" + "&&a".repeat(9999),
                "(".repeat(100) + "a" + (")" + "*".repeat(20)).repeat(100))) {
            assertThatThrownBy(() -> Regex.compile(huge, Use.OPERATOR)).isInstanceOf(RegexException.Unsupported.class);
        }
        int[] work = {0, 0};
        boolean isFound = Regex.compile("(a*)*(a|aa)+b", Use.OPERATOR)
                .matches("a".repeat(10_000).getBytes(UTF_8), more -> {
                    work[0] += more;
                    work[1] = Math.max(work[1], more);
                });
        assertThat(isFound).isFalse();
        assertThat(work[0]).isBetween(10_000, 300_000);
        assertThat(work[1]).as("work without a report").isLessThan(5000);
    }

    @Test
    void randomPatternsMatchAsWithTheJdk() {
        for (int i = 0; i < 1000; i++) {
            String pattern = pattern(2);
            Pattern expected = Pattern.compile(pattern, Pattern.UNICODE_CHARACTER_CLASS | Pattern.UNIX_LINES);
            Regex regex = Regex.compile(pattern, Use.OPERATOR);
            for (int j = 0; j < 8; j++) {
                String text = Stream.generate(() -> pick(CHARACTERS))
                        .limit(random.nextInt(6))
                        .collect(Collectors.joining());
                assertThat(regex.matches(text.getBytes(UTF_8), _ -> {}))
                        .as("seed %d: %s in %s", seed, pattern, text)
                        .isEqualTo(expected.matcher(text).find());
            }
        }
    }

    private String pattern(int depth) {
        return Stream.generate(() -> depth > 0 && random.nextInt(4) == 0
                        ? "(" + pattern(depth - 1) + "|" + pattern(depth - 1) + ")" + pick(COUNTS.subList(0, 6))
                        : pick(ATOMS) + pick(COUNTS))
                .limit(1 + random.nextInt(3))
                .collect(Collectors.joining());
    }

    private String pick(List<String> from) {
        return from.get(random.nextInt(from.size()));
    }
}
