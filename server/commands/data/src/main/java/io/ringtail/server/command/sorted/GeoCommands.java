package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import java.util.Locale;
import java.util.function.Consumer;

/** Places by their names. Stateless; each handler is confined to the thread of its call. */
final class GeoCommands {
    private GeoCommands() {}

    static void register(CommandTable table) {
        table.addChange("geoadd", -5, GeoCommands::geoadd)
                .flags(READS_FIRST, DENYOOM)
                .docs("3.2.0", "O(log N) for each place", "Adds places or moves them.",
                        "key [NX|XX] [CH] longitude latitude member [longitude latitude member ...]");
        table.addRead("geopos", -2, call -> each(call, point -> point.reply(call.reply()), call.reply()::nullArray))
                .docs("3.2.0", "O(log N) for each place", "Answers where places are.", "key [member [member ...]]");
        table.addRead("geohash", -2, call ->
                each(call, point -> call.reply().bulk(point.geohash()), call.reply()::nullBulk))
                .docs("3.2.0", "O(log N) for each place", "Answers the geohashes of places.",
                        "key [member [member ...]]");
        table.addRead("geodist", -4, GeoCommands::geodist)
                .docs("3.2.0", "O(log N)", "Answers how far two places are apart.", "key member1 member2 [M|KM|FT|MI]");
    }

    static double metersOfUnit(Call call, int index) {
        return switch (call.quoted(index).toLowerCase(Locale.ROOT)) {
            case "m" -> 1;
            case "km" -> 1000;
            case "ft" -> 0.3048;
            case "mi" -> 1609.34;
            default -> throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
        };
    }

    static void replyDistance(Call call, double distance) {
        call.reply().bulk(GeoPoint.decimals(distance, 4));
    }

    private static void geoadd(Call call) {
        Adding adding = new Adding(call, false);
        int first = 2;
        while (first < call.count() && adding.takesCommonOption(first)) {
            first++;
        }
        if (first == call.count() || (call.count() - first) % 3 != 0 || adding.excludesAll()) {
            throw CommandException.SYNTAX;
        }
        double[] scores = new double[(call.count() - first) / 3];
        for (int i = 0; i < scores.length; i++) {
            scores[i] = GeoPoint.parse(call, first + 3 * i).score();
        }
        adding.run(scores, first + 2, 3);
    }

    private static void each(Call call, Consumer<GeoPoint> found, Runnable missing) {
        OpenSortedSet set = SortedSetCommands.open(call, 1, READ);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            double score = SortedSetCommands.find(call, set, i);
            if (Double.isNaN(score)) {
                missing.run();
            } else {
                found.accept(GeoPoint.ofScore(score));
            }
        }
    }

    private static void geodist(Call call) {
        if (call.count() > 5) {
            throw CommandException.SYNTAX;
        }
        double unit = call.count() == 5 ? metersOfUnit(call, 4) : 1;
        OpenSortedSet set = SortedSetCommands.open(call, 1, READ);
        double from = SortedSetCommands.find(call, set, 2);
        double to = SortedSetCommands.find(call, set, 3);
        if (Double.isNaN(from) || Double.isNaN(to)) {
            call.reply().nullBulk();
        } else {
            replyDistance(call, GeoPoint.ofScore(from).metersTo(GeoPoint.ofScore(to)) / unit);
        }
    }
}
