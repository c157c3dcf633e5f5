package io.ringtail.server.command.cuckoo;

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
import io.ringtail.server.command.filter.OpenFilter;

/** Cuckoo filters, and the commands {@code CF.*}. Immutable. */
public final class CuckooType extends FilterType<OpenCuckoo> {
    public static final CuckooType TYPE = new CuckooType();
    private static final String INSERTED = "key [CAPACITY capacity] [NOCREATE] ITEMS item [item ...]";

    private static final long DEFAULT_CAPACITY = 1024;
    private static final long DEFAULT_BUCKET_SIZE = 2;
    private static final long DEFAULT_ITERATIONS = 20;
    private static final long DEFAULT_EXPANSION = 1;

    /** Rounding may almost double it. */
    private static final long CAPACITY_MAX = OpenFilter.CAPACITY_MAX / 2;

    /** {@code CF.INFO} tells the size that Redis tells: a byte for each slot, and these for the filter and a layer. */
    private static final int FILTER_BYTES = 40;

    private static final int LAYER_BYTES = 16;

    private CuckooType() {
        super(CollectionType.CUCKOO, "cuckoo", "cf", "Cuckoo filter", OpenCuckoo::new);
    }

    @Override
    protected void addChanges(CommandTable table) {
        table.addChange("cf.reserve", -3, this::reserve)
                .flags(DENYOOM, FAST)
                .docs(
                        "1.0.0",
                        "O(1)",
                        "Makes an empty Cuckoo filter.",
                        "key capacity [BUCKETSIZE bucketsize] [MAXITERATIONS maxiterations] [EXPANSION expansion]");
        table.addChange("cf.add", 3, call -> add(call, false))
                .flags(READS_FIRST, DENYOOM)
                .docs("1.0.0", ONE, "Adds an item to a Cuckoo filter.", "key item");
        table.addChange("cf.addnx", 3, call -> add(call, true))
                .flags(READS_FIRST, DENYOOM)
                .docs("1.0.0", ONE, "Adds an item to a Cuckoo filter that lacks it.", "key item");
        table.addChange("cf.insert", -4, call -> insert(call, false))
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs("1.0.0", MANY, "Adds items to a Cuckoo filter.", INSERTED);
        table.addChange("cf.insertnx", -4, call -> insert(call, true))
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs("1.0.0", MANY, "Adds the items that a Cuckoo filter lacks.", INSERTED);
        table.addChange("cf.del", 3, this::del)
                .flags(READS_FIRST)
                .docs("1.0.0", ONE, "Removes one copy of an item from a Cuckoo filter.", "key item");
    }

    @Override
    protected void addReads(CommandTable table) {
        table.addRead("cf.count", 3, this::count)
                .flags(FAST)
                .docs("1.0.0", ONE, "Says how often a Cuckoo filter may have an item.", "key item");
        table.addRead("cf.info", 2, this::info).flags(FAST).docs("1.0.0", "O(1)", "Describes a Cuckoo filter.", "key");
        table.addRead("cf.debug", 2, this::debug)
                .flags(FAST)
                .docs("1.0.0", "O(1)", "Describes a Cuckoo filter in one line.", "key");
        table.addRead("cf.compact", 2, this::compact)
                .flags(FAST)
                .docs("1.0.0", "O(1)", "Confirms that a Cuckoo filter keeps no space for removed items.", "key");
    }

    private void reserve(Call call) {
        long bucketSize = DEFAULT_BUCKET_SIZE;
        long iterations = DEFAULT_ITERATIONS;
        long expansion = DEFAULT_EXPANSION;
        for (int i = 3; i < call.count(); i += 2) {
            if (call.is(i, "BUCKETSIZE")) {
                bucketSize = inRange(call, i + 1, "bucket size", 1, OpenCuckoo.BUCKET_SIZE_MAX);
            } else if (call.is(i, "MAXITERATIONS")) {
                iterations = inRange(call, i + 1, "max iterations", 1, OpenCuckoo.ITERATIONS_MAX);
            } else if (call.is(i, "EXPANSION")) {
                expansion = inRange(call, i + 1, "expansion", 0, OpenFilter.EXPANSION_MAX);
            } else {
                throw CommandException.SYNTAX;
            }
        }
        long capacity = inRange(call, 2, "capacity", 2 * bucketSize, CAPACITY_MAX);
        OpenCuckoo filter = tree(call);
        if (filter.open(call, CHANGE)) {
            throw EXISTS;
        }
        filter.reserve(capacity, bucketSize, iterations, expansion);
        finish(call, filter, "cf.reserve");
    }

    private void add(Call call, boolean onlyIfNew) {
        OpenCuckoo filter = tree(call);
        if (!filter.open(call, CHANGE)) {
            filter.reserve(DEFAULT_CAPACITY, DEFAULT_BUCKET_SIZE, DEFAULT_ITERATIONS, DEFAULT_EXPANSION);
        }
        long hash = hash(call, 2);
        if (onlyIfNew && filter.mayContain(hash)) {
            call.reply().bool(false);
            return;
        }
        if (!filter.add(hash)) {
            throw new CommandException(
                    filter.expansion() == 0 ? "ERR Filter is full" : "ERR Maximum expansions reached");
        }
        filter.commit();
        call.changed("cf.add", 1);
        call.reply().bool(true);
    }

    private void insert(Call call, boolean onlyIfNew) {
        long capacity = DEFAULT_CAPACITY;
        boolean creates = true;
        int i = 2;
        for (; i < call.count() && !call.is(i, "ITEMS"); i++) {
            if (call.is(i, "CAPACITY")) {
                capacity = inRange(call, ++i, "capacity", 2 * DEFAULT_BUCKET_SIZE, CAPACITY_MAX);
            } else if (call.is(i, "NOCREATE")) {
                creates = false;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (i + 1 >= call.count()) {
            throw CommandException.wrongArity(onlyIfNew ? "cf.insertnx" : "cf.insert");
        }
        OpenCuckoo filter = tree(call);
        if (!filter.open(call, CHANGE)) {
            if (!creates) {
                throw OpenFilter.NOT_FOUND;
            }
            filter.reserve(capacity, DEFAULT_BUCKET_SIZE, DEFAULT_ITERATIONS, DEFAULT_EXPANSION);
        }
        addItems(call, filter, i + 1, onlyIfNew);
    }

    /** {@code CF.INSERTNX} has three answers, so it gives integers in RESP3 too. Both answer -1 for a full filter. */
    private static void addItems(Call call, OpenCuckoo filter, int first, boolean onlyIfNew) {
        long countBefore = filter.addedCount();
        ReplyWriter reply = call.reply();
        reply.arrayHeader(call.count() - first);
        for (int i = first; i < call.count(); i++) {
            filter.expectAdditions(call.count() - first);
            long hash = hash(call, i);
            int outcome = onlyIfNew && filter.mayContain(hash) ? 0 : filter.add(hash) ? 1 : -1;
            if (onlyIfNew || outcome < 0) {
                reply.integer(outcome);
            } else {
                reply.bool(true);
            }
        }
        if (filter.addedCount() > countBefore) {
            filter.commit();
            call.changed("cf.add", 1);
        }
    }

    private void del(Call call) {
        OpenCuckoo filter = tree(call);
        if (!filter.open(call, CHANGE)) {
            throw new CommandException("ERR Not found");
        }
        boolean isRemoved = filter.remove(hash(call, 2));
        if (isRemoved) {
            filter.commit();
            call.changed("cf.del", 1);
        }
        call.reply().bool(isRemoved);
    }

    private void count(Call call) {
        OpenCuckoo filter = tree(call);
        call.reply().integer(filter.open(call, READ) ? filter.count(hash(call, 2)) : 0);
    }

    private void info(Call call) {
        OpenCuckoo filter = require(call);
        call.reply().mapHeader(8);
        figure(call, "Size", FILTER_BYTES + (long) LAYER_BYTES * filter.layerCount() + filter.capacity());
        figure(call, "Number of buckets", filter.bucketCount());
        figure(call, "Number of filters", filter.layerCount());
        figure(call, "Number of items inserted", filter.itemCount());
        figure(call, "Number of items deleted", filter.removedCount());
        figure(call, "Bucket size", filter.bucketSize());
        figure(call, "Expansion rate", filter.expansion());
        figure(call, "Max iterations", filter.iterations());
    }

    private void debug(Call call) {
        OpenCuckoo filter = require(call);
        call.reply()
                .bulk("bktsize:" + filter.bucketSize() + " buckets:" + filter.bucketCount() + " items:"
                        + filter.itemCount() + " deletes:" + filter.removedCount() + " filters:" + filter.layerCount()
                        + " max_iterations:" + filter.iterations() + " expansion:" + filter.expansion());
    }

    /** Redis moves fingerprints into the slots that removals have freed. Here a removal frees its bytes at once. */
    private void compact(Call call) {
        OpenCuckoo ignored = require(call);
        call.reply().ok();
    }

    /** As in Redis, a filter that never had an item has no chunk at all. */
    @Override
    protected void scanDump(Call call) {
        OpenCuckoo filter = require(call);
        if (filter.size() == 0 || !FilterChunks.answerNext(call, filter)) {
            call.reply().arrayHeader(2);
            call.reply().integer(0);
            call.reply().nullBulk();
        }
    }
}
