package io.ringtail.server.command.bloom;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.filter.FilterErrors.inRange;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.filter.FilterChunks;
import io.ringtail.server.command.filter.FilterErrors;
import io.ringtail.server.command.filter.Layer;
import io.ringtail.server.command.filter.OpenFilter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** The handlers of {@code BF.*}. Stateless; each handler is confined to the thread of its call. */
final class BloomCommands {
    private static final long DEFAULT_CAPACITY = 100;
    private static final double DEFAULT_ERROR_RATE = 0.01;
    private static final long DEFAULT_EXPANSION = 2;

    private static final CommandException BAD_ERROR_RATE = new CommandException("ERR bad error rate");

    /** What {@code BF.INFO} answers. A constant's name is the argument that asks for it alone. */
    private enum Figure {
        CAPACITY("Capacity"),
        SIZE("Size"),
        FILTERS("Number of filters"),
        ITEMS("Number of items inserted"),
        EXPANSION("Expansion rate");

        private final String title;

        Figure(String title) {
            this.title = title;
        }

        long of(OpenBloom filter) {
            return switch (this) {
                case CAPACITY -> filter.capacity();
                case SIZE -> filter.blockBytes();
                case FILTERS -> filter.layerCount();
                case ITEMS -> filter.addedCount();
                case EXPANSION -> filter.expansion();
            };
        }
    }

    private BloomCommands() {}

    static void reserve(Call call) {
        double errorRate = errorRate(call, 2);
        long capacity = capacity(call, 3);
        long expansion = -1;
        boolean scales = true;
        for (int i = 4; i < call.count(); i++) {
            if (call.is(i, "EXPANSION")) {
                expansion = expansion(call, ++i);
            } else if (call.is(i, "NONSCALING")) {
                scales = false;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (!scales && expansion > 0) {
            throw new CommandException("ERR Nonscaling filters cannot expand");
        }
        OpenBloom filter = BloomType.TYPE.tree(call);
        if (filter.open(call, CHANGE)) {
            throw FilterErrors.EXISTS;
        }
        filter.reserve(capacity, errorRate, !scales ? 0 : expansion < 0 ? DEFAULT_EXPANSION : expansion);
        filter.commit();
        call.changed("bf.reserve", 1);
        call.reply().ok();
    }

    private static double errorRate(Call call, int index) {
        if (index >= call.count()) {
            throw CommandException.SYNTAX;
        }
        double rate = call.real(index, BAD_ERROR_RATE);
        if (rate <= 0 || rate >= 1) {
            throw new CommandException("ERR error rate must be in the range (0, 1)");
        }
        return rate;
    }

    private static long capacity(Call call, int index) {
        return inRange(call, index, "capacity", 1, OpenFilter.CAPACITY_MAX);
    }

    private static long expansion(Call call, int index) {
        return inRange(call, index, "expansion", 0, OpenFilter.EXPANSION_MAX);
    }

    static void add(Call call) {
        addItems(call, openOrReserve(call), 2, false);
    }

    static void madd(Call call) {
        addItems(call, openOrReserve(call), 2, true);
    }

    private static OpenBloom openOrReserve(Call call) {
        OpenBloom filter = BloomType.TYPE.tree(call);
        if (!filter.open(call, CHANGE)) {
            filter.reserve(DEFAULT_CAPACITY, DEFAULT_ERROR_RATE, DEFAULT_EXPANSION);
        }
        return filter;
    }

    static void insert(Call call) {
        long capacity = DEFAULT_CAPACITY;
        double errorRate = DEFAULT_ERROR_RATE;
        long expansion = DEFAULT_EXPANSION;
        boolean scales = true;
        boolean creates = true;
        int i = 2;
        for (; i < call.count() && !call.is(i, "ITEMS"); i++) {
            if (call.is(i, "CAPACITY")) {
                capacity = capacity(call, ++i);
            } else if (call.is(i, "ERROR")) {
                errorRate = errorRate(call, ++i);
            } else if (call.is(i, "EXPANSION")) {
                expansion = expansion(call, ++i);
            } else if (call.is(i, "NONSCALING")) {
                scales = false;
            } else if (call.is(i, "NOCREATE")) {
                creates = false;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        int first = i + 1;
        if (first >= call.count()) {
            throw CommandException.wrongArity("bf.insert");
        }
        OpenBloom filter = BloomType.TYPE.tree(call);
        if (!filter.open(call, CHANGE)) {
            if (!creates) {
                throw FilterErrors.NOT_FOUND;
            }
            filter.reserve(capacity, errorRate, scales ? expansion : 0);
        }
        addItems(call, filter, first, true);
    }

    /** As in Redis, the first item that finds the filter full ends the reply. The items before it stay added. */
    private static void addItems(Call call, OpenBloom filter, int first, boolean answersArray) {
        int count = call.count() - first;
        BitSet added = new BitSet(count);
        int done = 0;
        for (; done < count; done++) {
            filter.expectAdditions(count);
            OpenBloom.Addition addition = filter.add(OpenFilter.hash(call, first + done));
            if (addition == OpenBloom.Addition.FULL) {
                break;
            }
            added.set(done, addition == OpenBloom.Addition.ADDED);
        }
        ReplyWriter reply = call.reply();
        if (answersArray) {
            reply.arrayHeader(Math.min(done + 1, count));
        }
        for (int i = 0; i < done; i++) {
            reply.bool(added.get(i));
        }
        if (done < count) {
            reply.error(filter.expansion() == 0 ? "ERR non scaling filter is full" : "ERR Maximum expansions reached");
        }
        if (!added.isEmpty()) {
            filter.commit();
            call.changed("bf.add", 1);
        }
    }

    static void exists(Call call) {
        BloomType.TYPE.tree(call).answerWhichExist(call);
    }

    static void mexists(Call call) {
        call.reply().arrayHeader(call.count() - 2);
        exists(call);
    }

    static void card(Call call) {
        OpenBloom filter = BloomType.TYPE.tree(call);
        call.reply().integer(filter.open(call, READ) ? filter.addedCount() : 0);
    }

    private static OpenBloom require(Call call) {
        OpenBloom filter = BloomType.TYPE.tree(call);
        if (!filter.open(call, READ)) {
            throw FilterErrors.NOT_FOUND;
        }
        return filter;
    }

    static void info(Call call) {
        if (call.count() > 3) {
            throw CommandException.wrongArity("bf.info");
        }
        OpenBloom filter = require(call);
        List<Figure> asked = Arrays.stream(Figure.values())
                .filter(figure -> call.count() == 2 || call.is(2, figure.name()))
                .toList();
        if (asked.isEmpty()) {
            throw new CommandException("ERR Invalid information value");
        }
        ReplyWriter reply = call.reply();
        boolean hasTitles = asked.size() > 1 || reply.protocolVersion() > 2;
        if (hasTitles) {
            reply.mapHeader(asked.size());
        } else {
            reply.arrayHeader(1);
        }
        for (Figure figure : asked) {
            if (hasTitles) {
                reply.simpleString(figure.title);
            }
            if (figure == Figure.EXPANSION && filter.expansion() == 0) {
                reply.nullBulk();
            } else {
                reply.integer(figure.of(filter));
            }
        }
    }

    static void debug(Call call) {
        OpenBloom filter = require(call);
        call.reply().arrayHeader(1 + filter.layerCount());
        call.reply().bulk("size:" + filter.addedCount());
        for (int layer : filter.ownLayers()) {
            long bytes = Layer.blockCount(layer) * OpenBloom.BLOCK_SIZE;
            call.reply().bulk("bytes:" + bytes + " bits:" + bytes * Byte.SIZE + " hashes:" + Layer.bitCount(layer));
        }
    }

    static void scanDump(Call call) {
        if (!FilterChunks.answerNext(call, require(call))) {
            call.reply().arrayHeader(2);
            call.reply().integer(0);
            call.reply().bulk("");
        }
    }

    static void loadChunk(Call call) {
        FilterChunks.load(call, BloomType.TYPE.tree(call));
        call.changed("bf.loadchunk", 1);
    }
}
