package io.ringtail.server.changes;

import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.SortedMap;

/**
 * The answer to NAMES: the wanted keys that a page of a member's change list names. Layout in {@code
 * docs/formats/node-protocol.md}. Immutable.
 *
 * @param floors up to which time each database is cleared at the member; 0 is left out
 * @param names each key once, and without subkeys
 */
record NamePage(PageHeader header, SortedMap<Integer, Long> floors, List<ChangedName> names) {

    void write(MessageWriter out) {
        header.write(out);
        ReaderPosition.writeByDatabase(out, floors);
        out.writeList(names, name -> {
            out.writeKey(name.key()).writeBoolean(name.expiredMillis() != 0);
            if (name.expiredMillis() != 0) {
                out.writeLong(name.expiredMillis());
            }
        });
    }

    static NamePage read(MessageReader in) {
        NamePage page = new NamePage(
                PageHeader.read(in),
                ReaderPosition.readByDatabase(in),
                in.readList(in.remaining(), NamePage::readName));
        in.finish();
        return page;
    }

    private static ChangedName readName(MessageReader in) {
        return new ChangedName(in.readKey(new Key()), false, in.readBoolean() ? in.readLong() : 0);
    }
}
