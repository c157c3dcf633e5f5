package io.ringtail.cluster.replica;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.ring.RingView;
import org.jspecify.annotations.Nullable;

/**
 * A data request that a replica has refused as a whole: nothing of it was done. Immutable.
 *
 * @param why for people; may be empty
 */
public record Refusal(ReplyStatus status, String why) {
    static final Refusal UNREADABLE = new Refusal(ReplyStatus.REFUSED, "the replica cannot read its data");
    static final Refusal OF_OLD_EPOCH = new Refusal(ReplyStatus.STALE_EPOCH, "");
    private static final int MAX_TEXT = 1 << 16;

    /** Writes it behind the id of an answer, with the epoch that the refusing node is in. */
    public MessageWriter write(MessageWriter answer, long epoch) {
        return answer.writeByte(status.ordinal()).writeLong(epoch).writeText(why);
    }

    /**
     * Reads how an answer begins. What it tells of another epoch is passed on.
     *
     * @return null when the request was done, and what it says of each entry follows
     */
    public static @Nullable Refusal read(long memberId, MessageReader answer, RingView ringView) {
        return read(memberId, ReplyStatus.of(answer.readByte()), answer, ringView);
    }

    /** The same behind the status. */
    public static @Nullable Refusal read(long memberId, ReplyStatus status, MessageReader answer, RingView ringView) {
        if (status == ReplyStatus.DONE) {
            return null;
        }
        long epoch = answer.readLong();
        Refusal refusal = new Refusal(status, answer.readText(MAX_TEXT));
        answer.finish();
        if (status == ReplyStatus.STALE_EPOCH || status == ReplyStatus.BEHIND) {
            ringView.heardOfEpoch(memberId, epoch);
        }
        return refusal;
    }

    /**
     * Whether it is about the topology: soon both sides will know the same one, and what was asked for can begin anew
     * on that.
     */
    public boolean isOfTopology() {
        return status == ReplyStatus.STALE_EPOCH || status == ReplyStatus.BEHIND || status == ReplyStatus.FROZEN;
    }
}
