package io.ringtail.server.command.tdigest;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.module.ModuleType.finish;
import static io.ringtail.server.command.tdigest.DigestType.TYPE;
import static io.ringtail.server.command.tdigest.DigestType.error;
import static io.ringtail.server.command.tdigest.DigestType.open;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;

/** The handlers of the commands that change a t-digest. Stateless. */
final class DigestChanges {
    private static final int DEFAULT_COMPRESSION = 100;
    private static final int FIRST_SOURCE = 3;

    /** A command compresses when it has gathered so many centroids. It is more than any compression leaves. */
    private static final int GATHERED_MAX = 1 << 16;

    private static final CommandException NO_VALUE = error("error parsing val parameter");

    private DigestChanges() {}

    static void create(Call call) {
        if (call.count() != 2 && call.count() != 4) {
            throw CommandException.wrongArity("tdigest.create");
        }
        OpenDigest digest = TYPE.tree(call);
        if (call.open(digest, 1, CHANGE)) {
            throw error("key already exists");
        }
        digest.compression(call.count() == 2 ? DEFAULT_COMPRESSION : readCompression(call, 2));
        finish(call, digest, "tdigest.create");
    }

    /** Reads the word {@code COMPRESSION} and the number behind it. */
    private static int readCompression(Call call, int index) {
        if (!call.is(index, "COMPRESSION") || index + 1 == call.count()) {
            throw error("wrong keyword");
        }
        long compression = call.integer(index + 1, Long.MIN_VALUE, "ERR T-Digest: error parsing compression parameter");
        if (compression < 1) {
            throw error("compression parameter needs to be a positive integer");
        }
        if (compression > OpenDigest.COMPRESSION_MAX) {
            throw new CommandFailure("ERR the sketch is too large: compression " + compression + ", the limit is "
                    + OpenDigest.COMPRESSION_MAX);
        }
        return (int) compression;
    }

    static void reset(Call call) {
        OpenDigest digest = open(call, 1, CHANGE);
        digest.reset();
        finish(call, digest, "tdigest.reset");
    }

    static void add(Call call) {
        OpenDigest digest = open(call, 1, CHANGE);
        digest.maybeTakeLong(call.count() / OpenDigest.CENTROIDS_OF_ENTRY);
        Centroids added = new Centroids();
        for (int i = 2; i < call.count(); i++) {
            double value = call.real(i, NO_VALUE);
            if (!Double.isFinite(value)) {
                throw error("val parameter needs to be a finite number");
            }
            // Adding zero turns -0 into 0.
            added.add(value + 0.0, 1);
            maybeCompress(added, digest.compression());
        }
        digest.add(added);
        finish(call, digest, "tdigest.add");
    }

    private static void maybeCompress(Centroids gathered, int compression) {
        if (gathered.count() >= GATHERED_MAX) {
            gathered.compress(compression);
        }
    }

    static void merge(Call call) {
        long count = call.integer(2, Long.MIN_VALUE, "ERR T-Digest: error parsing numkeys");
        if (count < 1) {
            throw error("numkeys needs to be a positive integer");
        }
        if (count > call.count() - FIRST_SOURCE) {
            throw CommandException.wrongArity("tdigest.merge");
        }
        int end = FIRST_SOURCE + (int) count;
        int compression = 0;
        boolean overrides = false;
        for (int i = end; i < call.count(); i++) {
            if (call.is(i, "OVERRIDE")) {
                overrides = true;
            } else {
                compression = readCompression(call, i++);
            }
        }

        OpenDigest digest = TYPE.tree(call);
        boolean continues = call.open(digest, 1, READ) && !overrides;
        digest.maybeTakeLong(count);
        long weight = continues ? digest.centroids().weight() : 0;
        if (compression == 0) {
            compression = continues ? digest.compression() : greatestCompression(call, end);
        }
        Centroids gathered = gather(call, end, compression, Centroids.WEIGHT_MAX - weight);

        boolean ignored = call.open(digest, 1, continues ? CHANGE : REPLACE);
        digest.compression(compression);
        digest.compress(new Centroids());
        digest.add(gathered);
        finish(call, digest, "tdigest.merge");
    }

    private static int greatestCompression(Call call, int end) {
        int greatest = 0;
        for (int i = FIRST_SOURCE; i < end; i++) {
            greatest = Math.max(greatest, open(call, i, READ).compression());
        }
        return greatest;
    }

    /** The centroids of the sources, which are the arguments before {@code end}. */
    private static Centroids gather(Call call, int end, int compression, long weightMax) {
        Centroids gathered = new Centroids();
        long readCount = 0;
        for (int i = FIRST_SOURCE; i < end; i++) {
            OpenDigest source = open(call, i, READ);
            Centroids centroids = source.centroids();
            gathered.addAll(centroids);
            if (gathered.weight() > weightMax) {
                throw error("overflow detected");
            }
            readCount += centroids.count();
            source.maybeTakeLong(readCount / OpenDigest.CENTROIDS_OF_ENTRY);
            maybeCompress(gathered, compression);
        }
        return gathered;
    }
}
