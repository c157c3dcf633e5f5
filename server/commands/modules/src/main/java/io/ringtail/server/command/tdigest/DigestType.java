package io.ringtail.server.command.tdigest;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.module.ModuleType;

/** The commands {@code TDIGEST.*}. Immutable. */
public final class DigestType extends ModuleType<OpenDigest> {
    public static final DigestType TYPE = new DigestType();

    private static final String GROUP = "tdigest";
    private static final String SINCE = "2.4.0";
    private static final String BY_CENTROIDS = "O(N log N), N centroids";

    private static final int DEFAULT_COMPRESSION = 100;
    private static final int FIRST_SOURCE = 3;

    /** A command compresses when it has gathered so many centroids. It is more than any compression leaves. */
    private static final int GATHERED_MAX = 1 << 16;

    private static final CommandException NO_OBSERVATION = error("error parsing val parameter");

    private static final long RANK_BEFORE_ALL = -1;
    private static final long RANK_WHEN_EMPTY = -2;

    private static final CommandException NO_QUANTILE = error("error parsing quantile");
    private static final CommandException NO_VALUE = error("error parsing value");

    private DigestType() {
        super(CollectionType.T_DIGEST, GROUP, Module.BLOOM, OpenDigest::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        table.addChange("tdigest.create", -2, DigestType::create)
                .flags(DENYOOM, FAST)
                .docs(SINCE, "O(1)", "Creates a t-digest.", "key [COMPRESSION compression]");
        table.addChange("tdigest.reset", 2, DigestType::reset)
                .flags(FAST)
                .docs(SINCE, "O(N), N centroids", "Empties a t-digest.", "key");
        table.addChange("tdigest.add", -3, DigestType::add)
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs(SINCE, "O(N), N values", "Adds observations to a t-digest.", "key value [value ...]");
        table.addStore("tdigest.merge", -4, DigestType::merge)
                .keyFinder(KeyPositions::findStoredAndCounted)
                .docs(
                        SINCE,
                        BY_CENTROIDS,
                        "Adds the observations of t-digests to another one.",
                        "destination numkeys key [key ...] [COMPRESSION compression] [OVERRIDE]");

        String values = "key value [value ...]";
        String ranks = "key rank [rank ...]";
        query(table, "min", 2, DigestType::min, "Tells the least observation.", "key");
        query(table, "max", 2, DigestType::max, "Tells the greatest observation.", "key");
        query(table, "quantile", -3, DigestType::quantile, "Estimates quantiles.", "key quantile [quantile ...]");
        query(table, "cdf", -3, DigestType::cdf, "Estimates the fractions of observations below values.", values);
        query(table, "rank", -3, call -> rank(call, false), "Estimates the ranks of values.", values);
        query(table, "revrank", -3, call -> rank(call, true), "Estimates ranks from the top.", values);
        query(table, "byrank", -3, call -> byRank(call, false), "Estimates the values at ranks.", ranks);
        query(table, "byrevrank", -3, call -> byRank(call, true), "Estimates values from the top.", ranks);
        query(table, "trimmed_mean", 4, DigestType::trimmedMean, "Estimates a trimmed mean.", "key low high");
        query(table, "info", 2, DigestType::info, "Tells the parameters and the size of a t-digest.", "key");
    }

    private static void query(
            CommandTable table, String name, int arity, CommandHandler handler, String summary, String syntax) {
        table.addRead("tdigest." + name, arity, handler).docs(SINCE, BY_CENTROIDS, summary, syntax);
    }

    /** Opens the digest that an argument names. */
    private static OpenDigest open(Call call, int index, OpenTree.Purpose purpose) {
        OpenDigest digest = TYPE.tree(call);
        if (!call.open(digest, index, purpose)) {
            throw error("key does not exist");
        }
        return digest;
    }

    private static CommandException error(String text) {
        return new CommandException("ERR T-Digest: " + text);
    }

    // ---- changing

    private static void create(Call call) {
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

    private static void reset(Call call) {
        OpenDigest digest = open(call, 1, CHANGE);
        digest.reset();
        finish(call, digest, "tdigest.reset");
    }

    private static void add(Call call) {
        OpenDigest digest = open(call, 1, CHANGE);
        digest.maybeTakeLong(call.count() / OpenDigest.CENTROIDS_OF_ENTRY);
        Centroids added = new Centroids();
        for (int i = 2; i < call.count(); i++) {
            double value = call.real(i, NO_OBSERVATION);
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

    private static void merge(Call call) {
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

    // ---- reading

    private static void min(Call call) {
        Distribution all = open(call, 1, READ).distribution();
        call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.min());
    }

    private static void max(Call call) {
        Distribution all = open(call, 1, READ).distribution();
        call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.max());
    }

    /** Begins the reply of a command that answers each argument behind the key. */
    private static Distribution beginAnswers(Call call) {
        OpenDigest digest = open(call, 1, READ);
        digest.maybeTakeLongToRead(call.count() / OpenDigest.CENTROIDS_OF_ENTRY);
        Distribution all = digest.distribution();
        call.reply().arrayHeader(call.count() - 2);
        return all;
    }

    private static void quantile(Call call) {
        Distribution all = beginAnswers(call);
        for (int i = 2; i < call.count(); i++) {
            double quantile = readQuantile(call, i);
            call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.valueAt(quantile * all.weight()));
        }
    }

    private static double readQuantile(Call call, int index) {
        double quantile = call.real(index, NO_QUANTILE);
        if (quantile < 0 || quantile > 1) {
            throw error("quantile should be in [0,1]");
        }
        return quantile;
    }

    private static void cdf(Call call) {
        Distribution all = beginAnswers(call);
        for (int i = 2; i < call.count(); i++) {
            double value = call.real(i, NO_VALUE);
            call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.rankOf(value) / all.weight());
        }
    }

    private static void rank(Call call, boolean isReversed) {
        Distribution all = beginAnswers(call);
        for (int i = 2; i < call.count(); i++) {
            double value = call.real(i, NO_VALUE);
            if (all.weight() == 0) {
                call.reply().integer(RANK_WHEN_EMPTY);
            } else if (isReversed ? value > all.max() : value < all.min()) {
                call.reply().integer(RANK_BEFORE_ALL);
            } else {
                double rank = isReversed ? all.weight() - all.rankOf(value) : all.rankOf(value);
                // A half is rounded down, so the first observation has the rank 0.
                call.reply().integer((long) Math.ceil(rank - 0.5));
            }
        }
    }

    private static void byRank(Call call, boolean isReversed) {
        Distribution all = beginAnswers(call);
        for (int i = 2; i < call.count(); i++) {
            long rank = call.integer(i, Long.MIN_VALUE, "ERR T-Digest: error parsing rank");
            if (rank < 0) {
                throw error("rank needs to be non negative");
            }
            if (all.weight() == 0) {
                call.reply().doubleValue(Double.NaN);
            } else if (rank >= all.weight()) {
                call.reply().doubleValue(isReversed ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
            } else {
                call.reply().doubleValue(all.valueAt((isReversed ? all.weight() - 1 - rank : rank) + 0.5));
            }
        }
    }

    private static void trimmedMean(Call call) {
        Distribution all = open(call, 1, READ).distribution();
        double low = readQuantile(call, 2);
        double high = readQuantile(call, 3);
        if (low >= high) {
            throw error("low_cut_percentile should be lower than high_cut_percentile");
        }
        call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.trimmedMean(low, high));
    }

    private static void info(Call call) {
        OpenDigest digest = open(call, 1, READ);
        Centroids all = digest.centroids();
        Centroids merged = digest.mergedCentroids();
        call.reply().mapHeader(9);
        figure(call, "Compression", digest.compression());
        // This is Redis' figure. The buffer and the merged centroids of one writer stay about within it.
        figure(call, "Capacity", 6L * digest.compression() + 10);
        figure(call, "Merged nodes", merged.count());
        figure(call, "Unmerged nodes", all.count() - merged.count());
        figure(call, "Merged weight", merged.weight());
        figure(call, "Unmerged weight", all.weight() - merged.weight());
        figure(call, "Observations", all.weight());
        figure(call, "Total compressions", digest.compressionCount());
        figure(call, "Memory usage", (long) all.count() * Centroids.BYTES);
    }
}
