package io.ringtail.server.old;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/** Counts the states that a soak has reached, and keeps its last steps for a report. Confined to the test's thread. */
final class SoakJournal {
    private static final int STEPS_MAX = 5_000;
    private static final int LINE_LENGTH_MAX = 200;

    private final Map<String, Integer> counts = new TreeMap<>();
    private final Deque<String> steps = new ArrayDeque<>();

    void reach(Enum<?> state) {
        counts.merge(state.name(), 1, Integer::sum);
    }

    void assertReached(Collection<? extends Enum<?>> states) {
        assertThat(counts.keySet())
                .as("the states reached")
                .containsAll(states.stream().map(Enum::name).toList());
    }

    /** Notes a step, and prints it. */
    void announce(String step) {
        note(step);
        System.out.println(steps.getLast());
    }

    void note(String step) {
        if (steps.size() == STEPS_MAX) {
            steps.removeFirst();
        }
        steps.add(Instant.ofEpochMilli(System.currentTimeMillis()) + " " + shorten(step));
    }

    void writeSteps(Path file) throws IOException {
        Files.write(file, steps);
    }

    static String shorten(String text) {
        return text.length() <= LINE_LENGTH_MAX ? text : text.substring(0, LINE_LENGTH_MAX) + "...";
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
