package io.ringtail.server.command.tdigest;

import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.module.ModuleType;

/** The commands {@code TDIGEST.*}. {@link DigestChanges} and {@link DigestQueries} have their handlers. Immutable. */
public final class DigestType extends ModuleType<OpenDigest> {
    public static final DigestType TYPE = new DigestType();

    private static final String GROUP = "tdigest";
    private static final String SINCE = "2.4.0";
    private static final String BY_CENTROIDS = "O(N log N), N centroids";

    private DigestType() {
        super(CollectionType.T_DIGEST, GROUP, Module.BLOOM, OpenDigest::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        table.addChange("tdigest.create", -2, DigestChanges::create)
                .flags(DENYOOM, FAST)
                .docs(SINCE, "O(1)", "Creates a t-digest.", "key [COMPRESSION compression]");
        table.addChange("tdigest.reset", 2, DigestChanges::reset)
                .flags(FAST)
                .docs(SINCE, "O(N), N centroids", "Empties a t-digest.", "key");
        table.addChange("tdigest.add", -3, DigestChanges::add)
                .flags(READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .docs(SINCE, "O(N), N values", "Adds observations to a t-digest.", "key value [value ...]");
        table.addStore("tdigest.merge", -4, DigestChanges::merge)
                .keyFinder(KeyPositions::findStoredAndCounted)
                .docs(
                        SINCE,
                        BY_CENTROIDS,
                        "Adds the observations of t-digests to another one.",
                        "destination numkeys key [key ...] [COMPRESSION compression] [OVERRIDE]");

        String values = "key value [value ...]";
        String ranks = "key rank [rank ...]";
        query(table, "min", 2, DigestQueries::min, "Tells the least observation.", "key");
        query(table, "max", 2, DigestQueries::max, "Tells the greatest observation.", "key");
        query(table, "quantile", -3, DigestQueries::quantile, "Estimates quantiles.", "key quantile [quantile ...]");
        query(table, "cdf", -3, DigestQueries::cdf, "Estimates the fractions of observations below values.", values);
        query(table, "rank", -3, call -> DigestQueries.rank(call, false), "Estimates the ranks of values.", values);
        query(table, "revrank", -3, call -> DigestQueries.rank(call, true), "Estimates ranks from the top.", values);
        query(table, "byrank", -3, call -> DigestQueries.byRank(call, false), "Estimates the values at ranks.", ranks);
        query(
                table,
                "byrevrank",
                -3,
                call -> DigestQueries.byRank(call, true),
                "Estimates values from the top.",
                ranks);
        query(table, "trimmed_mean", 4, DigestQueries::trimmedMean, "Estimates a trimmed mean.", "key low high");
        query(table, "info", 2, DigestQueries::info, "Tells the parameters and the size of a t-digest.", "key");
    }

    private static void query(
            CommandTable table, String name, int arity, CommandHandler handler, String summary, String syntax) {
        table.addRead("tdigest." + name, arity, handler).docs(SINCE, BY_CENTROIDS, summary, syntax);
    }

    /** Opens the digest that an argument names. */
    static OpenDigest open(Call call, int index, OpenTree.Purpose purpose) {
        OpenDigest digest = TYPE.tree(call);
        if (!call.open(digest, index, purpose)) {
            throw error("key does not exist");
        }
        return digest;
    }

    static CommandException error(String text) {
        return new CommandException("ERR T-Digest: " + text);
    }
}
