package io.ringtail.bench.mixes;

import java.util.List;
import java.util.function.Function;

/** Draws estimated rates over the number of nodes, with a panel for each mix and pipeline. Confined to one thread. */
final class ScalePlot {
    private static final int WIDTH = 200;
    private static final int HEIGHT = 110;
    private static final int LEFT = 45;
    private static final int TOP = 70;
    private static final int CELL_WIDTH = WIDTH + LEFT + 20;
    private static final int CELL_HEIGHT = HEIGHT + 50;

    private final List<ScaleRow> rows;
    private final List<Integer> sizes;
    private final Svg svg;

    /** @param rows the smaller clusters first */
    ScalePlot(List<ScaleRow> rows) {
        // A very short measurement may see no CPU time at all.
        this.rows = rows.stream()
                .filter(row -> Double.isFinite(row.estimatedRate()))
                .toList();
        sizes = distinct(ScaleRow::nodes);
        svg = new Svg(distinct(ScalePlot::line));
    }

    private <T> List<T> distinct(Function<ScaleRow, T> column) {
        return rows.stream().map(column).distinct().toList();
    }

    private static String line(ScaleRow row) {
        return row.system() + ", " + row.mode().title() + " clients";
    }

    String svg() {
        List<String> mixes = distinct(ScaleRow::mix);
        List<Integer> pipelines = distinct(ScaleRow::pipeline);
        svg.begin(
                Math.max(3, mixes.size()) * CELL_WIDTH,
                TOP + pipelines.size() * CELL_HEIGHT - 25,
                LEFT,
                "Thousand operations a second by the number of nodes, with a core for each: an estimate from CPU"
                        + " times");
        for (int y = 0; y < pipelines.size(); y++) {
            for (int x = 0; x < mixes.size(); x++) {
                svg.add("<g transform='translate(%d %d)'>", LEFT + x * CELL_WIDTH, TOP + y * CELL_HEIGHT);
                drawPanel(mixes.get(x), pipelines.get(y));
                svg.add("</g>\n");
            }
        }
        return svg.end();
    }

    private void drawPanel(String mix, int pipeline) {
        List<ScaleRow> own = rows.stream()
                .filter(row -> row.mix().equals(mix) && row.pipeline() == pipeline)
                .toList();
        double highest = own.stream().mapToDouble(ScaleRow::estimatedRate).reduce(10_000, Math::max);
        double step = Math.pow(10, Math.floor(Math.log10(highest / 2)));
        double top = Math.ceil(highest / step) * step;
        svg.add("<text y='-9'>%s, %s</text>", Svg.escaped(mix), pipeline == 1 ? "one at a time" : "by " + pipeline);
        for (int half = 0; half <= 2; half++) {
            int y = HEIGHT - half * HEIGHT / 2;
            svg.add("<path d='M0 %dh%d' stroke='#808890' opacity='.3'/>", y, WIDTH);
            svg.add("<text x='-6' y='%d' font-size='10' text-anchor='end'>%,.0f</text>", y + 3, top * half / 2000);
        }
        for (int size : sizes) {
            svg.add("<text x='%d' y='%d' font-size='10' text-anchor='middle'>%d</text>", xOf(size), HEIGHT + 13, size);
        }
        for (String line : distinct(ScalePlot::line)) {
            svg.add("<polyline fill='none' stroke-width='2' stroke='%s' points='", svg.color(line));
            own.stream()
                    .filter(row -> line(row).equals(line))
                    .forEach(row -> svg.add("%d,%.0f ", xOf(row.nodes()), HEIGHT * (1 - row.estimatedRate() / top)));
            svg.add("'/>");
        }
    }

    private int xOf(int nodes) {
        return WIDTH * (nodes - sizes.getFirst()) / Math.max(1, sizes.getLast() - sizes.getFirst());
    }
}
