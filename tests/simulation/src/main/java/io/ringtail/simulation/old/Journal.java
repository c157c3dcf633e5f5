package io.ringtail.simulation.old;

import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What has happened in an old run: the steps for a report, and the milestones. Confined to the world's thread. */
final class Journal {
    private static final int LINES_SHOWN = 70;

    /** @param keys none for a step that concerns all */
    private record Line(long atNanos, List<String> keys, String text) {}

    private final SimulatedWorld world;
    private final List<Line> lines = new ArrayList<>();
    private final Set<Milestone> reached = EnumSet.noneOf(Milestone.class);

    Journal(SimulatedWorld world) {
        this.world = world;
    }

    void note(String text) {
        note(List.of(), text);
    }

    void note(List<String> keys, String text) {
        lines.add(new Line(world.nowNanos(), keys, text));
    }

    void reach(Milestone milestone) {
        reached.add(milestone);
    }

    Set<Milestone> reached() {
        return reached;
    }

    /** The last steps that concern a key. */
    String about(String key) {
        List<String> shown = lines.stream()
                .filter(line -> line.keys.isEmpty() || line.keys.contains(key))
                .map(line -> String.format(Locale.ROOT, "    %.3f s  %s", line.atNanos / 1e9, line.text))
                .toList();
        return String.join("\n", shown.subList(Math.max(0, shown.size() - LINES_SHOWN), shown.size()));
    }
}
