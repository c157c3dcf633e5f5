package io.ringtail.server.status;

import io.ringtail.protocol.Printable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link Status} as text for a terminal: what is wrong comes first. Made for one status. */
public final class StatusScreen {
    private static final int LISTED = 3;
    private static final int EVENTS_LISTED = 5;
    private static final int WIDTH_MAX = 50;

    private final List<String> lines = new ArrayList<>();

    private StatusScreen() {}

    public static String of(Status status) {
        StatusScreen screen = new StatusScreen();
        screen.summary(status);
        screen.table("NODE|ID|STATE|>ANSWERS|>CMD/S|>BUSY|>OWNS|>DATA|>DISK FREE|VERSION",
                status.nodes().stream().map(StatusScreen::row));
        if (status.losses() != null) {
            screen.table(
                    "LOSS OF|>UP|OUTCOME",
                    status.losses().stream()
                            .map(loss -> List.of(loss.name(), loss.nodesUp() + "/" + loss.nodes(), loss.text())));
        }
        screen.lists(status);
        // Names of clusters and hosts are not escaped, and the server may be anything.
        return screen.lines.stream()
                .map(line -> Printable.line(line).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    private void summary(Status status) {
        long up = status.nodes().stream().filter(node -> !node.marks().contains("down")).count();
        lines.add("Cluster " + status.cluster() + ": " + up + " of " + status.nodes().size() + " nodes up, "
                + Shown.count(status.nodes().stream().mapToLong(Status.Node::commandsPerSecond).sum()) + " commands/s"
                + (status.findings().isEmpty() ? ". Nothing is wrong." : ""));
        Status.Service service = status.service();
        if (service != null) {
            lines.add(heading(service.state()) + ": " + service.text());
        }
        Status.Backup backup = status.lastBackup();
        if (backup != null) {
            lines.add("Last backup: " + (backup.unixMillis() == 0 ? "none" : Shown.seconds(backup.ageSeconds())
                    + " ago, at " + Instant.ofEpochSecond(backup.unixMillis() / 1000)));
        }
        Status.Change change = status.change();
        if (change != null || !status.findings().isEmpty()) {
            lines.add("");
        }
        for (Status.Finding finding : status.findings()) {
            lines.add((finding.critical() ? "CRITICAL  " : "WARNING   ") + finding.text());
            lines.add("          " + finding.advice());
        }
        if (change != null) {
            lines.add("UNDER WAY " + change.title() + ": " + change.progress());
            if (change.paused()) {
                lines.add("          To go on: RT.TRANSFERS RESUME, while a majority of the nodes is up");
            }
        }
    }

    private static String heading(Status.@Nullable State state) {
        return switch (state) {
            case AVAILABLE -> "Service available";
            case PARTIAL -> "Service down in part";
            case DOWN -> "Service down";
            case null -> "Service";
        };
    }

    private static List<String> row(Status.Node node) {
        boolean isKnown = !node.marks().contains("down") && node.number("disk-total-bytes") > 0;
        return List.of(
                place(node),
                node.text("id"),
                String.join(",", node.marks()),
                node.answerMicros() == 0 ? "-" : Shown.micros(node.answerMicros()),
                node.seconds().isEmpty() ? "-" : Shown.count(node.commandsPerSecond()),
                isKnown ? Shown.count(node.number("loop-busy-percent")) + " %" : "-",
                Shown.count(node.number("owns-percent")) + " %",
                isKnown ? Shown.bytes(node.number("bytes")) : "-",
                isKnown ? Shown.bytes(node.number("disk-free-bytes")) : "-",
                Objects.requireNonNullElse(node.version(), "-"));
    }

    private static String place(Status.Node node) {
        return Stream.of("datacenter", "rack", "address")
                .map(node::text)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private void lists(Status status) {
        List<Status.Event> events = Objects.requireNonNullElse(status.events(), List.of());
        table(">AGO|SEEN BY|EVENT", events.stream().limit(EVENTS_LISTED).map(event -> List.of(
                Shown.seconds(event.secondsAgo()),
                event.seenBy().size() == 1 ? event.seenBy().getFirst() : event.seenBy().size() + " nodes",
                event.text())));
        table("HOT KEY|>DB|>CMD/S|MOSTLY VIA", status.hotKeys().stream().limit(LISTED)
                .map(key -> List.of(key.name(), "" + key.database(), Shown.count(key.perSecond()), key.node())));
        String searched = status.searchedPercent() < 100 ? " (" + status.searchedPercent() + " % searched)" : "";
        table("BIG KEY" + searched + "|>DB|>SIZE|TYPE", status.bigKeys().stream().limit(LISTED)
                .map(key -> List.of(key.name(), "" + key.database(), Shown.bytes(key.bytes()), key.type())));
        table("SLOW COMMAND|>TOOK|>AGO|AT", status.slowCommands().stream().limit(LISTED).map(slow -> List.of(
                cut(slow.command()), Shown.micros(slow.micros()), Shown.seconds(slow.secondsAgo()), slow.node())));
        table("CACHE|>SIZE|>LIMIT|POLICY", status.caches().stream().map(cache ->
                List.of(cache.prefix(), Shown.bytes(cache.bytes()), Shown.bytes(cache.bytesMax()), cache.policy())));
        if (status.quotas() != null) {
            table("KEYSPACE|>USED|>QUOTA", status.quotas().stream().map(quota ->
                    List.of(quota.prefix(), Shown.bytes(quota.bytes()), Shown.bytes(quota.bytesMax()))));
        }
        if (status.indexes() instanceof Status.Indexes indexes) {
            indexes(indexes);
        }
    }

    private void indexes(Status.Indexes indexes) {
        String more = indexes.count() > indexes.listed().size()
                ? " (of " + Shown.count(indexes.count()) + ", with " + Shown.bytes(indexes.bytes()) + ")"
                : "";
        table("INDEX" + more + "|>DB|>BUILT|>DOCS/NODE|>FAILURES|>SIZE", indexes.listed().stream().map(index -> List.of(
                index.name(),
                "" + index.database(),
                index.builtPercent() + " %",
                Shown.count(index.documents()),
                Shown.count(index.failures()),
                Shown.bytes(index.bytes()))));
    }

    /** One long name does not widen all rows. */
    private static int width(String cell) {
        return cell.length() > WIDTH_MAX ? 0 : cell.length();
    }

    private static String cut(String command) {
        return command.length() <= WIDTH_MAX ? command : command.substring(0, WIDTH_MAX - 3) + "...";
    }

    /** @param heading titles between bars; one that begins with {@code >} is of a column of numbers */
    private void table(String heading, Stream<List<String>> body) {
        String[] titles = heading.split("\\|", -1);
        List<String> first = Stream.of(titles).map(title -> title.replace(">", "")).toList();
        List<List<String>> rows = Stream.concat(Stream.of(first), body).toList();
        if (rows.size() == 1) {
            return;
        }
        int[] widths = new int[titles.length];
        rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], width(row.get(i)))));
        lines.add("");
        for (List<String> row : rows) {
            lines.add(IntStream.range(0, titles.length).mapToObj(i -> {
                String padding = " ".repeat(Math.max(0, widths[i] - row.get(i).length()));
                return titles[i].startsWith(">") ? padding + row.get(i) : row.get(i) + padding;
            }).collect(Collectors.joining("  ")));
        }
    }
}
