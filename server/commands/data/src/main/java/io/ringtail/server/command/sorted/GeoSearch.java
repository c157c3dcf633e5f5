package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.KEYWISE;
import static io.ringtail.server.command.CommandFlag.LAST_KEY;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;

import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.ScratchMemory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One search for the places in an area. Made for the command; confined to its thread. */
final class GeoSearch {
    private static final String COMPLEXITY = "O(log N + M), M places nearby";
    private static final String AREA = "[FROMMEMBER member|FROMLONLAT longitude latitude]"
            + " <BYRADIUS radius <M|KM|FT|MI>|BYBOX width height <M|KM|FT|MI>"
            + "|BYPOLYGON num-vertices longitude latitude [longitude latitude ...]>";

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Found(byte[] member, double score, double distance) {}

    private final Call call;
    private final OpenSortedSet set;
    private GeoPoint center = new GeoPoint(0, 0);
    private boolean fromMember;
    private boolean fromPoint;
    private boolean byRadius;
    private boolean byBox;
    private @Nullable GeoPolygon polygon;
    private double unitMeters = 1;
    private double east;
    private double north;
    private boolean withDistance;
    private boolean withHash;
    private boolean withPoint;
    private boolean takesAny;
    private long most;
    private @Nullable Comparator<Found> order;
    private int destination;
    private boolean storesDistance;

    static void register(CommandTable table) {
        table.addRead("geosearch", -7, call -> new GeoSearch(call, 1).search(false))
                .docs("6.2.0", COMPLEXITY, "Finds the places in an area.",
                        "key " + AREA + " [COUNT count [ANY]] [ASC|DESC] [WITHCOORD] [WITHDIST] [WITHHASH]");
        table.addStore("geosearchstore", -8, call -> new GeoSearch(call, 2).search(true))
                .keys(1, 2, 1)
                .docs("6.2.0", COMPLEXITY, "Stores the places in an area.",
                        "destination source " + AREA + " [COUNT count [ANY]] [ASC|DESC] [STOREDIST]");
        addRadius(table, "georadius", false);
        addRadius(table, "georadiusbymember", true);
    }

    /** Adds a search around a point or a member, and its form that stores nothing. */
    private static void addRadius(CommandTable table, String name, boolean byMember) {
        int firstOption = byMember ? 5 : 6;
        String places = "the places around a " + (byMember ? "place." : "point.");
        String syntax = (byMember ? "key member" : "key longitude latitude")
                + " radius <M|KM|FT|MI> [WITHCOORD] [WITHDIST] [WITHHASH] [COUNT count [ANY]] [ASC|DESC]";
        table.addWrite(name, -firstOption, call -> new GeoSearch(call, 1).radius(byMember, true))
                .flags(DENYOOM, KEYWISE, LAST_KEY, MAY_TAKE_LONG)
                .keyFinder((request, keys) -> keys(request, firstOption, keys))
                .docs("3.2.0", COMPLEXITY, "Finds or stores " + places, syntax + " [STORE key|STOREDIST key]");
        table.addRead(name + "_ro", -firstOption, call -> new GeoSearch(call, 1).radius(byMember, false))
                .docs("3.2.10", COMPLEXITY, "Finds " + places, syntax);
    }

    private static void keys(Request request, int firstOption, IntConsumer keys) {
        keys.accept(1);
        int stored = 0;
        for (int i = firstOption; i + 1 < request.count(); i++) {
            if (request.is(i, "STORE") || request.is(i, "STOREDIST")) {
                stored = ++i;
            }
        }
        if (stored > 0) {
            keys.accept(stored);
        }
    }

    private GeoSearch(Call call, int source) {
        this.call = call;
        this.set = SortedSetCommands.open(call, source, READ);
    }

    // ---- arguments

    private void radius(boolean byMember, boolean mayStore) {
        int firstOption = byMember ? 5 : 6;
        center = byMember ? placeOf(2) : GeoPoint.parse(call, 2);
        if (!byMember || set.size() > 0) {
            readRadius(firstOption - 2);
        }
        for (int i = firstOption; i < call.count(); i++) {
            if (mayStore && (call.is(i, "STORE") || call.is(i, "STOREDIST")) && i + 1 < call.count()) {
                storesDistance = call.is(i, "STOREDIST");
                destination = ++i;
            } else {
                i += readOption(i);
            }
        }
        checkStored("STORE option in GEORADIUS");
        run(KeyEvent.GEORADIUSSTORE);
    }

    private void search(boolean stores) {
        destination = stores ? 1 : 0;
        for (int i = 2 + destination; i < call.count(); i++) {
            int left = call.count() - i - 1;
            if (stores && call.is(i, "STOREDIST")) {
                storesDistance = true;
            } else if (call.is(i, "BYPOLYGON") && left >= 1) {
                polygon = GeoPolygon.parse(call, i + 1);
                center = polygon.center();
                i += 1 + 2 * polygon.vertexCount();
            } else if (call.is(i, "FROMMEMBER") && left >= 1 && !fromPoint) {
                fromMember = true;
                center = placeOf(++i);
            } else if (call.is(i, "FROMLONLAT") && left >= 2 && !fromMember) {
                fromPoint = true;
                center = GeoPoint.parse(call, i + 1);
                i += 2;
            } else if (call.is(i, "BYRADIUS") && left >= 2 && !byBox) {
                readRadius(i + 1);
                i += 2;
            } else if (call.is(i, "BYBOX") && left >= 3 && !byRadius) {
                readBox(i + 1);
                i += 3;
            } else {
                i += readOption(i);
            }
        }
        checkStored("GEOSEARCHSTORE");
        if (polygon != null && (fromMember || fromPoint || byRadius || byBox)) {
            throw CommandException.SYNTAX;
        }
        if (polygon == null && (fromMember == fromPoint || byRadius == byBox)) {
            String choice = fromMember == fromPoint ? "FROMMEMBER or FROMLONLAT" : "BYRADIUS and BYBOX";
            throw new CommandException("ERR exactly one of " + choice + " can be specified for " + call.text(0));
        }
        run(KeyEvent.GEOSEARCHSTORE);
    }

    private GeoPoint placeOf(int member) {
        double score = set.size() == 0 ? 0 : SortedSetCommands.find(call, set, member);
        if (Double.isNaN(score)) {
            throw new CommandException("ERR could not decode requested zset member");
        }
        return GeoPoint.ofScore(score);
    }

    private void readRadius(int index) {
        byRadius = true;
        east = call.real(index, new CommandException("ERR need numeric radius"));
        north = east;
        if (east < 0) {
            throw new CommandException("ERR radius cannot be negative");
        }
        unitMeters = GeoCommands.metersOfUnit(call, index + 1);
    }

    private void readBox(int index) {
        byBox = true;
        east = call.real(index, new CommandException("ERR need numeric width")) / 2;
        north = call.real(index + 1, new CommandException("ERR need numeric height")) / 2;
        if (east < 0 || north < 0) {
            throw new CommandException("ERR height or width cannot be negative");
        }
        unitMeters = GeoCommands.metersOfUnit(call, index + 2);
    }

    /** Reads an option that all searches have. Returns how many arguments behind it belong to it. */
    private int readOption(int index) {
        if (call.is(index, "COUNT") && index + 1 < call.count()) {
            most = call.integerAtLeast(index + 1, 1, "ERR COUNT must be > 0");
            return 1;
        }
        switch (call.quoted(index).toUpperCase(Locale.ROOT)) {
            case "WITHDIST" -> withDistance = true;
            case "WITHHASH" -> withHash = true;
            case "WITHCOORD" -> withPoint = true;
            case "ANY" -> takesAny = true;
            case "ASC" -> order = Comparator.comparingDouble(Found::distance);
            case "DESC" -> order = Comparator.comparingDouble(Found::distance).reversed();
            default -> throw CommandException.SYNTAX;
        }
        return 0;
    }

    private void checkStored(String what) {
        if (destination > 0 && (withDistance || withHash || withPoint)) {
            throw new CommandException(
                    "ERR " + what + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }
    }

    // ---- searching

    private void run(KeyEvent stored) {
        if (takesAny && most == 0) {
            throw new CommandException("ERR the ANY argument requires COUNT argument");
        }
        if (destination == 0) {
            List<Found> chosen = chosen();
            call.reply().arrayHeader(chosen.size());
            chosen.forEach(this::reply);
            return;
        }
        OpenSortedSet made = call.otherTrees().sortedSet();
        try (OpenSortedSet.Loader loader = made.load()) {
            Consumer<Found> adding = found ->
                    loader.add(found.member, 0, found.member.length, storesDistance ? found.distance : found.score);
            if (most == 0 || takesAny) {
                ScratchMemory memory = new ScratchMemory(call);
                find(memory::store, adding);
            } else {
                chosen().forEach(adding);
            }
            boolean ignored = call.open(made, destination, REPLACE);
            loader.finish();
        }
        call.store(made, destination, stored);
    }

    private List<Found> chosen() {
        List<Found> all = new ArrayList<>();
        find(new ScratchMemory(call)::keep, all::add);
        if (order != null || (most > 0 && !takesAny)) {
            all.sort(order != null ? order : Comparator.comparingDouble(Found::distance));
        }
        return most == 0 || most > all.size() ? all : all.subList(0, (int) most);
    }

    /** @param counting counts the memory of a member */
    private void find(UnaryOperator<byte[]> counting, Consumer<Found> taker) {
        GeoShape area = polygon != null ? polygon : new GeoArea(center, byBox, east * unitMeters, north * unitMeters);
        long count = 0;
        long scanned = 0;
        long size = set.size();
        for (GeoShape.Cell cell : area.cells()) {
            long first = set.countBelow(cell.from(), false);
            for (long rank = first; rank < size && set.at(rank).score() < cell.to(); rank++) {
                set.maybeTakeLongToScan(++scanned);
                GeoPoint point = GeoPoint.ofScore(set.score());
                if (area.contains(point)) {
                    set.maybeTakeLong(destination == 0 ? 0 : count);
                    double distance = center.metersTo(point) / unitMeters;
                    taker.accept(new Found(counting.apply(set.member()), set.score(), distance));
                    count++;
                }
                if (takesAny && count == most) {
                    return;
                }
            }
        }
    }

    private void reply(Found found) {
        int more = (withDistance ? 1 : 0) + (withHash ? 1 : 0) + (withPoint ? 1 : 0);
        if (more > 0) {
            call.reply().arrayHeader(1 + more);
        }
        call.reply().bulk(found.member);
        if (withDistance) {
            GeoCommands.replyDistance(call, found.distance);
        }
        if (withHash) {
            call.reply().integer((long) found.score);
        }
        if (withPoint) {
            GeoPoint.ofScore(found.score).reply(call.reply());
        }
    }
}
