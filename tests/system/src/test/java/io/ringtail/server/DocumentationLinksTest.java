package io.ringtail.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every link in the documentation that leads to a file of the project leads to one that exists, and its anchor to a
 * heading of that page.
 */
class DocumentationLinksTest {
    private static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("\\[[^\\[\\]]*]\\(([^()\\s]+)\\)");
    private static final Pattern CODE = Pattern.compile("`[^`]*`");
    private static final Pattern LINK_TEXT = Pattern.compile("\\[([^\\[\\]]*)]\\([^()]*\\)");
    private static final Pattern RUNBOOK = Pattern.compile("runbook: \"docs/troubleshooting\\.md#([^\"]+)\"");

    @Test
    void everyLinkLeadsToAFileAndAHeadingThatExist() throws IOException {
        checkLinks(PROJECT);
    }

    @Test
    void soDoesEveryLinkInTheManualOfThePackages(@TempDir Path directory) throws Exception {
        String script = """
                home=$0 packaging=$0/packaging packages=$PWD program=$PWD/program name=unpacked file_time=0
                say_made() { :; }
                . "$packaging/archive.sh"
                copy_manual of-deb
                install -D "$home/LICENSE" program/LICENSE
                make_archive
                tar -xf "$archive"
                """;
        Process bash = new ProcessBuilder("bash", "-euc", script, PROJECT.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(bash.getInputStream()).hasContent("");
        assertThat(bash.waitFor()).isZero();
        checkLinks(directory.resolve("of-deb"));
        checkLinks(directory.resolve("unpacked"));
    }

    @Test
    void everyAlertLinksToAHeadingOfTheTroubleshootingPage() throws IOException {
        Set<String> anchors = anchors(text(PROJECT.resolve("docs/troubleshooting.md")));
        for (String file : List.of("packaging/monitoring/alerts.yml", "packaging/chart/alerts.yml")) {
            String[] rules = Files.readString(PROJECT.resolve(file)).split("- alert: ", -1);
            assertThat(Stream.of(rules).skip(1)).as(file).isNotEmpty().allSatisfy(rule -> {
                Matcher runbook = RUNBOOK.matcher(rule);
                assertThat(runbook.find()).as("has a runbook").isTrue();
                assertThat(runbook.group(1)).isIn(anchors);
            });
        }
    }

    private static void checkLinks(Path root) throws IOException {
        List<String> dead = new ArrayList<>();
        int links = 0;
        for (Path page : pages(root)) {
            for (String line : text(page)) {
                Matcher link = LINK.matcher(CODE.matcher(line).replaceAll("code"));
                while (link.find()) {
                    links++;
                    if (isDead(root, page, link.group(1))) {
                        dead.add(root.relativize(page) + " -> " + link.group(1));
                    }
                }
            }
        }
        assertThat(links).as("links found").isGreaterThan(50);
        assertThat(dead).as("dead links").isEmpty();
    }

    @Test
    void anchorsAreWhatGitHubMakesOfHeadings() {
        assertThat(anchors(List.of("# One `SET`, two", "## [A link](x.md) & more", "## One `SET`, two", "text")))
                .containsExactlyInAnyOrder("one-set-two", "a-link--more", "one-set-two-1");
    }

    private static List<Path> pages(Path root) throws IOException {
        try (Stream<Path> top = Files.walk(root, 2).filter(file -> !file.startsWith(root.resolve("target")));
                Stream<Path> docs = Files.walk(root.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** The lines of a page without its blocks of code. */
    private static List<String> text(Path page) throws IOException {
        List<String> text = new ArrayList<>();
        boolean inFence = false;
        for (String line : Files.readAllLines(page)) {
            if (line.strip().startsWith("```")) {
                inFence = !inFence;
            } else if (!inFence && !line.startsWith("    ")) {
                text.add(line);
            }
        }
        return text;
    }

    private static boolean isDead(Path root, Path page, String target) throws IOException {
        if (target.startsWith("https://") || target.startsWith("http://")) {
            return false;
        }
        int hash = target.indexOf('#');
        String file = hash < 0 ? target : target.substring(0, hash);
        Path to = file.isEmpty() ? page : page.resolveSibling(file).normalize();
        return !to.startsWith(root)
                || !Files.exists(to)
                || (hash >= 0 && !anchors(text(to)).contains(target.substring(hash + 1)));
    }

    private static Set<String> anchors(List<String> text) {
        Set<String> anchors = new HashSet<>();
        for (String line : text) {
            if (line.matches("#{1,6} .*")) {
                String heading = LINK_TEXT.matcher(line.replaceFirst("#+ +", "")).replaceAll("$1");
                String anchor = heading.strip()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-');
                String unique = anchor;
                for (int again = 1; !anchors.add(unique); again++) {
                    unique = anchor + "-" + again;
                }
            }
        }
        return anchors;
    }
}
