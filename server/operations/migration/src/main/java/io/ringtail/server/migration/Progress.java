package io.ringtail.server.migration;

import java.io.PrintStream;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/** Counts what an import or export has done and left out, and tells the operator. Confined to one thread. */
public final class Progress {
    private static final long PERIOD_NANOS = 2_000_000_000L;
    private static final int NAMED_MAX = 100;

    private final PrintStream out;
    private final long startNanos = System.nanoTime();
    private long toldNanos = startNanos;
    private long toldCount;
    private long leftOut;
    private boolean hasSimplifiedStream;
    private boolean hasTrimmedAcknowledged;
    private boolean mayLackIndexes;
    private boolean mayLackAliases;
    private final Set<String> usersLeftOut = new HashSet<>();
    private final Set<KeyName> namedKeys = new LinkedHashSet<>();

    long keys;
    long commands;
    long expired;
    boolean hasBeenInSync;

    public Progress(PrintStream out) {
        this.out = out;
    }

    public boolean hasBeenInSync() {
        return hasBeenInSync;
    }

    void say(String line) {
        out.println(line.replaceAll("\\p{Cntrl}", "?"));
    }

    void leaveOut(byte[] key, long database, String reason) {
        leaveOut(new KeyName(database, key).toString(), reason);
    }

    /** For a key that an import keeps out of Ringtail. A key that is named already is not named again. */
    void leaveOut(KeyName name, String reason) {
        if (leftOut < NAMED_MAX ? namedKeys.add(name) : !namedKeys.contains(name)) {
            leaveOut(name.toString(), reason);
        }
    }

    /** Tells which of the named keys are not among those that are left out now. */
    void tellSoundKeys(Set<KeyName> stillLeftOut) {
        for (KeyName name : List.copyOf(namedKeys)) {
            if (!stillLeftOut.contains(name)) {
                namedKeys.remove(name);
                say("sound again: " + name + ": the source has replaced, moved or deleted it");
            }
        }
    }

    void leaveOut(String what, String reason) {
        if (++leftOut <= NAMED_MAX) {
            say("left out: " + what + ": " + reason);
        }
    }

    /** For users that nobody has insisted on. It does not change what {@link #finish} returns. */
    void leaveOutUsers(String which) {
        if (usersLeftOut.size() < NAMED_MAX && usersLeftOut.add(which)) {
            say("left out: " + which);
        }
    }

    /** For indexes that may not exist. It does not change what {@link #finish} returns. */
    void leaveOutAnyIndexes(String reason) {
        if (!mayLackIndexes) {
            mayLackIndexes = true;
            say("left out: search indexes, if there are any: " + reason);
        }
    }

    /** The same for aliases. */
    void leaveOutAnyAliases() {
        if (!mayLackAliases) {
            mayLackAliases = true;
            say("left out: aliases of indexes, if there are any: the source does not answer FT.ALIASLIST."
                    + " Add them with FT.ALIASADD");
        }
    }

    /** The stream has all its entries, so this does not change what {@link #finish} returns. */
    void simplifyStream(byte[] key, long database) {
        if (!hasSimplifiedStream) {
            hasSimplifiedStream = true;
            say("left out: the state of IDMP and XNACK in streams, first of " + new KeyName(database, key)
                    + "; --target redis-8.8 or ringtail keeps it");
        }
    }

    /** Redis may stop such a trim at the end of one of its nodes, and where those end is not known. */
    void trimAcknowledged(byte[] key, long database) {
        if (!hasTrimmedAcknowledged) {
            hasTrimmedAcknowledged = true;
            say("note: the source trims with ACKED, first " + new KeyName(database, key)
                    + ": it may keep some acknowledged entries that are removed here");
        }
    }

    /** Prints a line if one is due. */
    void maybeTell(Supplier<String> state) {
        long now = System.nanoTime();
        if (now - toldNanos >= PERIOD_NANOS) {
            say(counts(keys + commands - toldCount, now - toldNanos) + "; " + state.get());
            toldNanos = now;
            toldCount = keys + commands;
        }
    }

    static String percent(long done, long all) {
        return 100 * done / Math.max(1, all) + " %";
    }

    private String counts(long count, long nanos) {
        return String.format(Locale.ROOT, "%,d keys", keys)
                + (commands == 0 ? "" : String.format(Locale.ROOT, " and %,d commands", commands))
                + String.format(Locale.ROOT, ", %,.0f a second", 1e9 * count / nanos);
    }

    /** Prints the last line. Returns whether all data are copied. */
    public boolean finish() {
        String none = hasSimplifiedStream ? "only the state of IDMP and XNACK" : "nothing";
        say("done: " + counts(keys + commands, System.nanoTime() - startNanos)
                + (expired == 0 ? "" : "; " + expired + " had expired")
                + "; " + (leftOut == 0 ? none : Long.toString(leftOut)) + " left out"
                + (usersLeftOut.isEmpty() ? "" : ", besides users")
                + (mayLackIndexes ? "; indexes may be missing" : mayLackAliases ? "; aliases may be missing" : ""));
        return leftOut == 0;
    }
}
