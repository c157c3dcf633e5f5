package io.ringtail.cluster.stamp;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Both sides of STAMPS: a replica asks another for its {@link StampReport}s. The question has the asker's bases, so
 * the other replica learns of a difference too. Layouts: {@code docs/formats/node-protocol.md}. Stateless.
 */
public final class StampQuery {

    private static final int TIMEOUT_MILLIS = 2000;

    /**
     * @param actor of the member; it is another after a start that may have lost writes
     * @param reports in the order of the question
     */
    public record Answer(long actor, List<StampReport> reports) {}

    private StampQuery() {}

    /**
     * @param told null if the member has not answered, or is in another epoch; not from within this call
     * @return false if the question was not sent, and nobody will be told
     */
    public static boolean ask(
            Calls calls, long memberId, StampLayout layout, List<SlotStamp> slots, Consumer<@Nullable Answer> told) {
        if (calls.version(memberId) < ProtocolVersion.STAMPS) {
            return false;
        }
        MessageWriter out = Calls.begin(new MessageWriter(), MessageType.STAMPS).writeLong(layout.ring.epoch());
        slots.forEach(slot -> out.writeVarint(slot.position).writeLong(slot.base()));
        return calls.ask(
                memberId,
                out,
                TIMEOUT_MILLIS,
                in -> told.accept(in.readBoolean() ? read(in, slots.size()) : null),
                _ -> told.accept(null));
    }

    private static Answer read(MessageReader in, int count) {
        long actor = in.readLong();
        List<StampReport> reports = new ArrayList<>(count);
        while (reports.size() < count) {
            reports.add(StampReport.read(in));
        }
        in.finish();
        return new Answer(actor, reports);
    }

    public static void answer(Stamps stamps, long actor, ReplyPath to, long id, MessageReader in) {
        StampLayout layout = stamps.layout();
        boolean isOfEpoch = in.readLong() == layout.ring.epoch();
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.STAMPS_REPLY, id);
        out.writeBoolean(isOfEpoch).writeLong(actor);
        while (isOfEpoch && in.remaining() > 0) {
            int position = in.readVarint(Integer.MAX_VALUE);
            if (position >= layout.size()) {
                throw new MalformedMessageException("a stamp at position " + position + " of " + layout.size());
            }
            SlotStamp slot = layout.at(position);
            if (in.readLong() != slot.base()) {
                slot.doubt();
            }
            // A leader learns so that a follower is coming into sync, and asks it soon.
            stamps.unsettle(slot);
            slot.report().write(out);
        }
        to.send(out.bytes(), 0, out.size());
    }
}
