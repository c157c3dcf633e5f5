package io.ringtail.server.command.bloom;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.filter.FilterChunks;
import io.ringtail.server.command.filter.FilterType;
import io.ringtail.server.command.filter.Layer;
import io.ringtail.server.command.filter.OpenFilter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** Bloom filters, and the commands {@code BF.*}. Immutable. */
public final class BloomType extends FilterType<OpenBloom> {
    public static final BloomType TYPE = new BloomType();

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

    private BloomType() {
        super(CollectionType.BLOOM, "bloom", "bf", "Bloom filter", OpenBloom::new);
    }

    @Override
    protected void addChanges(CommandTable table) {
        table.addChange("bf.reserve", -4, this::reserve)
                .flags(DENYOOM, FAST)
                .docs(
                        "1.0.0",
                        "O(1)",
                        "Makes an empty Bloom filter.",
                        "key error_rate capacity [EXPANSION expansion] [NONSCALING]");
        table.addChange("bf.add", 3, this::add)
                .flags(READS_FIRST, DENYOOM)
                .docs("1.0.0", ONE, "Adds an item to a Bloom filter.", "key item");
        table.addChange("bf.madd", -3, this::madd)
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs("1.0.0", MANY, "Adds items to a Bloom filter.", "key item [item ...]");
        table.addChange("bf.insert", -4, this::insert)
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs(
                        "1.0.0",
                        MANY,
                        "Adds items to a Bloom filter, which it makes as it is told.",
                        "key [CAPACITY capacity] [ERROR error] [EXPANSION expansion] [NOCREATE] [NONSCALING] ITEMS"
                                + " item [item ...]");
    }

    @Override
    protected void addReads(CommandTable table) {
        table.addRead("bf.card", 2, this::card)
                .flags(FAST)
                .docs("2.4.4", "O(1)", "Counts the items that were added to a Bloom filter.", "key");
        table.addRead("bf.info", -2, this::info)
                .flags(FAST)
                .docs("1.0.0", ONE, "Describes a Bloom filter.", "key [CAPACITY|SIZE|FILTERS|ITEMS|EXPANSION]");
        table.addRead("bf.debug", 2, this::debug).docs("1.0.0", ONE, "Describes the layers of a Bloom filter.", "key");
    }

    private void reserve(Call call) {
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
        OpenBloom filter = tree(call);
        if (filter.open(call, CHANGE)) {
            throw EXISTS;
        }
        filter.reserve(capacity, errorRate, !scales ? 0 : expansion < 0 ? DEFAULT_EXPANSION : expansion);
        finish(call, filter, "bf.reserve");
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

    private void add(Call call) {
        addItems(call, openOrReserve(call), 2, false);
    }

    private void madd(Call call) {
        addItems(call, openOrReserve(call), 2, true);
    }

    private OpenBloom openOrReserve(Call call) {
        OpenBloom filter = tree(call);
        if (!filter.open(call, CHANGE)) {
            filter.reserve(DEFAULT_CAPACITY, DEFAULT_ERROR_RATE, DEFAULT_EXPANSION);
        }
        return filter;
    }

    private void insert(Call call) {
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
        OpenBloom filter = tree(call);
        if (!filter.open(call, CHANGE)) {
            if (!creates) {
                throw OpenFilter.NOT_FOUND;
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
            OpenBloom.Addition addition = filter.add(hash(call, first + done));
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

    private void card(Call call) {
        OpenBloom filter = tree(call);
        call.reply().integer(filter.open(call, READ) ? filter.addedCount() : 0);
    }

    private void info(Call call) {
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

    private void debug(Call call) {
        OpenBloom filter = require(call);
        call.reply().arrayHeader(1 + filter.layerCount());
        call.reply().bulk("size:" + filter.addedCount());
        for (int layer : filter.ownLayers()) {
            long bytes = Layer.blockCount(layer) * OpenBloom.BLOCK_SIZE;
            call.reply().bulk("bytes:" + bytes + " bits:" + bytes * Byte.SIZE + " hashes:" + Layer.bitCount(layer));
        }
    }

    @Override
    protected void scanDump(Call call) {
        if (!FilterChunks.answerNext(call, require(call))) {
            call.reply().arrayHeader(2);
            call.reply().integer(0);
            call.reply().bulk("");
        }
    }
}
