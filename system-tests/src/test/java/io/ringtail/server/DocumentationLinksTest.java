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

/**
 * Every link in the documentation that leads to a file of the project leads to one that exists, and its anchor to a
 * heading of that page.
 */
class DocumentationLinksTest {
    private static final Path PROJECT = Path.of("").toAbsolutePath().getParent();
    private static final Pattern LINK = Pattern.compile("\\[[^\\[\\]]*]\\(([^()\\s]+)\\)");
    private static final Pattern CODE = Pattern.compile("`[^`]*`");
    private static final Pattern LINK_TEXT = Pattern.compile("\\[([^\\[\\]]*)]\\([^()]*\\)");

    @Test
    void everyLinkLeadsToAFileAndAHeadingThatExist() throws IOException {
        List<String> dead = new ArrayList<>();
        int links = 0;
        for (Path page : pages()) {
            for (String line : text(page)) {
                Matcher link = LINK.matcher(CODE.matcher(line).replaceAll("code"));
                while (link.find()) {
                    links++;
                    if (isDead(page, link.group(1))) {
                        dead.add(PROJECT.relativize(page) + " -> " + link.group(1));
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

    private static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(PROJECT);
                Stream<Path> docs = Files.walk(PROJECT.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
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

    private static boolean isDead(Path page, String target) throws IOException {
        if (target.startsWith("https://") || target.startsWith("http://")) {
            return false;
        }
        int hash = target.indexOf('#');
        String file = hash < 0 ? target : target.substring(0, hash);
        Path to = file.isEmpty() ? page : page.resolveSibling(file).normalize();
        return !to.startsWith(PROJECT)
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
