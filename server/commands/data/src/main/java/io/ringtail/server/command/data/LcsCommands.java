package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.COMPUTES;

import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import java.util.ArrayList;
import java.util.List;

/**
 * The longest common subsequence of two values: {@code LCS}. Stateless; the handler is confined to the thread that runs
 * its call.
 *
 * <p>The textbook table of lengths, of which two rows are kept. Of each cell the way back needs only which neighbour
 * was longer: one bit. So the memory is a thirty-second of what Redis takes at the same limit, which is on the table as
 * if each cell were four bytes.
 */
final class LcsCommands {
    private static final CommandException BOTH =
            new CommandException("ERR If you want both the length and indexes, please just use IDX.");
    private static final CommandException TOO_LARGE =
            new CommandException("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");

    private static final CommandException NOT_STRINGS = new CommandException("ERR The specified keys must contain string values");

    /** A table of so many cells takes about a tenth of a millisecond. */
    private static final int BRIEF_CELLS_MAX = 1 << 15;

    private LcsCommands() {}

    static void register(CommandTable table) {
        table.addRead("lcs", -3, LcsCommands::lcs)
                .flags(COMPUTES)
                .keys(1, 2, 1)
                .docs(
                        "7.0.0",
                        "O(N*M), N and M bytes of the values",
                        "Finds the longest sequence of bytes that two values have in common, gaps allowed.",
                        "key1 key2 [LEN] [IDX] [MINMATCHLEN min-match-len] [WITHMATCHLEN]");
    }

    private static void lcs(Call call) {
        boolean length = false;
        boolean indexes = false;
        boolean matchLengths = false;
        long minMatchLength = 0;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "IDX")) {
                indexes = true;
            } else if (call.is(i, "LEN")) {
                length = true;
            } else if (call.is(i, "WITHMATCHLEN")) {
                matchLengths = true;
            } else if (call.is(i, "MINMATCHLEN") && i + 1 < call.count()) {
                i++;
                minMatchLength = Math.max(0, call.integer(i));
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (length && indexes) {
            throw BOTH;
        }
        byte[] a;
        byte[] b;
        // Both as they are at one moment; what has to be read from disk for that is read before, and the long
        // computation comes after.
        for (int i = 1; i <= 2 && call.execution().worksAhead(); i++) {
            boolean ignored = call.data().read(call.key(i), call.record(), ValuePart.WARM);
        }
        boolean hasEntered = call.execution().mayBlock() && call.execution().enter(Stripes.ALL);
        try {
            a = value(call, 1);
            b = value(call, 2);
        } finally {
            if (hasEntered) {
                call.execution().exit();
            }
        }
        if ((a.length + 1L) * (b.length + 1L) > call.limits().scratchSizeMax() / 4) {
            throw TOO_LARGE;
        }
        if ((a.length + 1L) * (b.length + 1L) > BRIEF_CELLS_MAX) {
            leaveEventLoop(call);
        }
        Table table = new Table(a, b, !length);
        ReplyWriter reply = call.reply();
        if (length) {
            reply.integer(table.length);
        } else if (indexes) {
            List<Match> matches = table.walkBack(new byte[table.length], minMatchLength);
            reply.mapHeader(2);
            reply.bulk("matches");
            writeMatches(reply, matches, matchLengths);
            reply.bulk("len");
            reply.integer(table.length);
        } else {
            byte[] common = new byte[table.length];
            table.walkBack(common, 0);
            reply.bulk(common);
        }
    }

    /** A read that holds locks in a cluster cannot go to a worker, so it goes to the background. */
    private static void leaveEventLoop(Call call) {
        if (!call.execution().mayBlock()) {
            call.data().takeLong();
            call.data().bulk().takeLong();
        }
    }

    private static byte[] value(Call call, int index) {
        Record record = call.record();
        ValuePart first = call.execution().mayBlock() ? ValuePart.ALL : call.part().bytes(0, BRIEF_CELLS_MAX);
        boolean isFound = call.data().read(call.key(index), record, first);
        if (isFound && record.isPart()) {
            leaveEventLoop(call);
            isFound = call.data().read(call.key(index), record);
        }
        if (!isFound) {
            return new byte[0];
        }
        if (record.showsCollection()) {
            throw NOT_STRINGS;
        }
        return record.value();
    }

    /** The table: its last length, and for each cell whether the way back goes up. */
    private static final class Table {
        private final byte[] a;
        private final byte[] b;
        private final long[] up;
        final int length;

        Table(byte[] a, byte[] b, boolean keepWay) {
            this.a = a;
            this.b = b;
            up = new long[keepWay ? (int) (((long) a.length * b.length + 63) / 64) : 0];
            int[] above = new int[b.length + 1];
            int[] row = new int[b.length + 1];
            for (int i = 1; i <= a.length; i++) {
                byte c = a[i - 1];
                for (int j = 1; j <= b.length; j++) {
                    if (c == b[j - 1]) {
                        row[j] = above[j - 1] + 1;
                    } else if (above[j] > row[j - 1]) {
                        row[j] = above[j];
                        if (keepWay) {
                            long cell = cell(i, j);
                            up[(int) (cell >>> 6)] |= 1L << cell;
                        }
                    } else {
                        row[j] = row[j - 1];
                    }
                }
                int[] swap = above;
                above = row;
                row = swap;
            }
            length = above[b.length];
        }

        private long cell(int i, int j) {
            return (i - 1L) * b.length + (j - 1);
        }

        /** Fills {@code common} from its end. Returns the matches of at least some length, last first. */
        List<Match> walkBack(byte[] common, long minLength) {
            List<Match> matches = new ArrayList<>();
            int left = common.length;
            int i = a.length;
            int j = b.length;
            while (i > 0 && j > 0) {
                if (a[i - 1] == b[j - 1]) {
                    int end = i;
                    while (i > 0 && j > 0 && a[i - 1] == b[j - 1]) {
                        j--;
                        common[--left] = a[--i];
                    }
                    if (end - i >= minLength) {
                        matches.add(new Match(i, j, end - i));
                    }
                } else {
                    long cell = cell(i, j);
                    if ((up[(int) (cell >>> 6)] >>> cell & 1) != 0) {
                        i--;
                    } else {
                        j--;
                    }
                }
            }
            return matches;
        }
    }

    /** A stretch of bytes that are next to each other in both values, by its starts in them. */
    private record Match(int inA, int inB, int length) {}

    private static void writeMatches(ReplyWriter reply, List<Match> matches, boolean withLengths) {
        reply.arrayHeader(matches.size());
        for (Match match : matches) {
            reply.arrayHeader(withLengths ? 3 : 2);
            writeRange(reply, match.inA, match.length);
            writeRange(reply, match.inB, match.length);
            if (withLengths) {
                reply.integer(match.length);
            }
        }
    }

    private static void writeRange(ReplyWriter reply, int start, int length) {
        reply.arrayHeader(2);
        reply.integer(start);
        reply.integer(start + length - 1L);
    }
}
