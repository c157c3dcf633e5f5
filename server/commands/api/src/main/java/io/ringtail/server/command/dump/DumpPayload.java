package io.ringtail.server.command.dump;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Redis' serialization of one value, as {@code DUMP} writes and {@code RESTORE} reads it: type (1) · value · footer. The
 * bytes of strings are {@link RdbWriter}'s, the packed forms of small collections {@link PackedElements}'. Lists,
 * sorted sets and streams are in {@link TreeDump}.
 *
 * <pre>
 *   0   string     string
 *   2   set        length · member …
 *   4   hash       length · field · value …
 *   7   module     see ModuleWriter
 *   9   hash       zipmap, in a string
 *   11  set        intset, in a string
 *   13  hash       ziplist of fields and values, in a string
 *   16  hash       listpack of fields and values, in a string
 *   20  set        listpack of members, in a string
 *   22  hash       length · { field · value · end (8) } …                      Valkey; an end of -1 is none
 *   24  hash       first end (8) · length · { end · field · value } …               an end of 0 is none, else it is one more than what it is later than the first
 *   25  hash       first end (8) · listpack of fields, values and ends, in a string
 * </pre>
 *
 * Source: Redis' RDB format, which is public. Written as version 10 with the types 0, 2 and 4, which Redis 7.0 and
 * everything later reads, or 24 where fields end, which Redis 7.4 reads; read up to {@link #MAX_VERSION}. A payload's
 * checksum is checked before any of it is used, and all of it before anything is stored.
 *
 * <p>Made for one command and dropped with it: after {@link #parse} the value is {@code array()[offset(), offset() +
 * size())}, or {@link #elements}.
 *
 * @param elements null unless it is a collection
 */
public record DumpPayload(int type, RdbReader string, @Nullable ElementChanges elements) {
    static final CommandException WRONG_CHECKSUM = new CommandException("ERR DUMP payload version or checksum are wrong");

    /**
     * The newest version that is read. Newer ones than are known today are among them: a new form of a value gets a new
     * type, and those here have kept theirs. Valkey counts from 80 on.
     */
    static final int MAX_VERSION = 80;

    static final int FIRST_VERSION_OF_VALKEY = 80;
    public static final int FOOTER_SIZE = RdbWriter.FOOTER_SIZE;
    static final int STRING = 0;
    public static final int SET = 2;
    public static final int HASH = 4;
    static final int MODULE = ModuleId.RDB_TYPE;
    static final int HASH_ZIPMAP = 9;
    static final int SET_INTSET = 11;
    static final int HASH_ZIPLIST = 13;
    static final int HASH_LISTPACK = 16;
    static final int SET_LISTPACK = 20;
    /** In versions of Valkey. */
    public static final int HASH_OF_VALKEY = 22;
    public static final int HASH_WITH_ENDS = 24;
    static final int HASH_LISTPACK_WITH_ENDS = 25;
    /** The greatest type byte that is known to stand for a value. */
    private static final int MAX_TYPE = 28;

    public byte[] array() {
        return string.array();
    }

    public int offset() {
        return string.offset();
    }

    public int size() {
        return string.size();
    }

    /** The type, when it is a list, a sorted set or a stream; else null. */
    public @Nullable CollectionType treeType() {
        return TreeDump.typeOf(type);
    }

    /** Begins to read the value, when it is one of a module; else null. To be called once. */
    public @Nullable ModuleReader module() {
        return type == MODULE ? new ModuleReader(string) : null;
    }

    /** Fills the empty collection of the {@link #treeType}. Throws if the bytes are wrong. */
    public void readInto(OpenTrees trees) {
        TreeDump.read(type, string, trees);
        string.requireEnd();
    }

    // ---- writing

    /** The payload of a string. */
    public static RdbWriter of(Record record) {
        RdbWriter out = new RdbWriter(record.valueSize() + 32);
        out.type(STRING);
        out.string(record.valueArray(), record.valueOffset(), record.valueSize());
        return out.finish();
    }

    /** The payload of a collection. */
    public static RdbWriter of(ElementChanges elements) {
        long firstEnd = 0;
        for (int i = 0; i < elements.count(); i++) {
            long end = elements.endMillis(i);
            firstEnd = firstEnd == 0 || (end != 0 && end < firstEnd) ? end : firstEnd;
        }
        boolean hasValues = elements.type().hasValues();
        RdbWriter out = new RdbWriter((int) Math.min(Integer.MAX_VALUE >> 1, elements.bytes() + 16L * elements.count()));
        out.type(!hasValues ? SET : firstEnd == 0 ? HASH : HASH_WITH_ENDS);
        if (firstEnd != 0) {
            out.millis(firstEnd);
        }
        out.length(elements.count());
        for (int i = 0; i < elements.count(); i++) {
            if (firstEnd != 0) {
                out.length(elements.endMillis(i) == 0 ? 0 : elements.endMillis(i) - firstEnd + 1);
            }
            out.string(elements.name(i));
            if (hasValues) {
                out.string(elements.value(i));
            }
        }
        return out.finish();
    }

    // ---- reading

    /**
     * Checks a payload and finds the value in it.
     *
     * @param sizeCheck throws what is to be answered when it is given too large a size
     * @throws CommandException saying what is wrong with it
     */
    public static DumpPayload parse(byte[] source, int offset, int size, LongConsumer sizeCheck) {
        if (!hasSoundFooter(source, offset, size)) {
            throw WRONG_CHECKSUM;
        }
        int end = offset + size - FOOTER_SIZE;
        int type = offset < end ? source[offset] & 0xFF : MAX_TYPE + 1;
        RdbReader.check(type <= MAX_TYPE);
        RdbReader in = new RdbReader(source, offset + 1, end, sizeCheck);
        if (type == MODULE || TreeDump.typeOf(type) != null) {
            return new DumpPayload(type, in, null);
        }
        ElementChanges elements = null;
        switch (type) {
            case STRING -> in.string();
            case SET -> elements = plain(in, CollectionType.SET, false);
            case HASH -> elements = plain(in, CollectionType.HASH, false);
            case HASH_WITH_ENDS -> elements = plain(in, CollectionType.HASH, true);
            case HASH_OF_VALKEY -> {
                if (versionAt(source, end) < FIRST_VERSION_OF_VALKEY) {
                    throw unsupported(type);
                }
                elements = ofValkey(in);
            }
            case HASH_ZIPMAP -> elements = PackedElements.ofZipmap(in.string());
            case SET_INTSET -> elements = PackedElements.ofIntset(in.string());
            case HASH_ZIPLIST -> elements = PackedElements.ziplist(in.string()).elements(CollectionType.HASH, false);
            case HASH_LISTPACK -> elements = PackedElements.listpack(in.string()).elements(CollectionType.HASH, false);
            case SET_LISTPACK -> elements = PackedElements.listpack(in.string()).elements(CollectionType.SET, false);
            case HASH_LISTPACK_WITH_ENDS -> {
                long ignored = in.millis();
                elements = PackedElements.listpack(in.string()).elements(CollectionType.HASH, true);
            }
            default -> throw unsupported(type);
        }
        in.requireEnd();
        RdbReader.check(elements == null || elements.count() > 0);
        return new DumpPayload(type, in, elements);
    }

    private static CommandException unsupported(int type) {
        return new CommandFailure(
                "ERR RESTORE of values of this type is not supported (serialized type " + type + ")");
    }

    /** Whether a payload ends with a version that is read, and with its checksum. */
    static boolean hasSoundFooter(byte[] source, int offset, int size) {
        int end = offset + size - FOOTER_SIZE;
        return end >= offset
                && versionAt(source, end) <= MAX_VERSION
                && Long.reverseBytes(EntryBytes.longAt(source, end + 2)) == Crc64.of(source, offset, size - 8);
    }

    private static int versionAt(byte[] source, int at) {
        return (source[at] & 0xFF) | (source[at + 1] & 0xFF) << 8;
    }

    private static ElementChanges ofValkey(RdbReader in) {
        ElementChanges elements = new ElementChanges().begin(CollectionType.HASH);
        for (long left = in.length(); left > 0; left--) {
            in.readElement(elements, in::string, () -> Math.max(0, in.millis()));
        }
        return elements;
    }

    private static ElementChanges plain(RdbReader in, CollectionType type, boolean withEnds) {
        long firstEnd = withEnds ? in.millis() : 0;
        ElementChanges elements = new ElementChanges().begin(type);
        for (long left = in.length(); left > 0; left--) {
            long end = withEnds ? in.length() : 0;
            in.readElement(elements, in::string, () -> end == 0 ? 0 : firstEnd + end - 1);
        }
        return elements;
    }
}
