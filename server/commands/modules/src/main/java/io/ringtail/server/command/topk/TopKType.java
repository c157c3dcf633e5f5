package io.ringtail.server.command.topk;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.WALKS;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.Grid;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.module.ModuleType;
import io.ringtail.server.command.topk.TopItems.Listed;
import java.util.List;

/** The commands {@code TOPK.*}. Immutable. */
public final class TopKType extends ModuleType<OpenTopK> {
    public static final TopKType TYPE = new TopKType();

    private static final int DEFAULT_WIDTH = 8;
    private static final int DEFAULT_DEPTH = 7;
    private static final double DEFAULT_DECAY = 0.9;
    private static final int INCREMENT_MAX = 100_000;
    private static final String INVALID_INCREMENT = "TopK: increment must be an integer from 0 to " + INCREMENT_MAX;

    private TopKType() {
        super(CollectionType.TOP_K, "topk", Module.BLOOM, OpenTopK::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        table.addChange("topk.reserve", -3, TopKType::reserve)
                .flags(DENYOOM, FAST)
                .docs("2.0.0", "O(1)", "Creates a top-k sketch.", "key topk [width depth decay]");
        table.addChange("topk.add", -3, call -> add(call, false))
                .flags(DENYOOM, MAY_TAKE_LONG)
                .docs("2.0.0", "O(N), N items", "Counts items once each.", "key item [item ...]");
        table.addChange("topk.incrby", -4, call -> add(call, true))
                .flags(DENYOOM, MAY_TAKE_LONG)
                .docs("2.0.0", "O(N), N items", "Counts items.", "key item increment [item increment ...]");
        table.addRead("topk.query", -3, TopKType::query)
                .docs("2.0.0", "O(N), N items", "Tells whether items are listed.", "key item [item ...]");
        table.addRead("topk.count", -3, TopKType::count)
                .docs("2.0.0", "O(N), N items", "Estimates the counts of items.", "key item [item ...]");
        table.addRead("topk.list", -2, TopKType::list)
                .flags(WALKS)
                .docs("2.0.0", "O(k log k)", "Lists the most frequent items.", "key [WITHCOUNT]");
        table.addRead("topk.info", 2, TopKType::info)
                .flags(FAST)
                .docs("2.0.0", "O(1)", "Tells the parameters of a top-k sketch.", "key");
    }

    private static OpenTopK open(Call call, OpenTree.Purpose purpose) {
        OpenTopK sketch = TYPE.tree(call);
        if (!call.open(sketch, 1, purpose)) {
            throw new CommandException("TopK: key does not exist");
        }
        return sketch;
    }

    private static void reserve(Call call) {
        boolean hasParameters = call.count() == 6;
        if (!hasParameters && call.count() != 3) {
            throw CommandException.wrongArity("topk.reserve");
        }
        OpenTopK sketch = TYPE.tree(call);
        if (sketch.open(call.key(1), CHANGE) != OpenCollection.Found.NOTHING) {
            throw new CommandException("TopK: key already exists");
        }
        long k = call.integer(2, 1, "TopK: invalid k");
        long width = hasParameters ? call.integer(3, 1, "TopK: invalid width") : DEFAULT_WIDTH;
        long depth = hasParameters ? call.integer(4, 1, "TopK: invalid depth") : DEFAULT_DEPTH;
        CommandException invalidDecay = new CommandException("TopK: invalid decay value, must be > 0 and <= 1");
        double decay = hasParameters ? call.real(5, invalidDecay) : DEFAULT_DECAY;
        if (!OpenTopK.isDecay(decay)) {
            throw invalidDecay;
        }
        if (k > OpenTopK.K_MAX || !Grid.fits(width, depth)) {
            throw new CommandFailure("ERR the sketch is too large: k " + k + ", width " + width + " and depth " + depth
                    + ", the limits are a k of " + OpenTopK.K_MAX + ", " + Grid.CELLS_MAX + " buckets and a depth of "
                    + Grid.DEPTH_MAX);
        }
        sketch.create(k, width, depth, decay);
        finish(call, sketch, "topk.reserve");
    }

    private static void add(Call call, boolean hasIncrements) {
        int step = hasIncrements ? 2 : 1;
        if (call.count() % step != 0) {
            throw CommandException.wrongArity("topk.incrby");
        }
        OpenTopK sketch = open(call, CHANGE);
        sketch.expectAdditions(call.count() / step);
        Request request = call.request();
        for (int i = 2; i < call.count(); i += step) {
            Call.checkSize("item", request.size(i), OpenTopK.ITEM_SIZE_MAX);
            if (hasIncrements && call.integer(i + 1, 0, INVALID_INCREMENT) > INCREMENT_MAX) {
                throw new CommandException(INVALID_INCREMENT);
            }
        }
        call.reply().arrayHeader((call.count() - 2) / step);
        for (int i = 2; i < call.count(); i += step) {
            int increment = hasIncrements ? (int) call.integer(i + 1) : 1;
            byte[] expelled = sketch.add(request.array(), request.offset(i), request.size(i), increment);
            if (expelled == null) {
                call.reply().nullBulk();
            } else {
                call.reply().bulk(expelled);
            }
        }
        sketch.commit();
        call.changed(hasIncrements ? "topk.incrby" : "topk.add", 1);
    }

    private static void query(Call call) {
        OpenTopK sketch = open(call, READ);
        sketch.maybeTakeLongToRead(call.count() / Grid.CELLS_OF_ENTRY);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().bool(sketch.isListed(hash(call, i)));
        }
    }

    private static void count(Call call) {
        OpenTopK sketch = open(call, READ);
        sketch.maybeTakeLongToRead(call.count() * (sketch.depth() + 1) / Grid.CELLS_OF_ENTRY);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().integer(sketch.estimate(hash(call, i)));
        }
    }

    private static void list(Call call) {
        if (call.count() > 3) {
            throw CommandException.wrongArity("topk.list");
        }
        boolean hasCounts = call.count() == 3;
        if (hasCounts && !call.is(2, "WITHCOUNT")) {
            throw CommandException.SYNTAX;
        }
        OpenTopK sketch = open(call, READ);
        List<Listed> items = sketch.list();
        call.reply().arrayHeader(hasCounts ? 2 * items.size() : items.size());
        for (Listed listed : items) {
            call.reply().bulk(sketch.item(listed));
            if (hasCounts) {
                call.reply().integer(listed.count());
            }
        }
    }

    private static void info(Call call) {
        OpenTopK sketch = open(call, READ);
        ReplyWriter reply = call.reply();
        reply.mapHeader(4);
        figure(call, "k", sketch.k());
        figure(call, "width", sketch.width());
        figure(call, "depth", sketch.depth());
        reply.simpleString("decay");
        reply.doubleValue(sketch.decay());
    }
}
