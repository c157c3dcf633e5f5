package io.ringtail.server.cli;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import java.io.IOException;
import java.util.List;

/**
 * What {@code ./ringtail} asks before it starts a server with a file that may speak of memory: the heap's size is an
 * option of the JVM, so somebody has to read the file before. Reading it here is reading it as the server will.
 */
final class MemoryQuestion {
    /** Tells a server that its standard input has what another process has read from pipes. */
    static final String HANDOVER_PROPERTY = "ringtail.handover";

    private MemoryQuestion() {}

    /**
     * Prints a line {@code answer BYTES HANDOVER} for the words of {@code ringtail server}: the {@code memory-limit}
     * that they come to, and what was read from pipes. Either may be empty. If the settings are wrong, this process
     * says so and fails, because the server could not read a pipe again.
     */
    public static void main(String[] words) {
        ServerArguments arguments = ServerArguments.of(List.of(GivenWords.of(words)));
        Configuration configuration = new Configuration();
        String limit = "";
        List<String> problems = List.of();
        try {
            if (!arguments.asksForHelp()) {
                SettingsReader reader = arguments.read(configuration);
                problems = reader.problems();
                limit = reader.saysMemoryLimit() ? configuration.text(Settings.MEMORY_LIMIT) : "";
            }
        } catch (IOException | ConfigurationException e) {
            problems = List.of(FileFailure.message(e));
        }
        if (!problems.isEmpty()) {
            problems.forEach(problem -> System.err.println("ringtail: " + problem.replace('\n', ' ')));
            System.exit(1);
        }
        System.out.println("answer " + limit + " " + configuration.pipes().handover());
    }
}
