package io.ringtail.bench.figures;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The body of a section: each command, and then the tables and sentences that the rules choose from its output, in the
 * printed order. Confined to one thread.
 */
final class Excerpt {
    private final MarkedSection section;
    private final List<String> unusedRules = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    Excerpt(MarkedSection section) {
        this.section = section;
        List.of("table", "lines", "last").forEach(kind -> unusedRules.addAll(section.rulesOf(kind)));
    }

    void add(ShownCommand command, List<String> output) throws IOException {
        SortedMap<Integer, String> chosenByLine = new TreeMap<>();
        PrintedTable.allOf(output).forEach((index, table) -> {
            for (String rule : section.rulesOf("table")) {
                table.markdown(rule).ifPresent(markdown -> choose(chosenByLine, index, rule, "\n" + markdown + "\n"));
            }
        });
        for (String rule : section.rulesOf("lines")) {
            sentences(rule, output).forEach((index, sentence) -> choose(chosenByLine, index, rule, sentence));
        }
        for (String rule : section.rulesOf("last")) {
            Map.Entry<Integer, String> last = sentences(rule, output).lastEntry();
            if (last != null) {
                choose(chosenByLine, last.getKey(), rule, last.getValue());
            }
        }
        if (chosenByLine.isEmpty()) {
            throw new IOException("the output of '" + command.text().strip() + "' fits no rule:\n" + section.rules());
        }
        text.append('\n').append(command.text()).append("\n\n").append(String.join("", chosenByLine.values()));
    }

    private void choose(Map<Integer, String> chosenByLine, int index, String rule, String markdown) {
        if (chosenByLine.putIfAbsent(index, markdown) == null) {
            unusedRules.remove(rule);
        }
    }

    /** Each line in which the expression is found, or its group if it has one, by the index of the line. */
    private static NavigableMap<Integer, String> sentences(String expression, List<String> output) {
        NavigableMap<Integer, String> sentences = new TreeMap<>();
        Pattern pattern = Pattern.compile(expression);
        for (int index = 0; index < output.size(); index++) {
            Matcher found = pattern.matcher(output.get(index));
            if (found.find()) {
                String words = found.groupCount() == 0 ? output.get(index) : found.group(1);
                String sentence = words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
                sentences.put(index, sentence + (sentence.endsWith(".") ? "\n" : ".\n"));
            }
        }
        return sentences;
    }

    /** Returns the body, which ends with {@code credit}. Fails if a rule has chosen nothing. */
    String finish(String credit) throws IOException {
        if (!unusedRules.isEmpty()) {
            throw new IOException("the output lacks these columns or lines: " + unusedRules);
        }
        return (text + "\n" + credit + "\n\n").replaceAll("\n{3,}", "\n\n");
    }
}
