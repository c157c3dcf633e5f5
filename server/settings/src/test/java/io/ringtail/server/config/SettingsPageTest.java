package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The tables of {@code docs/settings.md} say of each setting what the program does. */
class SettingsPageTest {
    /** Name, default, what it takes, whether it changes while the server runs. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| ([^|]+) \\| ([^|]+) \\| (yes|no) \\| [^|]+ \\|$");

    private static final Pattern RANGE = Pattern.compile("(\\S+) to (\\S+)( µs| ms| s)?");
    private static final Pattern FROM = Pattern.compile("(\\S+?)( µs| ms| s)? or more");
    private static final Map<String, String> UNITS = Map.of("MICROSECONDS", " µs", "MILLISECONDS", " ms", "SECONDS", " s");

    private record Row(String name, String defaultText, String takes, boolean isLive) {}

    private static List<Row> rows() throws IOException {
        String page = Files.readString(Path.of("../../docs/settings.md"));
        return ROW.matcher(page).results().map(row -> new Row(row.group(1), row.group(2), row.group(3), row.group(4).equals("yes"))).toList();
    }

    @Test
    void everySettingHasOneRowAndNoOtherHas() throws IOException {
        assertThat(rows().stream().map(Row::name))
                .containsExactlyInAnyOrderElementsOf(Settings.settable().stream().map(Setting::name).toList());
    }

    @Test
    void rowsHaveTheDefaultsOfTheProgram() throws IOException {
        assertThat(rows()).isNotEmpty().allSatisfy(row -> {
            Setting setting = setting(row);
            if (setting == Settings.MEMORY_LIMIT) {
                assertThat(row.defaultText).isEqualTo("a quarter of the memory");
            } else if (setting == Settings.IO_THREADS) {
                assertThat(row.defaultText).isEqualTo("half of the cores; 1 to 16");
            } else {
                assertThat(setting.parse(row.defaultText.equals("none") && setting.defaultText().isEmpty() ? "" : row.defaultText))
                        .isEqualTo(setting.defaultText());
            }
            assertThat(row.isLive).as("whether CONFIG SET changes %s", row.name).isEqualTo(setting.changeable());
        });
    }

    @Test
    void rowsSayWhatIsTakenAndWhatIsNot() throws IOException {
        assertThat(rows()).isNotEmpty().allSatisfy(row -> {
            Setting setting = setting(row);
            List<String> parts = List.of(row.takes.split(", ", -1));
            assertThat(parts).as("what %s takes", row.name).hasSize(setting.type().placeholder().split("\\|", -1).length);
            parts.forEach(part -> assertTakes(setting, part));
        });
    }

    private static Setting setting(Row row) {
        Setting setting = Settings.find(row.name);
        assertThat(setting).as(row.name).isNotNull();
        return Objects.requireNonNull(setting);
    }

    private static void assertTakes(Setting setting, String text) {
        Matcher range = RANGE.matcher(text);
        Matcher from = FROM.matcher(text);
        if (range.matches()) {
            assertEnds(setting, range.group(1), -1);
            assertEnds(setting, range.group(2), 1);
            assertUnit(setting, range.group(3));
        } else if (from.matches()) {
            assertEnds(setting, from.group(1), -1);
            assertUnit(setting, from.group(2));
        } else {
            assertThat(setting.parse(text)).isNotEmpty();
        }
    }

    /** It takes {@code last}, and not what is one beyond. */
    private static void assertEnds(Setting setting, String last, int step) {
        String parsed = setting.parse(last);
        assertThatThrownBy(() -> setting.parse(Long.toString(Long.parseLong(parsed) + step)))
                .as("%s beyond %s", setting.name(), last)
                .isInstanceOf(ConfigurationException.class);
    }

    private static void assertUnit(Setting setting, @Nullable String unit) {
        assertThat(unit == null ? "" : unit).as("unit of %s", setting.name()).isEqualTo(UNITS.getOrDefault(setting.type().placeholder(), ""));
    }
}
