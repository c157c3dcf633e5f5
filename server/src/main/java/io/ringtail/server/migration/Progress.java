package io.ringtail.server.migration;

import io.ringtail.server.command.dump.RdbFile;
import java.io.PrintStream;
import java.util.Locale;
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
        if (++leftOut <= NAMED_MAX) {
            say("left out: " + RdbFile.printable(key) + " in database " + database + ": " + reason);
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

    /** Prints the last line. Returns whether nothing was left out. */
    public boolean finish() {
        say("done: " + counts(keys + commands, System.nanoTime() - startNanos)
                + (expired == 0 ? "" : "; " + expired + " had expired")
                + "; " + (leftOut == 0 ? "nothing" : Long.toString(leftOut)) + " left out");
        return leftOut == 0;
    }
}
