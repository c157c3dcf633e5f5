package io.ringtail.server.command.data;

import static io.ringtail.server.command.data.HyperLogLog.HEADER_SIZE;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.KeyEvent;

/**
 * {@code PFADD}. It reads two bytes of a dense {@link HyperLogLog} for each element, and patches them if the register
 * grows. It changes a sparse one in a reused array and writes that whole, because a new run moves all runs behind it.
 * Stateless; confined to the thread of its call.
 */
final class HyperLogLogAdd {
    /** The patches of more elements could take more room in the log than the whole value. */
    private static final int PATCHED_ELEMENTS_MAX = 256;

    private static final int FIRST_ELEMENT = 2;

    private HyperLogLogAdd() {}

    static void pfadd(Call call) {
        Key key = call.key(1);
        Record record = call.record();
        boolean isDense = false;
        long origin = 0;
        if (call.strings().read(key, record, call.part().bytes(0, HEADER_SIZE - 1))) {
            isDense = HyperLogLog.checkIsDense(record.valueArray(), record.valueOffset(), record.wholeValueSize());
        } else {
            origin = HyperLogLogSiblings.originAfter(call, 1, record);
            record.clear();
        }
        boolean patches = isDense
                && call.count() - FIRST_ELEMENT <= PATCHED_ELEMENTS_MAX
                && !record.isCausal()
                && !call.data().keepsSiblingsToUnite(key);
        boolean isChanged = patches ? patch(call, key, record) : rewrite(call, key, record, origin);
        if (isChanged) {
            call.changed(KeyEvent.PFADD, 1);
        }
        call.reply().integer(isChanged ? 1 : 0);
    }

    /** Returns whether a register has changed. */
    private static boolean patch(Call call, Key key, Record record) {
        byte[] window = call.strings().scratch(2);
        int flags = record.valueArray()[record.valueOffset() + HyperLogLog.STALE_OFFSET];
        boolean isChanged = false;
        for (int i = FIRST_ELEMENT; i < call.count(); i++) {
            long hash = hash(call.request(), i);
            int index = HyperLogLog.index(hash);
            int start = HyperLogLog.windowOffset(index);
            if (isChanged || record.isPart()) {
                readAgain(call, key, record, start, start + 1);
            }
            System.arraycopy(record.valueArray(), record.valueOffset() + start - record.partStart(), window, 0, 2);
            if (HyperLogLog.raiseInWindow(window, 0, index, HyperLogLog.rank(hash))) {
                call.data().patch(key, record, start, window, 0, 2);
                isChanged = true;
            }
        }
        // Only a value that Redis has written has a cached count that is not stale.
        if (isChanged && (flags & HyperLogLog.STALE) == 0) {
            readAgain(call, key, record, 0, 0);
            call.strings().change(key, record, HyperLogLog.STALE_OFFSET, flags | HyperLogLog.STALE);
        }
        return isChanged;
    }

    /** Returns whether the value is new or a register has changed. */
    private static boolean rewrite(Call call, Key key, Record record, long origin) {
        if (record.isPart()) {
            readAgain(call, key, record, 0, -1);
        }
        boolean isChanged = record.isEmpty();
        byte[] bytes = call.strings().scratch(HyperLogLog.capacityFor(record.valueSize()));
        int size = record.valueSize();
        if (record.isEmpty()) {
            size = HyperLogLog.putEmpty(bytes);
            HyperLogLog.putOrigin(bytes, origin);
        } else if (HyperLogLogSiblings.areIn(record)) {
            byte[] union = HyperLogLogSiblings.unite(call, record).bytes();
            size = union.length;
            System.arraycopy(union, 0, bytes, 0, size);
        } else {
            System.arraycopy(record.valueArray(), record.valueOffset(), bytes, 0, size);
        }
        long sparseBytesMax = call.typeSettings().sparseBytesMax();
        for (int i = FIRST_ELEMENT; i < call.count(); i++) {
            int after = HyperLogLog.add(bytes, size, hash(call.request(), i), sparseBytesMax);
            if (after != HyperLogLog.UNCHANGED) {
                size = after;
                isChanged = true;
            }
        }
        if (isChanged) {
            HyperLogLog.markStale(bytes);
            HyperLogLogCommands.write(call, 1, bytes, size);
        }
        return isChanged;
    }

    /** Reads other bytes of the value, and its present version. The first read has counted the hit. */
    private static void readAgain(Call call, Key key, Record record, int first, int last) {
        call.data().readAgain(key, record, call.part().bytes(first, last));
    }

    private static long hash(Request request, int argument) {
        return HyperLogLog.hash(request.array(), request.offset(argument), request.size(argument));
    }
}
