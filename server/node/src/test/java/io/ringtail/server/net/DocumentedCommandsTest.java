package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.Server;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.config.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The pages {@code docs/compatibility.md} and {@code docs/commands-rt.md} name the commands that a server has, and no
 * others.
 */
class DocumentedCommandsTest {
    private static final String OWN = "RT.";
    private static final int COMMANDS_OF_REDIS = 250;
    private static final Pattern COMMAND = Pattern.compile("`([A-Z][A-Z._-]+)`");
    private static final Pattern OWN_HEADING = Pattern.compile("(?m)^###? (RT\\.[A-Z]+)$");

    private static Set<String> served() throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        // Not a TestServer, which has commands of its own.
        try (Server server = new Server(configuration, new HeapData(), DataCommands::register)) {
            int ignored = server.open();
            return server.services().table().all().stream()
                    .map(Command::name)
                    .map(name -> name.toUpperCase(Locale.ROOT))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static String page(String name) throws IOException {
        return Files.readString(Path.of("../../docs").resolve(name));
    }

    /** What stands between two headings. */
    private static String section(String page, String from, String to) {
        int begin = page.indexOf(from);
        int end = page.indexOf(to, begin + 1);
        assertThat(begin).as(from).isNotNegative();
        assertThat(end).as(to).isNotNegative();
        return page.substring(begin, end);
    }

    private static Set<String> names(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void theTableOfAllCommandsIsTheServers() throws IOException {
        Set<String> ofRedis = served().stream().filter(name -> !name.startsWith(OWN)).collect(Collectors.toCollection(TreeSet::new));
        String page = page("compatibility.md");
        List<String[]> rows = section(page, "## All commands", "## Differences by command").lines()
                .filter(line -> line.startsWith("| ") && line.contains("`"))
                .map(line -> line.split("\\|", -1))
                .toList();
        Set<String> same = new TreeSet<>();
        Set<String> different = new TreeSet<>();
        Set<String> missing = new TreeSet<>();
        for (String[] cells : rows) {
            same.addAll(names(COMMAND, cells[2]));
            different.addAll(names(COMMAND, cells[3]));
            missing.addAll(names(COMMAND, cells[4]));
        }
        Set<String> there = new TreeSet<>(same);
        there.addAll(different);
        assertThat(there).isEqualTo(ofRedis);
        assertThat(missing).doesNotContainAnyElementsOf(ofRedis);
        assertThat(page)
                .contains("has " + (COMMANDS_OF_REDIS - missing.size()) + " of the " + COMMANDS_OF_REDIS + " commands");

        String explained = section(page, "## Differences by command", "## Other differences").lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1)[1])
                .collect(Collectors.joining());
        // One row stands for all commands of search.
        assertThat(explained).contains("`FT.*`");
        different.removeIf(name -> name.startsWith("FT."));
        assertThat(names(COMMAND, explained)).isEqualTo(different);
    }

    @Test
    void eachOfRingtailsOwnCommandsHasItsSection() throws IOException {
        Set<String> own = served().stream().filter(name -> name.startsWith(OWN)).collect(Collectors.toCollection(TreeSet::new));
        assertThat(names(OWN_HEADING, page("commands-rt.md"))).isEqualTo(own);
    }
}
