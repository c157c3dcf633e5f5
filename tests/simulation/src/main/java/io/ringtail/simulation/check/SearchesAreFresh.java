package io.ringtail.simulation.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a search misses no write that was acknowledged before it began, shows nothing that was deleted or
 * replaced before, and counts each key once. Confined to one thread.
 *
 * <p>Each write leaves its key with a number that no other write has, or deletes the key. A write is <i>visible</i> to
 * a search if it began before the search ended, and no later write of the key was acknowledged before the search began.
 * The search has to treat each key as one of its visible writes demands. Keys are judged one by one, because a search
 * is not of one moment.
 */
public final class SearchesAreFresh {
    /** The number of a key that has none. No query matches it. */
    public static final int ABSENT = -1;

    public static final long NO_EXPIRY = Long.MAX_VALUE;

    private static final Write NOT_YET_WRITTEN = new Write(new Span(-1, -1, -1, 0), ABSENT, NO_EXPIRY);

    /** A write that was not refused. */
    public record Write(Span span, int number, long expiryMillis) {}

    /** @param number null if the search has not asked for it */
    public record Row(String key, @Nullable Integer number) {}

    /** What the clocks of the nodes may have shown during a search. Both ends are inclusive. */
    public record WallTimes(long lowestMillis, long highestMillis) {}

    /**
     * A search that has succeeded.
     *
     * @param prefix of the keys of its index
     * @param rows all matches, or null if it has only counted them
     */
    public record Search(
            String command,
            Span span,
            WallTimes wall,
            String prefix,
            IntPredicate matches,
            int total,
            @Nullable List<Row> rows) {}

    private final Map<String, List<Write>> writes = new TreeMap<>();
    private final List<Search> searches = new ArrayList<>();
    private final List<Long> lossNanos = new ArrayList<>();

    public void written(String key, Write write) {
        writes.computeIfAbsent(key, _ -> new ArrayList<>(List.of(NOT_YET_WRITTEN)))
                .add(write);
    }

    public void searched(Search search) {
        searches.add(search);
    }

    /** The only copy of the data loses power at some time, and with it any of the writes before. */
    public void mayLoseWrites(long atNanos) {
        lossNanos.add(atNanos);
    }

    /** Names the first search that is wrong. */
    public List<Violation> check() {
        Violation first = Violation.first(searches, this::check);
        return first == null ? List.of() : List.of(first);
    }

    private @Nullable Violation check(Search search) {
        Map<String, Row> rows = new HashMap<>();
        for (Row row : search.rows == null ? List.<Row>of() : search.rows) {
            if (rows.put(row.key, row) != null) {
                return violation(search, row.key + " is there twice");
            }
            List<Write> visible = visible(row.key, search);
            if (!row.key.startsWith(search.prefix) || visible.stream().noneMatch(each -> mayShow(each, row, search))) {
                return violation(search, "it shows " + row + ", whose last writes are" + listed(visible));
            }
        }
        int least = 0;
        int most = 0;
        for (String key : writes.keySet()) {
            List<Write> visible = key.startsWith(search.prefix) ? visible(key, search) : List.of(NOT_YET_WRITTEN);
            boolean mustMatch =
                    visible.stream().allMatch(each -> matchesAt(search.wall.highestMillis + 1, each, search));
            if (mustMatch && search.rows != null && !rows.containsKey(key)) {
                return violation(search, "it misses " + key + ", whose last writes are" + listed(visible));
            }
            least += mustMatch ? 1 : 0;
            most += visible.stream().anyMatch(each -> matchesAt(search.wall.lowestMillis, each, search)) ? 1 : 0;
        }
        boolean fits =
                search.rows == null ? search.total >= least && search.total <= most : search.total == rows.size();
        return fits
                ? null
                : violation(
                        search,
                        "its total is " + search.total + " with " + rows.size() + " rows, and " + least + " to " + most
                                + " keys match");
    }

    private List<Write> visible(String key, Search search) {
        List<Write> all = writes.getOrDefault(key, List.of(NOT_YET_WRITTEN));
        List<Write> acknowledged = all.stream()
                .filter(write -> write.span.precedes(search.span) && !mayBeLost(write, search))
                .toList();
        return all.stream()
                .filter(write -> !search.span.precedes(write.span))
                .filter(write -> acknowledged.stream().noneMatch(later -> write.span.precedes(later.span)))
                .toList();
    }

    private boolean mayBeLost(Write write, Search search) {
        return lossNanos.stream()
                .anyMatch(nanos -> write.span.callNanos() <= nanos && nanos <= search.span.replyNanos());
    }

    private static boolean mayShow(Write write, Row row, Search search) {
        return matchesAt(search.wall.lowestMillis, write, search) && (row.number == null || row.number == write.number);
    }

    private static boolean matchesAt(long millis, Write write, Search search) {
        return write.number != ABSENT && search.matches.test(write.number) && millis <= write.expiryMillis;
    }

    private static String listed(List<Write> visible) {
        StringBuilder text = new StringBuilder();
        visible.stream()
                .sorted(Comparator.comparingLong(write -> write.span.callNanos()))
                .forEach(write -> text.append("\n    ").append(write));
        return text.toString();
    }

    private static Violation violation(Search search, String what) {
        return new Violation(SearchesAreFresh.class, search.command, search.span + ": " + what);
    }
}
