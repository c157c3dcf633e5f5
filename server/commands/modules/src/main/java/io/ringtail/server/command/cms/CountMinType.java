package io.ringtail.server.command.cms;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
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
        table.addChange("cms.initbydim", 4, CountMinType::initByDimensions)
                .flags(DENYOOM, FAST)
                .docs("2.0.0", "O(1)", "Creates a count-min sketch of given dimensions.", "key width depth");
        table.addChange("cms.initbyprob", 4, CountMinType::initByProbability)
                .flags(DENYOOM, FAST)
                .docs("2.0.0", "O(1)", "Creates a count-min sketch for an error.", "key error probability");
        table.addChange("cms.incrby", -4, CountMinType::increment)
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs("2.0.0", "O(N), N items", "Counts items.", "key item increment [item increment ...]");
        table.addRead("cms.query", -3, CountMinType::query)
                .docs("2.0.0", "O(N), N items", "Estimates the counts of items.", "key item [item ...]");
        table.addStore("cms.merge", -4, CountMinMerge::run)
                .keyFinder(KeyPositions::findStoredAndCounted)
                .docs(
                        "2.0.0",
                        "O(N), N counters of all sketches",
                        "Makes a count-min sketch the weighted sum of others.",
                        "destination numkeys key [key ...] [WEIGHTS weight [weight ...]]");
        table.addRead("cms.info", 2, CountMinType::info)
                .flags(FAST)
                .docs("2.0.0", "O(1)", "Tells the dimensions and the total of a count-min sketch.", "key");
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
        create(sketch, call.integer(2, 1, "CMS: invalid width"), call.integer(3, 1, "CMS: invalid depth"));
        finish(call, sketch, "cms.initbydim");
    }

    /** By Markov's inequality a row of 2 / error counters exceeds the error for at most half of the items. */
    private static void initByProbability(Call call) {
        OpenCountMin sketch = openNew(call);
        double error = fraction(call, 2, "CMS: invalid overestimation value");
        double probability = fraction(call, 3, "CMS: invalid prob value");
        create(sketch, (long) Math.ceil(2 / error), -Math.getExponent(probability));
        finish(call, sketch, "cms.initbyprob");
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

    private static void create(OpenCountMin sketch, long width, long depth) {
        if (!Grid.fits(width, depth)) {
            throw new CommandFailure("ERR the sketch is too large: width " + width + " and depth " + depth
                    + ", the limits are " + Grid.CELLS_MAX + " counters and a depth of " + Grid.DEPTH_MAX);
        }
        sketch.create(width, depth);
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
            call.reply().integer(sketch.add(hash(call, i), call.integer(i + 1)));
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
            call.reply().integer(sketch.estimate(hash(call, i)));
        }
    }

    private static void info(Call call) {
        OpenCountMin sketch = open(call, 1, READ);
        call.reply().mapHeader(3);
        figure(call, "width", sketch.width());
        figure(call, "depth", sketch.depth());
        figure(call, "count", sketch.total());
    }
}
