package io.ringtail.server.command.topk;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.WALKS;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.MemberKeys;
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
        table.add("topk.reserve", -3, TopKType::reserve)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, FAST)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(1)", "Creates a top-k sketch.", "key topk [width depth decay]");
        table.add("topk.add", -3, call -> add(call, false))
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(N), N items", "Counts items once each.", "key item [item ...]");
        table.add("topk.incrby", -4, call -> add(call, true))
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(N), N items", "Counts items.", "key item increment [item increment ...]");
        table.add("topk.query", -3, TopKType::query)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(N), N items", "Tells whether items are listed.", "key item [item ...]");
        table.add("topk.count", -3, TopKType::count)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(N), N items", "Estimates the counts of items.", "key item [item ...]");
        table.add("topk.list", -2, TopKType::list)
                .flags(READONLY, WALKS)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(k log k)", "Lists the most frequent items.", "key [WITHCOUNT]");
        table.add("topk.info", 2, TopKType::info)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs("topk", "2.0.0", "O(1)", "Tells the parameters of a top-k sketch.", "key");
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
        sketch.commit();
        call.changed("topk.reserve", 1);
        call.reply().ok();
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
            call.reply().bool(sketch.isListed(hash(call.request(), i)));
        }
    }

    private static void count(Call call) {
        OpenTopK sketch = open(call, READ);
        sketch.maybeTakeLongToRead(call.count() * (sketch.depth() + 1) / Grid.CELLS_OF_ENTRY);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().integer(sketch.estimate(hash(call.request(), i)));
        }
    }

    private static long hash(Request request, int index) {
        return MemberKeys.hash(request.array(), request.offset(index), request.size(index));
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
        reply.simpleString("k");
        reply.integer(sketch.k());
        reply.simpleString("width");
        reply.integer(sketch.width());
        reply.simpleString("depth");
        reply.integer(sketch.depth());
        reply.simpleString("decay");
        reply.doubleValue(sketch.decay());
    }
}
