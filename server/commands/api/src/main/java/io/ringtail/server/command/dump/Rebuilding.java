package io.ringtail.server.command.dump;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.protocol.DoubleText;
import io.ringtail.server.collection.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Turns a dumped collection into short commands that build it at an empty key. Made for one collection. */
public final class Rebuilding {
    private static final int ARGUMENTS_MAX = 512;
    private static final int BYTES_MAX = 128 << 10;

    private final byte[] key;
    private final Consumer<List<byte[]>> commands;
    private final List<byte[]> gathered = new ArrayList<>();
    private String gatheredName = "";
    private long gatheredBytes;

    private Rebuilding(byte[] key, Consumer<List<byte[]>> commands) {
        this.key = key;
        this.commands = commands;
    }

    /** Strings and the values of modules cannot be built in steps. */
    public static boolean isCollection(byte[] payload) {
        return payload[0] != DumpPayload.STRING && payload[0] != DumpPayload.MODULE;
    }

    /**
     * @param payload that {@link RdbFile} has found, which bounds the sizes in it
     * @throws CommandException if it is damaged
     */
    public static void of(byte[] key, byte[] payload, Consumer<List<byte[]>> commands) {
        new Rebuilding(key, commands).build(payload);
    }

    private void build(byte[] payload) {
        int type = payload[0];
        RdbReader in = RdbReader.ofValue(payload);
        if (StreamDump.isStream(type)) {
            buildStream(type, payload);
        } else if (TreeDump.typeOf(type) == CollectionType.LIST) {
            TreeDump.readList(type, in, element -> gather("RPUSH", element));
        } else if (TreeDump.typeOf(type) == CollectionType.SORTED_SET) {
            TreeDump.readSorted(type, in, (member, score) -> gather("ZADD", text(DoubleText.of(score)), member));
        } else if (type == DumpPayload.SET) {
            LongStream.range(0, in.length()).forEach(_ -> gather("SADD", in.stringCopy()));
        } else if (type == DumpPayload.HASH) {
            LongStream.range(0, in.length()).forEach(_ -> gather("HSET", in.stringCopy(), in.stringCopy()));
        } else {
            buildElements(Objects.requireNonNull(DumpPayload.parse(payload, 0, payload.length, _ -> {}).elements()));
        }
        emitGathered();
    }

    private void buildElements(ElementChanges elements) {
        for (int i = 0; i < elements.count(); i++) {
            if (elements.type().hasValues()) {
                gather("HSET", elements.name(i), elements.value(i));
            } else {
                gather("SADD", elements.name(i));
            }
        }
        emitGathered();
        for (int i = 0; i < elements.count(); i++) {
            if (elements.endMillis(i) != 0) {
                emit("HPEXPIREAT", List.of(text(elements.endMillis(i)), text("FIELDS"), text(1), elements.name(i)));
            }
        }
    }

    /** Restores the groups with an empty stream, adds the entries, and sets the stream's ids and counts. */
    private void buildStream(int type, byte[] payload) {
        RdbReader in = RdbReader.ofValue(payload);
        StreamDump.readEntries(in, (_, _) -> {});
        long ignoredLength = in.length();
        List<byte[]> counts = new ArrayList<>(List.of(text(StreamDump.readId(in))));
        if (type >= StreamDump.WITH_COUNTS) {
            StreamId ignoredFirst = StreamDump.readId(in);
            Collections.addAll(counts, text("MAXDELETEDID"), text(StreamDump.readId(in)));
            Collections.addAll(counts, text("ENTRIESADDED"), text(in.length()));
        }
        RdbWriter empty = new RdbWriter(0);
        empty.type(type);
        empty.raw(new byte[type >= StreamDump.WITH_COUNTS ? 9 : 4]);
        empty.raw(in.raw(payload.length - DumpPayload.FOOTER_SIZE - in.position()));
        emit("RESTORE", List.of(text(0), empty.finish().copy()));
        StreamDump.readEntries(RdbReader.ofValue(payload), (id, fields) -> {
            fields.addFirst(text(id));
            emit("XADD", fields);
        });
        emit("XSETID", counts);
    }

    private void gather(String name, byte[]... arguments) {
        gatheredName = name;
        for (byte[] argument : arguments) {
            gathered.add(argument);
            gatheredBytes += argument.length;
        }
        if (gathered.size() >= ARGUMENTS_MAX || gatheredBytes >= BYTES_MAX) {
            emitGathered();
        }
    }

    private void emitGathered() {
        if (!gathered.isEmpty()) {
            emit(gatheredName, gathered);
            gathered.clear();
            gatheredBytes = 0;
        }
    }

    private void emit(String name, List<byte[]> arguments) {
        List<byte[]> command = new ArrayList<>(List.of(text(name), key));
        command.addAll(arguments);
        commands.accept(command);
    }

    private static byte[] text(Object word) {
        return word.toString().getBytes(US_ASCII);
    }
}
