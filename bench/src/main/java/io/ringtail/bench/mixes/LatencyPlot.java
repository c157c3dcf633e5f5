package io.ringtail.bench.mixes;

import io.ringtail.bench.load.Waits;
import java.util.List;
import java.util.Locale;

/**
 * Draws p99.9 over time as SVG: a panel for each mix, a line for each system, and one logarithmic scale for all.
 * Confined to one thread.
 */
final class LatencyPlot {
    private static final double PERCENTILE = 99.9;

    private static final int COLUMNS = 3;
    private static final int STEP = 4;
    private static final int WIDTH = STEP * (Waits.INTERVALS - 1);
    private static final int DECADE = 25;
    /** The scale goes from a tenth of a millisecond to a second. */
    private static final List<String> MARKS = List.of("0.1", "1", "10", "100", "1000");

    private static final int HEIGHT = DECADE * (MARKS.size() - 1);
    private static final int LEFT = 40;
    private static final int TOP = 70;
    private static final int CELL_WIDTH = WIDTH + LEFT + 10;
    private static final int CELL_HEIGHT = HEIGHT + 50;

    private final List<LatencyRow> rows;
    private final double seconds;
    private final Svg svg;

    LatencyPlot(List<LatencyRow> rows, double seconds) {
        this.rows = rows;
        this.seconds = seconds;
        svg = new Svg(rows.stream().map(LatencyRow::system).distinct().toList());
    }

    String svg() {
        List<String> mixes = rows.stream().map(LatencyRow::mix).distinct().toList();
        int width = COLUMNS * CELL_WIDTH;
        int height = TOP + Math.ceilDiv(mixes.size(), COLUMNS) * CELL_HEIGHT - 25;
        String title = "Milliseconds that 99.9 %% of requests wait at most, in intervals of %.1f s";
        svg.begin(width, height, LEFT, String.format(Locale.ROOT, title, seconds / Waits.INTERVALS));
        drawAxes();
        for (int i = 0; i < mixes.size(); i++) {
            drawPanel(mixes.get(i), LEFT + i % COLUMNS * CELL_WIDTH, TOP + i / COLUMNS * CELL_HEIGHT);
        }
        return svg.end();
    }

    /** All panels use these axes. */
    private void drawAxes() {
        svg.add("<defs><g id='axes' font-size='10' text-anchor='end'>");
        for (int i = 0; i < MARKS.size(); i++) {
            int y = HEIGHT - i * DECADE;
            svg.add("<path d='M0 %dh%d' stroke='#808890' opacity='.3'/>", y, WIDTH);
            svg.add("<text x='-4' y='%d'>%s</text>", y + 3, MARKS.get(i));
        }
        svg.add("<text x='5' y='%d'>0</text>", HEIGHT + 13);
        svg.add("<text x='%d' y='%d'>%.0f s</text></g></defs>\n", WIDTH, HEIGHT + 13, seconds);
    }

    private void drawPanel(String mix, int x, int y) {
        List<LatencyRow> lines =
                rows.stream().filter(row -> row.mix().equals(mix)).toList();
        svg.add("<g transform='translate(%d %d)'><use href='#axes'/>", x, y);
        svg.add(
                "<text y='-7'>%s, %,.0f ops/s</text>",
                Svg.escaped(mix), lines.getFirst().rate());
        for (LatencyRow line : lines.reversed()) {
            double[] millis = line.run().waits().millisOverTime(PERCENTILE);
            svg.add("<path fill='none' stroke='%s' d='M0 %dl", svg.color(line.system()), yOf(millis[0]));
            for (int i = 1; i < millis.length; i++) {
                svg.add(i == 1 ? "%d%+d" : " %d%+d", STEP, yOf(millis[i]) - yOf(millis[i - 1]));
            }
            svg.add("'/>");
        }
        svg.add("</g>\n");
    }

    /** A value beyond the scale is drawn at its edge. */
    private static int yOf(double millis) {
        return Math.clamp(Math.round(HEIGHT - DECADE * (Math.log10(millis) + 1)), 0, HEIGHT);
    }
}
