package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.STALE;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyUses;
import io.ringtail.server.command.Numbers;

/**
 * {@code OBJECT}, {@code DEBUG OBJECT} and {@code MEMORY USAGE}. Stateless; each handler is confined to the thread that
 * runs its call.
 *
 * <p>{@code OBJECT ENCODING} answers the encoding that Redis would choose after a {@code SET} of the value, because
 * clients look at it. Ringtail does not use these encodings. Reads are followed only in caches. For other keys the
 * idle time is the time since the last write.
 */
public final class InspectionCommands {
    private static final CommandException NO_FREQUENCY =
            new CommandException("ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note"
                    + " that when switching between policies at runtime LRU and LFU data will take some time to adjust.");
    /** The longest string that Redis keeps in one piece with its header. */
    private static final int MAX_EMBEDDED_SIZE = 44;
    /** Where the milliseconds begin in a hybrid logical time. */
    private static final int HLC_MILLIS_SHIFT = 16;

    /** Redis counts in one byte. */
    private static final int FREQUENCY_MAX = 255;

    private static final int SAMPLED_ELEMENTS = 8;

    /** What the record of an element takes beside its key, its name and its value. */
    private static final int ELEMENT_BYTES = 33;

    private static final String[] OBJECT_HELP = {
        "OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "ENCODING <key>",
        "    Name the form in which the value is kept.",
        "FREQ <key>",
        "    Say how often a key of a cache was used lately.",
        "IDLETIME <key>",
        "    Count the seconds since the key was last written or, in a cache, used.",
        "REFCOUNT <key>",
        "    Count the references to the value.",
        "HELP",
        "    Print this help."
    };
    private static final String[] MEMORY_HELP = {
        "MEMORY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "USAGE <key> [SAMPLES <count>]",
        "    Count the bytes that a key and its value take.",
        "HELP",
        "    Print this help."
    };

    private InspectionCommands() {}

    static void register(CommandTable table) {
        Command object = table.add("object", -2, call -> unknownSubcommand(call, "OBJECT"))
                .docs("2.2.3", "Depends on the subcommand", "Answers what is known of a value's form.", "");
        object.readSubcommand("encoding", 3, InspectionCommands::encoding)
                .docs("2.2.3", "O(1)", "Names the form in which a value is kept.", "key");
        object.readSubcommand("freq", 3, InspectionCommands::freq)
                .docs("4.0.0", "O(1)", "Says how often a key is accessed.", "key");
        object.subcommand("help", 2, call -> help(call.reply(), OBJECT_HELP))
                .flags(LOADING, STALE)
                .docs("6.2.0", "O(1)", "Explains the subcommands.", "");
        object.readSubcommand("idletime", 3, InspectionCommands::idletime)
                .docs("2.2.3", "O(1)", "Counts the seconds since a key was last written.", "key");
        object.readSubcommand("refcount", 3, InspectionCommands::refcount)
                .docs("2.2.3", "O(1)", "Counts the references to a value, which is one.", "key");
        Command memory = table.add("memory", -2, call -> unknownSubcommand(call, "MEMORY"))
                .docs("server", "4.0.0", "Depends on the subcommand", "Answers how memory is used.", "");
        memory.subcommand("help", 2, call -> help(call.reply(), MEMORY_HELP))
                .flags(LOADING, STALE)
                .docs("server", "4.0.0", "O(1)", "Explains the subcommands.", "");
        memory.readSubcommand("usage", -3, InspectionCommands::usage)
                .docs("server", "4.0.0", "O(1)", "Counts the bytes that a key and its value take.", "key [SAMPLES count]");
    }

    private static void unknownSubcommand(Call call, String container) {
        throw new CommandException("ERR unknown subcommand '" + call.quoted(1) + "'. Try " + container + " HELP.");
    }

    private static void help(ReplyWriter reply, String[] lines) {
        reply.arrayHeader(lines.length);
        for (String line : lines) {
            reply.simpleString(line);
        }
    }

    private static boolean read(Call call, ValuePart part) {
        boolean found = call.data().read(call.key(2), call.record(), part);
        if (!found) {
            call.reply().nullBulk();
        }
        return found;
    }

    private static void encoding(Call call) {
        if (read(call, call.part().bytes(0, MAX_EMBEDDED_SIZE - 1))) {
            call.reply().bulk(encodingOfRead(call));
        }
    }

    private static String encodingOfRead(Call call) {
        Record record = call.record();
        if (record.showsCollection()) {
            return encodingOfCollection(call);
        }
        boolean isInteger =
                !record.isPart() && Numbers.isLong(record.valueArray(), record.valueOffset(), record.valueSize());
        return isInteger ? "int" : record.wholeValueSize() <= MAX_EMBEDDED_SIZE ? "embstr" : "raw";
    }

    /** {@code DEBUG OBJECT}. */
    public static void describe(Call call) {
        Record record = call.record();
        if (!call.data().read(call.key(2), record, call.part().bytes(0, MAX_EMBEDDED_SIZE - 1))) {
            throw CommandException.NO_SUCH_KEY;
        }
        long idleSeconds = idleSecondsOfRead(call);
        String encoding = encodingOfRead(call);
        long bytes = record.showsCollection() ? bytesOfRead(call) : record.wholeValueSize();
        call.reply().simpleString("Value at:0x" + Long.toHexString(call.key(2).token()) + " refcount:1 encoding:"
                + encoding + " serializedlength:" + bytes + " lru:0 lru_seconds_idle:" + idleSeconds);
    }

    private static String encodingOfCollection(Call call) {
        CollectionType type = call.record().collectionType();
        if (type != null && type.isOfModule()) {
            return "raw";
        }
        OpenTree tree = WholeTrees.open(call, call.key(2));
        if (tree != null) {
            String large = type == CollectionType.LIST ? "quicklist" : "skiplist";
            return type == CollectionType.STREAM ? "stream" : tree.isLarge() ? large : "listpack";
        }
        if (type == null || !call.open(call.collection(), call.key(2), type) || call.collection().isLarge()) {
            return "hashtable";
        }
        boolean[] areIntegers = {type == CollectionType.SET};
        boolean[] hasExpiry = {false};
        call.collection().forEach((name, offset, size, _, _, _) -> {
            areIntegers[0] &= Numbers.isLong(name, offset, size);
            hasExpiry[0] |= call.collection().endMillis() != 0;
        });
        return areIntegers[0] ? "intset" : hasExpiry[0] ? "listpackex" : "listpack";
    }

    private static void freq(Call call) {
        if (read(call, ValuePart.NONE)) {
            KeyUses.Use use = call.uses().of(call.key(2));
            if (use == null) {
                throw NO_FREQUENCY;
            }
            call.reply().integer(Math.min(FREQUENCY_MAX, use.count()));
        }
    }

    private static void idletime(Call call) {
        if (read(call, ValuePart.NONE)) {
            call.reply().integer(idleSecondsOfRead(call));
        }
    }

    private static long idleSecondsOfRead(Call call) {
        long writtenAtMillis = call.record().maxHlc() >>> HLC_MILLIS_SHIFT;
        KeyUses.Use use = call.uses().of(call.key(2));
        long unusedMillis = use == null ? Long.MAX_VALUE : use.idleMillis();
        return Math.clamp(call.data().nowMillis() - writtenAtMillis, 0, unusedMillis) / 1000;
    }

    private static void refcount(Call call) {
        if (read(call, ValuePart.NONE)) {
            call.reply().integer(1);
        }
    }

    private static void usage(Call call) {
        for (int i = 3; i < call.count(); i += 2) {
            if (!call.is(i, "SAMPLES") || i + 1 == call.count() || call.integer(i + 1) < 0) {
                throw CommandException.SYNTAX;
            }
        }
        if (read(call, ValuePart.NONE)) {
            call.reply().integer(bytesOfRead(call));
        }
    }

    private static long bytesOfRead(Call call) {
        Key key = call.key(2);
        Record record = call.record();
        OpenTree tree = WholeTrees.open(call, key);
        long bytes = (long) key.size() + record.size() - record.valueSize() + record.wholeValueSize();
        return tree != null ? tree.estimateBytes() : bytes + bytesOfElements(call, key);
    }

    /** About what the elements of a set or a hash take that have records of their own, judged by a few. */
    private static long bytesOfElements(Call call, Key key) {
        CollectionType type = call.record().collectionType();
        OpenCollection collection = call.collection();
        if (type == null || !call.open(collection, key, type) || !collection.isLarge()) {
            return 0;
        }
        double mean = collection.some(SAMPLED_ELEMENTS, false).stream()
                .mapToInt(name -> name.length + (collection.find(name, 0, name.length) ? collection.valueSize() : 0))
                .average()
                .orElse(0);
        return Math.round((mean + key.size() + ELEMENT_BYTES) * collection.size());
    }
}
