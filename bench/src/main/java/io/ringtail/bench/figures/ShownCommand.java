package io.ringtail.bench.figures;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A command line as the page shows it. Of a shell's syntax it has variables before the program, single quotes, and
 * continued lines. Immutable.
 */
record ShownCommand(String text) {
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\S)+");

    List<String> words() {
        return WORD.matcher(text.replace("\\\n", " "))
                .results()
                .map(word -> word.group().replace("'", ""))
                .toList();
    }

    /** The file behind {@code --plot}. */
    Optional<String> plot() {
        return words().stream()
                .dropWhile(word -> !word.equals("--plot"))
                .skip(1)
                .findFirst();
    }

    /** The words, with the plot going to another file. */
    List<String> wordsPlottingTo(Path file) {
        List<String> words = new ArrayList<>(words());
        plot().ifPresent(shown -> Collections.replaceAll(words, shown, file.toString()));
        return words;
    }
}
