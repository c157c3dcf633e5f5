package io.ringtail.bench.figures;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A part of the page that benchmarks fill. Immutable.
 *
 * <p>A section stands between two HTML comments, and only its commands survive a run. The first comment has its name
 * and rules, each of which must find something:
 *
 * <pre>
 *   peer: PROGRAM             must be on the path
 *   table: TITLE|TITLE=NEW    these columns of each table that has them
 *   lines: REGEX              each matching line; only the group, if there is one
 *   last: REGEX               the same for the last matching line
 * </pre>
 *
 * @param rules the lines of the opening comment behind the name
 * @param body the text between the comments
 * @param fingerprint of the measurement that the body shows; empty if {@link FiguresCommand} has not written it
 */
record MarkedSection(String name, String rules, String body, String fingerprint) {
    private static final Pattern MARK = Pattern.compile("<!--\\s*(figures|end)\\b");
    private static final Pattern SECTION = Pattern.compile("<!-- figures: ([a-z0-9-]+)\\n"
            + "((?:(?:peer|table|lines|last): .+\\n"
            + ")+)-->\n"
            + "(?s:(.*?))<!-- end (?:(\\w+) )?-->");
    private static final Pattern COMMAND = Pattern.compile("(?m)^ {4}(?:.*\\\\\n)*.+");

    static List<MarkedSection> allOf(String page) throws IOException {
        List<MarkedSection> sections = new ArrayList<>();
        Set<String> names = new HashSet<>();
        Matcher mark = MARK.matcher(page);
        Matcher found = SECTION.matcher(page);
        for (int offset = 0; mark.find(offset); offset = found.end()) {
            if (!found.region(mark.start(), page.length()).lookingAt()
                    || MARK.matcher(found.group(3)).find()) {
                long line = page.substring(0, mark.end()).lines().count();
                throw new IOException("the section at line " + line + " of the page has a wrong rule or lacks a mark");
            }
            MarkedSection section = new MarkedSection(
                    found.group(1), found.group(2), found.group(3), found.group(4) == null ? "" : found.group(4));
            if (!names.add(section.name) || section.commands().isEmpty()) {
                throw new IOException("the section " + section.name + " stands twice, or has no command");
            }
            sections.add(section);
        }
        return sections;
    }

    List<String> rulesOf(String kind) {
        String prefix = kind + ": ";
        return rules.lines()
                .filter(rule -> rule.startsWith(prefix))
                .map(rule -> rule.substring(prefix.length()))
                .toList();
    }

    List<ShownCommand> commands() {
        return COMMAND.matcher(body)
                .results()
                .map(found -> new ShownCommand(found.group()))
                .toList();
    }

    /** Returns the page with another body in this section. */
    String rewrite(String page, String newBody, String newFingerprint) throws IOException {
        if (!page.contains(text())) {
            throw new IOException("the section was edited during its measurement: run the command again");
        }
        return page.replace(text(), new MarkedSection(name, rules, newBody, newFingerprint).text());
    }

    private String text() {
        return "<!-- figures: " + name + "\n" + rules + "-->\n" + body + ("<!-- end " + fingerprint).strip() + " -->";
    }
}
