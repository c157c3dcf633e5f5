package io.ringtail.bench.mixes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The text of a plot. It has no background, and its colors can be read on white and on black. Confined to one thread.
 */
final class Svg {
    private static final List<String> COLORS = List.of("#2f81f7", "#d9730d", "#2da44e", "#bf5af2", "#e5484d", "#888");

    private final StringBuilder text = new StringBuilder();
    private final List<String> lines;

    /** @param lines the names in the legend */
    Svg(List<String> lines) {
        this.lines = lines;
    }

    /** Fails before a long measurement, and not after it. */
    static void requireWritable(Path plot) {
        Path directory = plot.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || Files.isDirectory(plot)) {
            throw new IllegalArgumentException("--plot " + plot + ": it cannot be written");
        }
    }

    void begin(int width, int height, int left, String title) {
        add("<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'", width, height);
        add(" font-family='sans-serif' font-size='12' fill='#808890'>\n");
        add("<text x='%d' y='16'>%s</text>\n<text x='%1$d' y='36'>", left, escaped(title));
        for (String line : lines) {
            add("<tspan fill='%s' font-weight='bold'>&#9473; %s&#8195;</tspan>", color(line), escaped(line));
        }
        add("</text>\n");
    }

    String color(String line) {
        return COLORS.get(lines.indexOf(line) % COLORS.size());
    }

    static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is not on the class path
    void add(String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values));
    }

    String end() {
        return text + "</svg>\n";
    }
}
