package io.ringtail.cluster.topology;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.util.List;

/**
 * One feed of changes in the {@link ReaderCatalog}. Texts have one character for each byte. Immutable.
 *
 * @param id the version of the catalog that brought it
 * @param prefix of the keys whose changes it passes on
 * @param stream the key that gets the entries
 * @param lengthMax beyond so many entries, the acknowledged ones are trimmed
 */
public record FeedEntry(long id, int database, String name, String prefix, String stream, long lengthMax, Stage stage) {

    private static final String POSITION_SUFFIX = ":position";

    /** Topologies store the ordinal. */
    public enum Stage {
        /** It is to begin with all keys that exist. */
        BEGINS_WITH_ALL,
        /** It is to begin with the next change. */
        BEGINS_NOW,
        /** It has stored a position. If that is gone, changes may have been missed. */
        BEGUN
    }

    public FeedEntry {
        if (database < 0 || database >= Key.HIDDEN_DATABASE || lengthMax < 1) {
            throw new IllegalArgumentException("a feed of database " + database + " with MAXLEN " + lengthMax);
        }
    }

    public FeedEntry withId(long given) {
        return new FeedEntry(given, database, name, prefix, stream, lengthMax, stage);
    }

    /** The keys that the feed writes. */
    public List<String> keys() {
        return List.of(stream, positionKey());
    }

    public FeedEntry begun() {
        return new FeedEntry(id, database, name, prefix, stream, lengthMax, Stage.BEGUN);
    }

    /** The key that says how far the feed has come. It has the stream's slot, unless that name has a stray brace. */
    public String positionKey() {
        boolean hasTag = HashSlot.hasTag(IndexEntry.bytes(stream), 0, stream.length());
        return stream + POSITION_SUFFIX + (hasTag ? "" : "{" + stream + "}");
    }

    void write(MessageWriter out) {
        out.writeLong(id).writeByte(database).writeLong(lengthMax).writeByte(stage.ordinal());
        List.of(name, prefix, stream).forEach(text -> IndexEntry.writeText(out, text));
    }

    static FeedEntry read(MessageReader in) {
        long id = in.readLong();
        int database = in.readByte();
        long lengthMax = in.readLong();
        Stage stage = Stage.values()[in.readVarint(Stage.values().length - 1)];
        return new FeedEntry(
                id,
                database,
                IndexEntry.readText(in),
                IndexEntry.readText(in),
                IndexEntry.readText(in),
                lengthMax,
                stage);
    }
}
