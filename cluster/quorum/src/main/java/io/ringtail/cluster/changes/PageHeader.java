package io.ringtail.cluster.changes;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;

/**
 * Where a page lies in a member's change list. The answers to CHANGES and NAMES begin with it. Immutable.
 *
 * @param watchVersion of the catalog whose prefixes the member lists
 * @param mayLackWrites whether the member has amnesia, or entries that it has not stored in time
 * @param isBroken whether the position that was asked for is gone. The page then leads to the end of the list
 */
public record PageHeader(
        long watchVersion, boolean mayLackWrites, boolean isBroken, ChangePosition next, ChangePosition end) {
    public static PageHeader of(ChangePage page, boolean mayLackWrites) {
        ChangePage.End end = page.end();
        return new PageHeader(end.watchVersion(), mayLackWrites, page.isBroken(), page.next(), end.position());
    }

    public void write(MessageWriter out) {
        out.writeLong(watchVersion).writeBoolean(mayLackWrites).writeBoolean(isBroken);
        writePosition(out, next);
        writePosition(out, end);
    }

    public static PageHeader read(MessageReader in) {
        return new PageHeader(in.readLong(), in.readBoolean(), in.readBoolean(), readPosition(in), readPosition(in));
    }

    public static void writePosition(MessageWriter out, ChangePosition position) {
        out.writeLong(position.mark()).writeLong(position.offset());
    }

    public static ChangePosition readPosition(MessageReader in) {
        return new ChangePosition(in.readLong(), in.readLong());
    }
}
