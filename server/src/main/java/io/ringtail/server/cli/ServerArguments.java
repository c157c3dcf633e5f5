package io.ringtail.server.cli;

import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.SettingsReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The words behind {@code ringtail server}, as {@code redis-server} takes them: a configuration file first, if there is
 * one, then options. An option has all words up to the next one as its values:
 * {@code my.conf --port 7000 --bind 10.0.0.1 127.0.0.1}. {@code --name=value} and {@code --config FILE} are taken, too.
 *
 * <p>Immutable.
 *
 * @param file null for none, {@code -} for standard input
 * @param asksForHelp whether the answer is to be the list of options, and nothing else
 */
record ServerArguments(@Nullable String file, List<Option> options, boolean asksForHelp) {
    static final String STANDARD_INPUT = "-";

    /** One setting of the command line. */
    record Option(String name, List<String> values) {}

    static ServerArguments of(List<String> words) {
        String file = null;
        boolean asksForHelp = false;
        List<Option> options = new ArrayList<>();
        int at = 0;
        if (!words.isEmpty() && !words.getFirst().startsWith("--")) {
            file = words.getFirst();
            asksForHelp = file.equals("-h");
            at = 1;
        }
        while (at < words.size()) {
            String word = words.get(at++);
            String[] parts = word.replaceFirst("^--", "").split("[= ]", 2);
            String name = parts[0].toLowerCase(Locale.ROOT);
            List<String> values = new ArrayList<>();
            if (parts.length == 2) {
                values.addAll(word.contains(parts[0] + "=") ? List.of(parts[1]) : split(parts[1]));
            } else if (at < words.size() && isValue( words.get(at))) {
                values.add(words.get(at++));
            }
            while (at < words.size() && !words.get(at).startsWith("--")) {
                values.add(words.get(at++));
            }
            if (name.equals("config") && values.size() == 1) {
                file = values.getFirst();
            } else if (name.equals("save") && values.isEmpty()) {
                options.add(new Option(name, List.of("")));
            } else if (name.equals("help")) {
                asksForHelp = true;
            } else {
                options.add(new Option(name, List.copyOf(values)));
            }
        }
        return new ServerArguments(file, List.copyOf(options), asksForHelp);
    }

    /** The values in an argument such as {@code "--bind 10.0.0.1 '::1'"}. */
    private static List<String> split(String values) {
        return Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)").matcher(values).results()
                .map(value -> value.group(value.start(1) >= 0 ? 1 : value.start(2) >= 0 ? 2 : 3))
                .toList();
    }

    /** A first value may begin with two hyphens, unless it has the form of an option's name. */
    private static boolean isValue(String word) {
        return !word.matches("(?s)-(-\\w+)+([= ].*)?");
    }

    /**
     * Gives a reader all that they say, the file first: options win.
     *
     * @param standardInput all of it, if {@link #file} says so
     * @throws ConfigurationException when the file cannot be read
     */
    void read(SettingsReader reader, byte[] standardInput) {
        if (STANDARD_INPUT.equals(file)) {
            reader.text("standard input", standardInput);
        } else if (file != null) {
            reader.file(Path.of(file));
        }
        options.forEach(option -> reader.option(option.name(), option.values()));
        reader.finish();
    }
}
