package io.ringtail.server.command.tdigest;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.module.ModuleType.figure;
import static io.ringtail.server.command.tdigest.DigestType.error;
import static io.ringtail.server.command.tdigest.DigestType.open;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;

/** The handlers of the commands that read a t-digest. Stateless. */
final class DigestQueries {
    private static final long RANK_BEFORE_ALL = -1;
    private static final long RANK_WHEN_EMPTY = -2;

    private static final CommandException NO_QUANTILE = error("error parsing quantile");
    private static final CommandException NO_VALUE = error("error parsing value");

    private DigestQueries() {}

    static void min(Call call) {
        Distribution all = open(call, 1, READ).distribution();
        call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.min());
    }

    static void max(Call call) {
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

    static void quantile(Call call) {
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

    static void cdf(Call call) {
        Distribution all = beginAnswers(call);
        for (int i = 2; i < call.count(); i++) {
            double value = call.real(i, NO_VALUE);
            call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.rankOf(value) / all.weight());
        }
    }

    static void rank(Call call, boolean isReversed) {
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

    static void byRank(Call call, boolean isReversed) {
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

    static void trimmedMean(Call call) {
        Distribution all = open(call, 1, READ).distribution();
        double low = readQuantile(call, 2);
        double high = readQuantile(call, 3);
        if (low >= high) {
            throw error("low_cut_percentile should be lower than high_cut_percentile");
        }
        call.reply().doubleValue(all.weight() == 0 ? Double.NaN : all.trimmedMean(low, high));
    }

    static void info(Call call) {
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
