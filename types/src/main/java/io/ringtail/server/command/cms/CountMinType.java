package io.ringtail.server.command.cms;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.FIRST_KEY;
import static io.ringtail.server.command.CommandFlag.KEYWISE;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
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
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.module.ModuleType;

/** The commands {@code CMS.*}. Immutable. */
public final class CountMinType extends ModuleType<OpenCountMin> {
    public static final CountMinType TYPE = new CountMinType();

    private CountMinType() {
        super(CollectionType.COUNT_MIN, "cms", Module.BLOOM, OpenCountMin::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        table.add("cms.initbydim", 4, CountMinType::initByDimensions)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, FAST)
                .keys(1, 1, 1)
                .docs("cms", "2.0.0", "O(1)", "Creates a count-min sketch of given dimensions.", "key width depth");
        table.add("cms.initbyprob", 4, CountMinType::initByProbability)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, FAST)
                .keys(1, 1, 1)
                .docs("cms", "2.0.0", "O(1)", "Creates a count-min sketch for an error.", "key error probability");
        table.add("cms.incrby", -4, CountMinType::increment)
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs("cms", "2.0.0", "O(N), N items", "Counts items.", "key item increment [item increment ...]");
        table.add("cms.query", -3, CountMinType::query)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs("cms", "2.0.0", "O(N), N items", "Estimates the counts of items.", "key item [item ...]");
        table.add("cms.merge", -4, CountMinMerge::run)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, KEYWISE, FIRST_KEY, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .keyFinder((request, keys) -> {
                    keys.accept(1);
                    KeyPositions.countedAt(2).find(request, keys);
                })
                .docs(
                        "cms",
                        "2.0.0",
                        "O(N), N counters of all sketches",
                        "Makes a count-min sketch the weighted sum of others.",
                        "destination numkeys key [key ...] [WEIGHTS weight [weight ...]]");
        table.add("cms.info", 2, CountMinType::info)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs("cms", "2.0.0", "O(1)", "Tells the dimensions and the total of a count-min sketch.", "key");
    }

    /** Opens the sketch that an argument names. */
    static OpenCountMin open(Call call, int index, OpenTree.Purpose purpose) {
        OpenCountMin sketch = TYPE.tree(call);
        if (!call.open(sketch, index, purpose)) {
            throw new CommandException("CMS: key does not exist");
        }
        return sketch;
    }

    private static void initByDimensions(Call call) {
        OpenCountMin sketch = openNew(call);
        create(call, sketch, call.integer(2, 1, "CMS: invalid width"), call.integer(3, 1, "CMS: invalid depth"));
        call.changed("cms.initbydim", 1);
    }

    /** By Markov's inequality a row of 2 / error counters exceeds the error for at most half of the items. */
    private static void initByProbability(Call call) {
        OpenCountMin sketch = openNew(call);
        double error = fraction(call, 2, "CMS: invalid overestimation value");
        double probability = fraction(call, 3, "CMS: invalid prob value");
        create(call, sketch, (long) Math.ceil(2 / error), -Math.getExponent(probability));
        call.changed("cms.initbyprob", 1);
    }

    private static double fraction(Call call, int index, String error) {
        CommandException invalid = new CommandException(error);
        double value = call.real(index, invalid);
        if (value <= 0 || value >= 1) {
            throw invalid;
        }
        return value;
    }

    private static OpenCountMin openNew(Call call) {
        OpenCountMin sketch = TYPE.tree(call);
        if (sketch.open(call.key(1), CHANGE) != OpenCollection.Found.NOTHING) {
            throw new CommandException("CMS: key already exists");
        }
        return sketch;
    }

    private static void create(Call call, OpenCountMin sketch, long width, long depth) {
        if (!Grid.fits(width, depth)) {
            throw new CommandFailure("ERR the sketch is too large: width " + width + " and depth " + depth
                    + ", the limits are " + Grid.CELLS_MAX + " counters and a depth of " + Grid.DEPTH_MAX);
        }
        sketch.create(width, depth);
        sketch.commit();
        call.reply().ok();
    }

    private static void increment(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandException.wrongArity("cms.incrby");
        }
        OpenCountMin sketch = open(call, 1, CHANGE);
        sketch.maybeTakeLong(call.count() / 2 * sketch.depth() / Grid.CELLS_OF_ENTRY);
        // No counter is greater than the total, so only the total can overflow.
        long room = Long.MAX_VALUE - sketch.total();
        long sum = 0;
        for (int i = 3; i < call.count(); i += 2) {
            long increment = call.integer(i, Long.MIN_VALUE, "CMS: Cannot parse number");
            if (increment < 0) {
                throw new CommandException("CMS: Number cannot be negative");
            }
            if (increment > room - sum) {
                throw new CommandException("CMS: INCRBY overflow");
            }
            sum += increment;
        }
        call.reply().arrayHeader(call.count() / 2 - 1);
        for (int i = 2; i < call.count(); i += 2) {
            call.reply().integer(sketch.add(hash(call.request(), i), call.integer(i + 1)));
        }
        sketch.addToTotal(sum);
        sketch.commit();
        call.changed("cms.incrby", 1);
    }

    private static void query(Call call) {
        OpenCountMin sketch = open(call, 1, READ);
        sketch.maybeTakeLongToRead(call.count() * sketch.depth() / Grid.CELLS_OF_ENTRY);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().integer(sketch.estimate(hash(call.request(), i)));
        }
    }

    private static long hash(Request request, int index) {
        return MemberKeys.hash(request.array(), request.offset(index), request.size(index));
    }

    private static void info(Call call) {
        OpenCountMin sketch = open(call, 1, READ);
        ReplyWriter reply = call.reply();
        reply.mapHeader(3);
        reply.simpleString("width");
        reply.integer(sketch.width());
        reply.simpleString("depth");
        reply.integer(sketch.depth());
        reply.simpleString("count");
        reply.integer(sketch.total());
    }
}
