package io.ringtail.server.command.dump;

import io.ringtail.server.collection.StreamId;
import java.io.IOException;

/**
 * Finds where a value ends in an RDB file, without decoding it. The layouts are in {@link DumpPayload},
 * {@link TreeDump} and {@link StreamDump}. Stateless.
 */
final class ValueExtent {
    private interface Item {
        void skip() throws IOException;
    }

    private ValueExtent() {}

    /** Returns false for an unknown type. */
    static boolean skip(int type, int version, RdbInput in) throws IOException {
        Item string = in::skipString;
        Item length = () -> in.skipLengths(1);
        Item eightBytes = () -> in.skip(8);
        switch (type) {
            case DumpPayload.STRING, DumpPayload.HASH_ZIPMAP, DumpPayload.SET_INTSET, DumpPayload.SET_LISTPACK,
                    DumpPayload.HASH_ZIPLIST, DumpPayload.HASH_LISTPACK, TreeDump.LIST_ZIPLIST,
                    TreeDump.SORTED_ZIPLIST, TreeDump.SORTED_LISTPACK -> in.skipString();
            case DumpPayload.SET, TreeDump.LIST, TreeDump.LIST_OF_ZIPLISTS -> counted(in, string);
            case DumpPayload.HASH -> counted(in, string, string);
            case TreeDump.LIST_OF_LISTPACKS -> counted(in, length, string);
            case TreeDump.SORTED -> counted(in, string, eightBytes);
            case TreeDump.SORTED_TEXT ->
                    counted(in, string, () -> in.skip(in.peek() < TreeDump.PLUS_INFINITY ? in.u8() : 1));
            case DumpPayload.HASH_WITH_ENDS -> {
                in.skip(8);
                counted(in, length, string, string);
            }
            case DumpPayload.HASH_LISTPACK_WITH_ENDS -> {
                in.skip(8);
                in.skipString();
            }
            default -> {
                if (type == DumpPayload.HASH_OF_VALKEY && version >= DumpPayload.FIRST_VERSION_OF_VALKEY) {
                    counted(in, string, string, eightBytes);
                } else if (StreamDump.isStream(type)) {
                    skipStream(type, in);
                } else {
                    return false;
                }
            }
        }
        return true;
    }

    /** A count, and so many times the items. */
    private static void counted(RdbInput in, Item... items) throws IOException {
        for (long left = in.length(); left > 0; left--) {
            for (Item item : items) {
                item.skip();
            }
        }
    }

    private static void skipStream(int type, RdbInput in) throws IOException {
        boolean hasCounts = type >= StreamDump.WITH_COUNTS;
        Item ids = () -> counted(in, () -> in.skip(StreamId.SIZE));
        Item times = () -> in.skip(type >= StreamDump.WITH_ACTIVE_TIMES ? 16 : 8);
        counted(in, in::skipString, in::skipString);
        in.skipLengths(hasCounts ? 8 : 3);
        counted(in, in::skipString, () -> {
            in.skipLengths(hasCounts ? 3 : 2);
            counted(in, () -> in.skip(StreamId.SIZE + 8), () -> in.skipLengths(1));
            counted(in, in::skipString, times, ids);
            if (type >= StreamDump.WITH_RELEASED) {
                ids.skip();
            }
        });
        if (type >= StreamDump.WITH_PRODUCERS) {
            in.skipLengths(2);
            counted(in, in::skipString, () -> counted(in, in::skipString, () -> in.skipLengths(2)));
            in.skipLengths(2);
        }
    }

    /**
     * Skips what follows a module's id, which is tagged items: 1 and 2 are integers, 3 a float, 4 a double, 5 a string,
     * 0 the end.
     *
     * @param isKept whether the bytes stay marked
     */
    static void skipModuleItems(RdbInput in, boolean isKept) throws IOException {
        for (int tag = in.u8(); tag != 0; tag = in.u8()) {
            if (!isKept) {
                in.mark();
            }
            switch (tag) {
                case 1, 2 -> in.skipLengths(1);
                case 3 -> in.skip(4);
                case 4 -> in.skip(8);
                case 5 -> in.skipString();
                default -> throw in.damage("tag " + tag + " in the data of a module");
            }
        }
    }
}
