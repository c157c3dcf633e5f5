package io.ringtail.server.command.cuckoo;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.filter.FilterErrors.inRange;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.filter.FilterChunks;
import io.ringtail.server.command.filter.FilterErrors;
import io.ringtail.server.command.filter.OpenFilter;

/** The handlers of {@code CF.*}. Stateless; each handler is confined to the thread of its call. */
final class CuckooCommands {
    private static final long DEFAULT_CAPACITY = 1024;
    private static final long DEFAULT_BUCKET_SIZE = 2;
    private static final long DEFAULT_ITERATIONS = 20;
    private static final long DEFAULT_EXPANSION = 1;

    /** Rounding may almost double it. */
    private static final long CAPACITY_MAX = OpenFilter.CAPACITY_MAX / 2;

    /** {@code CF.INFO} tells the size that Redis tells: a byte for each slot, and these for the filter and a layer. */
    private static final int FILTER_BYTES = 40;

    private static final int LAYER_BYTES = 16;

    private CuckooCommands() {}

    static void reserve(Call call) {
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
        OpenCuckoo filter = CuckooType.TYPE.tree(call);
        if (filter.open(call, CHANGE)) {
            throw FilterErrors.EXISTS;
        }
        filter.reserve(capacity, bucketSize, iterations, expansion);
        filter.commit();
        call.changed("cf.reserve", 1);
        call.reply().ok();
    }

    static void add(Call call, boolean onlyIfNew) {
        OpenCuckoo filter = CuckooType.TYPE.tree(call);
        if (!filter.open(call, CHANGE)) {
            filter.reserve(DEFAULT_CAPACITY, DEFAULT_BUCKET_SIZE, DEFAULT_ITERATIONS, DEFAULT_EXPANSION);
        }
        long hash = OpenFilter.hash(call, 2);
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

    static void insert(Call call, boolean onlyIfNew) {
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
        OpenCuckoo filter = CuckooType.TYPE.tree(call);
        if (!filter.open(call, CHANGE)) {
            if (!creates) {
                throw FilterErrors.NOT_FOUND;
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
            long hash = OpenFilter.hash(call, i);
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

    static void del(Call call) {
        OpenCuckoo filter = CuckooType.TYPE.tree(call);
        if (!filter.open(call, CHANGE)) {
            throw new CommandException("ERR Not found");
        }
        boolean isRemoved = filter.remove(OpenFilter.hash(call, 2));
        if (isRemoved) {
            filter.commit();
            call.changed("cf.del", 1);
        }
        call.reply().bool(isRemoved);
    }

    static void exists(Call call) {
        CuckooType.TYPE.tree(call).answerWhichExist(call);
    }

    static void mexists(Call call) {
        call.reply().arrayHeader(call.count() - 2);
        exists(call);
    }

    static void count(Call call) {
        OpenCuckoo filter = CuckooType.TYPE.tree(call);
        call.reply().integer(filter.open(call, READ) ? filter.count(OpenFilter.hash(call, 2)) : 0);
    }

    private static OpenCuckoo require(Call call) {
        OpenCuckoo filter = CuckooType.TYPE.tree(call);
        if (!filter.open(call, READ)) {
            throw FilterErrors.NOT_FOUND;
        }
        return filter;
    }

    static void info(Call call) {
        OpenCuckoo filter = require(call);
        ReplyWriter reply = call.reply();
        reply.mapHeader(8);
        figure(reply, "Size", FILTER_BYTES + (long) LAYER_BYTES * filter.layerCount() + filter.capacity());
        figure(reply, "Number of buckets", filter.bucketCount());
        figure(reply, "Number of filters", filter.layerCount());
        figure(reply, "Number of items inserted", filter.itemCount());
        figure(reply, "Number of items deleted", filter.removedCount());
        figure(reply, "Bucket size", filter.bucketSize());
        figure(reply, "Expansion rate", filter.expansion());
        figure(reply, "Max iterations", filter.iterations());
    }

    static void debug(Call call) {
        OpenCuckoo filter = require(call);
        call.reply()
                .bulk("bktsize:" + filter.bucketSize() + " buckets:" + filter.bucketCount() + " items:"
                        + filter.itemCount() + " deletes:" + filter.removedCount() + " filters:" + filter.layerCount()
                        + " max_iterations:" + filter.iterations() + " expansion:" + filter.expansion());
    }

    /** Redis moves fingerprints into the slots that removals have freed. Here a removal frees its bytes at once. */
    static void compact(Call call) {
        OpenCuckoo ignored = require(call);
        call.reply().ok();
    }

    private static void figure(ReplyWriter reply, String title, long value) {
        reply.simpleString(title);
        reply.integer(value);
    }

    /** As in Redis, a filter that never had an item has no chunk at all. */
    static void scanDump(Call call) {
        OpenCuckoo filter = require(call);
        if (filter.entryCount() == 0 || !FilterChunks.answerNext(call, filter)) {
            call.reply().arrayHeader(2);
            call.reply().integer(0);
            call.reply().nullBulk();
        }
    }

    static void loadChunk(Call call) {
        FilterChunks.load(call, CuckooType.TYPE.tree(call));
        call.changed("cf.loadchunk", 1);
    }
}
