package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** One {@code XNACK}. Made for the command; confined to its thread. */
final class Release {
    private final Call call;
    private final OpenStream stream;

    /** Turns the deliveries of an entry into what they are after its release. */
    private LongUnaryOperator deliveries = LongUnaryOperator.identity();

    private boolean isForced;

    static void register(CommandTable table) {
        table.addChange("xnack", -7, call -> new Release(call).run())
                .flags(FAST)
                .docs(
                        "8.8.0",
                        "O(log N) for each entry",
                        "Releases pending entries for any consumer to claim.",
                        "key group <SILENT|FAIL|FATAL> IDS numids id [id ...] [RETRYCOUNT count] [FORCE]");
    }

    private Release(Call call) {
        this.call = call;
        this.stream = call.trees().stream();
    }

    private void run() {
        ConsumerGroup group = PendingCommands.group(call, CHANGE);
        stream.checkUpgraded("XNACK");
        readMode();
        List<StreamId> ids = readOptions();
        int count = 0;
        for (StreamId id : ids) {
            Pending before = group.pending(id);
            if (before != null || (isForced && stream.indexOf(id) >= 0)) {
                if (count++ == 0) {
                    group.index(stream);
                }
                group.release(id, deliveries.applyAsLong(before == null ? 0 : before.deliveries()));
            }
        }
        stream.commit();
        call.reply().integer(count);
    }

    private void readMode() {
        if (call.is(3, "SILENT")) {
            deliveries = before -> Math.max(0, before - 1);
        } else if (call.is(3, "FATAL")) {
            deliveries = _ -> Long.MAX_VALUE;
        } else if (!call.is(3, "FAIL")) {
            throw new CommandException("ERR mode must be SILENT, FAIL, or FATAL");
        }
    }

    /** Returns the ids. */
    private List<StreamId> readOptions() {
        int firstId = 0;
        long idCount = 0;
        for (int i = 4; i < call.count(); i++) {
            boolean hasValue = i + 1 < call.count();
            if (call.is(i, "FORCE")) {
                isForced = true;
            } else if (hasValue && call.is(i, "RETRYCOUNT")) {
                long given = call.integerAtLeast(++i, 0, "ERR Invalid RETRYCOUNT value, must be >= 0");
                deliveries = _ -> given;
            } else if (hasValue && call.is(i, "IDS")) {
                idCount = call.integer(++i, 1, "ERR numids must be a positive integer");
                if (idCount >= call.count() - i) {
                    throw new CommandException("ERR number of IDs doesn't match numids");
                }
                firstId = i + 1;
                i += (int) idCount;
            } else {
                throw new CommandException("ERR Unrecognized XNACK option '" + call.quoted(i) + "'");
            }
        }
        if (idCount == 0) {
            throw new CommandException("ERR syntax error, expected IDS keyword");
        }
        return StreamIds.between(call, firstId, firstId + (int) idCount);
    }
}
