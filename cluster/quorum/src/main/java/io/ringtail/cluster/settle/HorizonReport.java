package io.ringtail.cluster.settle;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.record.HashSlot;
import java.util.BitSet;

/**
 * A member's answer to {@code HORIZON}. Immutable: the set is not to be changed.
 *
 * @param epoch of the member's topology; 0 if the member has to be asked again
 * @param isCopy whether the member runs on a copy of its directory, and has not caught up yet
 * @param missing the partitions that have moved to the member after that copy was made
 */
public record HorizonReport(long epoch, Horizon horizon, boolean isCopy, BitSet missing) {
    /** No ring has more partitions than there are slots. */
    private static final int MISSING_BYTES_MAX = HashSlot.COUNT / Byte.SIZE;

    public void write(MessageWriter out) {
        byte[] bits = missing.toByteArray();
        out.writeLong(epoch).writeLong(horizon.hlc()).writeLong(horizon.epoch());
        out.writeBoolean(isCopy).writeBytes(bits, 0, bits.length);
    }

    public static HorizonReport read(MessageReader in) {
        long epoch = in.readLong();
        Horizon horizon = new Horizon(in.readLong(), in.readLong());
        HorizonReport report =
                new HorizonReport(epoch, horizon, in.readBoolean(), BitSet.valueOf(in.readBytes(MISSING_BYTES_MAX)));
        in.finish();
        if ((epoch | horizon.hlc() | horizon.epoch()) < 0) {
            throw new MalformedMessageException(horizon + " in epoch " + epoch);
        }
        return report;
    }
}
