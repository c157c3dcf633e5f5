package io.ringtail.server.cli;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.ConfigurationFile;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.PipedFiles;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The words behind {@code ringtail server}, as {@code redis-server} takes them: a configuration file first, if there is
 * one, then options. An option has all words up to the next one as its values:
 * {@code my.conf --port 7000 --bind 10.0.0.1 127.0.0.1}. {@code --name=value} and {@code --config FILE} are taken, too,
 * and a {@code -} at the end.
 *
 * <p>Immutable.
 *
 * @param files in the order in which they are read; {@code -} is standard input
 * @param asksForHelp whether the answer is to be the list of options, and nothing else
 */
record ServerArguments(List<String> files, List<Option> options, boolean asksForHelp) {
    static final String STANDARD_INPUT = "-";

    /** One setting of the command line. */
    record Option(String name, List<String> values) {}

    static ServerArguments of(List<String> given) {
        // A hyphen right behind the name of an option is its value.
        boolean endsWithInput = given.size() > 1 && given.getLast().equals(STANDARD_INPUT)
                && !given.get(given.size() - 2).matches("--[^= ]+");
        List<String> words = endsWithInput ? given.subList(0, given.size() - 1) : given;
        List<String> files = new ArrayList<>();
        boolean asksForHelp = false;
        List<Option> options = new ArrayList<>();
        int at = 0;
        if (!words.isEmpty() && !words.getFirst().startsWith("--")) {
            files.add(words.getFirst());
            asksForHelp = words.getFirst().equals("-h");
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
                files.add(values.getFirst());
            } else if (name.equals("save") && values.isEmpty()) {
                options.add(new Option(name, List.of("")));
            } else if (name.equals("help")) {
                asksForHelp = true;
            } else {
                options.add(new Option(name, List.copyOf(values)));
            }
        }
        if (endsWithInput) {
            files.add(STANDARD_INPUT);
        }
        return new ServerArguments(files.stream().distinct().toList(), List.copyOf(options), asksForHelp);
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
     * Brings all that they say into a configuration, the files first: options win.
     *
     * @return what there is to say about it
     * @throws ConfigurationException when a file cannot be read
     */
    SettingsReader read(Configuration configuration) throws IOException {
        SettingsReader reader = new SettingsReader(configuration);
        for (String file : files) {
            if (file.equals(STANDARD_INPUT)) {
                reader.standardInput();
            } else {
                reader.file(Path.of(file));
            }
        }
        options.forEach(option -> reader.option(option.name(), option.values()));
        reader.finish();
        if (configuration.differs(Settings.ACLFILE)) {
            Path users = configuration.path(Settings.ACLFILE);
            try {
                configuration.pipes().readAhead(users);
            } catch (IOException e) {
                throw new ConfigurationException("cannot read aclfile " + users + ": " + FileFailure.reason(e));
            }
        }
        return reader;
    }

    /** The file that {@code CONFIG REWRITE} writes: the last one that is no pipe. */
    @Nullable ConfigurationFile rewritable() {
        List<Path> regular = files.stream().filter(file -> !isPipe(file)).map(Path::of).toList();
        return regular.isEmpty()
                ? null
                : new ConfigurationFile(regular.getLast(), regular.subList(0, regular.size() - 1));
    }

    /** Whether they name a file that only one server could read. */
    boolean namesPipe() {
        return files.stream().anyMatch(ServerArguments::isPipe)
                || options.stream()
                        .filter(option -> option.name().equals("include") || option.name().equals("aclfile"))
                        .anyMatch(option -> option.values().stream().anyMatch(ServerArguments::isPipe));
    }

    private static boolean isPipe(String file) {
        return file.equals(STANDARD_INPUT) || PipedFiles.isPipe(Path.of(file));
    }
}
