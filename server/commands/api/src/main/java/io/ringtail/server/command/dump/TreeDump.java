package io.ringtail.server.command.dump;

import static io.ringtail.server.command.dump.RdbReader.check;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Doubles;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists and sorted sets in Redis' dump format; streams are in {@link StreamDump}. Types 1 and 5 are written, which
 * every Redis since 4.0 reads. Stateless.
 *
 * <pre>
 *   1   list        length · element …
 *   10  list        ziplist, in a string
 *   14  list        length · ziplist …
 *   18  list        length · { 1 · element | 2 · listpack } …
 *   3   sorted set  length · { member · size (1) · score as text } …      sizes 254 and 255 are the infinities
 *   5   sorted set  length · { member · score (8, little endian) } …
 *   12  sorted set  ziplist of members and scores, in a string
 *   17  sorted set  listpack of members and scores, in a string
 * </pre>
 */
public final class TreeDump {
    /** About what an element takes in a tree beside its bytes. */
    static final int ELEMENT_BYTES = 32;

    public static final int LIST = 1;
    static final int LIST_ZIPLIST = 10;
    static final int LIST_OF_ZIPLISTS = 14;
    static final int LIST_OF_LISTPACKS = 18;
    static final int SORTED_TEXT = 3;
    public static final int SORTED = 5;
    static final int SORTED_ZIPLIST = 12;
    static final int SORTED_LISTPACK = 17;

    private static final int PLAIN_NODE = 1;
    private static final int PACKED_NODE = 2;
    static final int PLUS_INFINITY = 254;

    private TreeDump() {}

    static @Nullable CollectionType typeOf(int type) {
        return switch (type) {
            case LIST, LIST_ZIPLIST, LIST_OF_ZIPLISTS, LIST_OF_LISTPACKS -> CollectionType.LIST;
            case SORTED_TEXT, SORTED, SORTED_ZIPLIST, SORTED_LISTPACK -> CollectionType.SORTED_SET;
            default -> StreamDump.isStream(type) ? CollectionType.STREAM : null;
        };
    }

    public static RdbWriter write(OpenTree collection) {
        RdbWriter out = new RdbWriter(0);
        if (collection instanceof OpenStream stream) {
            StreamDump.write(stream, 0, stream.size(), out);
            return out.finish();
        }
        out.type(collection instanceof OpenList ? LIST : SORTED);
        out.length(collection.size());
        for (long rank = 0; rank < collection.size(); rank++) {
            if (collection instanceof OpenSortedSet set) {
                out.string(set.at(rank).member());
                out.millis(Double.doubleToLongBits(set.score()));
            } else {
                out.string(((OpenList) collection).at(rank).value());
            }
        }
        return out.finish();
    }

    static void read(int type, RdbReader in, OpenTrees into) {
        if (typeOf(type) == CollectionType.LIST) {
            readList(type, in, element -> {
                in.count(ELEMENT_BYTES + (long) element.length);
                into.list().push(false, element, 0, element.length);
            });
            check(into.list().size() > 0);
        } else if (typeOf(type) == CollectionType.SORTED_SET) {
            readSorted(type, in, (member, score) -> add(in, into.sortedSet(), member, score));
            check(into.sortedSet().size() > 0);
        } else {
            StreamDump.read(type, in, into.stream());
        }
    }

    static void readList(int type, RdbReader in, Consumer<byte[]> list) {
        for (long nodes = type == LIST_ZIPLIST ? 1 : in.length(); nodes > 0; nodes--) {
            long node = type == LIST ? PLAIN_NODE : type == LIST_OF_LISTPACKS ? in.length() : PACKED_NODE;
            if (node == PLAIN_NODE) {
                list.accept(in.stringCopy());
                continue;
            }
            check(node == PACKED_NODE);
            for (PackedElements packed = packed(in, type == LIST_OF_LISTPACKS); packed.hasNext(); ) {
                list.accept(packed.next());
            }
        }
    }

    private static PackedElements packed(RdbReader in, boolean isListpack) {
        return isListpack ? PackedElements.listpack(in.string()) : PackedElements.ziplist(in.string());
    }

    static void readSorted(int type, RdbReader in, ObjDoubleConsumer<byte[]> set) {
        if (type == SORTED || type == SORTED_TEXT) {
            for (long left = in.length(); left > 0; left--) {
                set.accept(in.stringCopy(), type == SORTED ? Double.longBitsToDouble(in.millis()) : sizedScore(in));
            }
        } else {
            for (PackedElements packed = packed(in, type == SORTED_LISTPACK); packed.hasNext(); ) {
                set.accept(packed.next(), score(packed.next()));
            }
        }
    }

    private static double sizedScore(RdbReader in) {
        int size = in.u8();
        if (size >= PLUS_INFINITY) {
            return size == PLUS_INFINITY ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        }
        return score(in.raw(size));
    }

    private static double score(byte[] text) {
        return Doubles.parse(text, 0, text.length);
    }

    private static void add(RdbReader in, OpenSortedSet set, byte[] member, double score) {
        in.count(ELEMENT_BYTES + (long) member.length);
        Call.checkSize("member", member.length, OpenSortedSet.MEMBER_SIZE_MAX);
        check(!Double.isNaN(score) && Double.isNaN(set.find(member)));
        set.setFound(score);
    }
}
