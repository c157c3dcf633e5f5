package io.ringtail.server.command.dump;

import static io.ringtail.server.command.dump.RdbReader.check;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.Producers;
import io.ringtail.server.collection.Producers.Counts;
import io.ringtail.server.collection.Producers.Message;
import io.ringtail.server.collection.Producers.Window;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Streams in Redis' dump format: types 15, 19, 21, 26 and 27. Type 27, of Redis 8.8, is written if the stream has
 * producers or released entries; type 21, of Redis 7.2, if it has consumers; and else type 19. Numbers and the two
 * parts of ids have the form of lengths unless a size is given. Stateless.
 *
 * <pre>
 *   stream    count · { first id (16), in a string · node, in a string } … · length · last id
 *             [ first id · greatest deleted id · entries added ] · count · group …                 from type 19 on
 *             [ seconds · size · count · { name · count · { name · id } … } … · 2 counts ]       from type 26 on
 *   node      listpack: live · deleted · count · field … · 0 · entry …
 *   entry     flags · id less the first id · { value … | count · { field · value } … } · items before this one
 *   group     name · delivered id · [ entries read ] · count · { id (16) · delivered at (8) · deliveries } …
 *             count · { name · seen at (8) · [ active at (8) ] · count · id (16) … } …             active: from 21 on
 *             [ count · id (16) … ]                                pending for no consumer, in type 27
 * </pre>
 */
final class StreamDump {
    private static final int FIRST = 15;
    static final int WITH_COUNTS = 19;
    static final int WITH_ACTIVE_TIMES = 21;
    static final int WITH_PRODUCERS = 26;
    static final int WITH_RELEASED = 27;

    private static final int DELETED = 1;

    /** The entry has the fields of its node. */
    private static final int SAME_FIELDS = 2;

    private static final int NODE_ENTRIES = 100;
    private static final int NODE_BYTES = 4096;

    private StreamDump() {}

    static boolean isStream(int type) {
        return type == FIRST || type == WITH_COUNTS || type == WITH_ACTIVE_TIMES
                || type == WITH_PRODUCERS || type == WITH_RELEASED;
    }

    // ---- writing

    /** Writes the entries {@code [from, to)}. Groups and producers come only with the last entry. */
    static void write(OpenStream stream, long from, long to, RdbWriter out) {
        List<ConsumerGroup> groups = to < stream.size() ? List.of() : stream.groups();
        Producers producers = stream.producers(Window.USUAL);
        int type = to < stream.size() ? WITH_COUNTS : oldestType(groups, producers);
        out.type(type);
        List<byte[]> idsAndNodes = new ArrayList<>();
        for (long first = from; first < to; ) {
            long end = Math.min(to, endOfNode(stream, first));
            idsAndNodes.add(bytes(stream.idAt(first)));
            idsAndNodes.add(node(stream, first, end));
            first = end;
        }
        out.length(idsAndNodes.size() / 2);
        idsAndNodes.forEach(out::string);
        out.length(to - from);
        Stream.of(stream.lastId(), stream.firstId(), stream.deletedId()).forEach(id -> writeId(id, out));
        out.length(stream.entriesAdded());
        out.length(groups.size());
        groups.forEach(group -> writeGroup(type, group, out));
        if (type >= WITH_PRODUCERS) {
            writeProducers(producers, out);
        }
    }

    private static int oldestType(List<ConsumerGroup> groups, Producers producers) {
        if (producers.isInUse() || groups.stream().anyMatch(group -> group.releasedCount() > 0)) {
            return WITH_RELEASED;
        }
        return groups.stream().allMatch(group -> group.consumers().isEmpty()) ? WITH_COUNTS : WITH_ACTIVE_TIMES;
    }

    private static void writeProducers(Producers producers, RdbWriter out) {
        out.length(producers.window().seconds());
        out.length(producers.window().size());
        List<byte[]> names = producers.names();
        out.length(names.size());
        for (byte[] producer : names) {
            List<Message> messages = producers.messagesOf(producer);
            out.string(producer);
            out.length(messages.size());
            for (Message message : messages) {
                out.string(message.name());
                writeId(message.id(), out);
            }
        }
        out.length(producers.counts().added());
        out.length(producers.counts().duplicates());
    }

    /** Entries of one id stay in one node. */
    private static long endOfNode(OpenStream stream, long first) {
        long end = first;
        for (long bytes = 0; end < Math.min(stream.size(), first + NODE_ENTRIES) && bytes < NODE_BYTES; end++) {
            bytes += stream.fieldsAt(end).stream().mapToLong(field -> field.length).sum();
        }
        return stream.countThrough(stream.idAt(end - 1));
    }

    private static byte[] node(OpenStream stream, long first, long end) {
        StreamId firstId = stream.idAt(first);
        byte[][] common = everyOther(stream.fieldsAt(first), 0);
        ListpackWriter out = new ListpackWriter(BackLength.WIDE);
        out.number(end - first).number(0).number(common.length);
        Stream.of(common).forEach(out::string);
        out.number(0);
        for (long index = first; index < end; index++) {
            StreamId id = stream.idAt(index);
            List<byte[]> fields = stream.fieldsAt(index);
            boolean areSame = Arrays.deepEquals(common, everyOther(fields, 0));
            out.number(areSame ? SAME_FIELDS : 0);
            out.number(id.millis() - firstId.millis()).number(id.sequence() - firstId.sequence());
            if (areSame) {
                Stream.of(everyOther(fields, 1)).forEach(out::string);
            } else {
                fields.forEach(out.number(fields.size() / 2)::string);
            }
            out.number(areSame ? 3 + common.length : 4 + fields.size());
        }
        return out.finish();
    }

    private static byte[][] everyOther(List<byte[]> all, int first) {
        return IntStream.range(0, all.size() / 2).mapToObj(i -> all.get(first + 2 * i)).toArray(byte[][]::new);
    }

    private static void writeGroup(int type, ConsumerGroup group, RdbWriter out) {
        out.string(group.name());
        writeId(group.deliveredId(), out);
        out.length(group.entriesRead());
        out.length(group.pendingOf(null).size());
        for (Pending entry : group.pendingOf(null)) {
            out.raw(bytes(entry.id()));
            out.millis(entry.shownMillis());
            out.length(entry.deliveries());
        }
        out.length(group.consumers().size());
        for (ConsumerGroup.Reader consumer : group.consumers()) {
            out.string(consumer.name());
            out.millis(consumer.seenMillis());
            out.millis(consumer.activeMillis());
            out.length(group.pendingOf(consumer.name()).size());
            group.pendingOf(consumer.name()).forEach(entry -> out.raw(bytes(entry.id())));
        }
        if (type >= WITH_RELEASED) {
            List<Pending> released = group.released();
            out.length(released.size());
            released.forEach(entry -> out.raw(bytes(entry.id())));
        }
    }

    private static byte[] bytes(StreamId id) {
        return id.writeTo(new EntryBytes(StreamId.SIZE)).array();
    }

    static void writeId(StreamId id, RdbWriter out) {
        out.length(id.millis());
        out.length(id.sequence());
    }

    // ---- reading

    static void read(int type, RdbReader in, OpenStream stream) {
        readEntries(in, (id, fields) -> {
            check(!id.isBefore(stream.lastId()));
            stream.add(id, Request.of(fields.toArray(byte[][]::new)), 0);
        });
        check(in.length() == stream.size());
        StreamId last = readId(in);
        check(!last.isBefore(stream.lastId()));
        stream.lastId(last);
        if (type >= WITH_COUNTS) {
            StreamId ignoredFirst = readId(in);
            stream.deletedId(readId(in));
            stream.entriesAdded(Math.max(stream.size(), in.length()));
        }
        for (long groups = in.length(); groups > 0; groups--) {
            byte[] name = readName(in);
            StreamId delivered = readId(in);
            long read = type >= WITH_COUNTS ? in.unsigned() : stream.addedThrough(delivered);
            check(stream.group(name) == null);
            readGroup(type, in, stream, stream.createGroup(name, delivered, read));
        }
        if (type >= WITH_PRODUCERS) {
            readProducers(in, stream);
        }
    }

    private static void readProducers(RdbReader in, OpenStream stream) {
        Window window = new Window(in.length(), in.length());
        check(window.seconds() >= 1 && window.seconds() <= Window.SECONDS_MAX);
        check(window.size() >= 1 && window.size() <= Window.SIZE_MAX);
        List<Message> messages = new ArrayList<>();
        for (long producers = in.length(); producers > 0; producers--) {
            byte[] producer = readName(in);
            for (long left = in.length(); left > 0; left--) {
                messages.add(new Message(counted(in, producer), readName(in), readId(in)));
            }
        }
        Counts counts = new Counts(in.length(), in.length());
        // Redis writes this part for every stream. One that has never used it stays readable for older servers.
        if (!messages.isEmpty() || !counts.equals(Counts.NONE) || !window.equals(Window.USUAL)) {
            stream.checkUpgraded("RESTORE of a stream with the state of IDMP");
            Producers producers = stream.producers(window);
            producers.window(window);
            messages.forEach(producers::put);
            producers.counts(counts);
        }
    }

    static void readEntries(RdbReader in, BiConsumer<StreamId, List<byte[]>> taker) {
        for (long nodes = in.length(); nodes > 0; nodes--) {
            check(in.string().size() == StreamId.SIZE);
            readNode(StreamId.read(in.array(), in.offset()), in, taker);
        }
    }

    private static void readNode(StreamId first, RdbReader in, BiConsumer<StreamId, List<byte[]>> taker) {
        PackedElements node = PackedElements.listpack(in.string());
        long entries = node.nextLong() + node.nextLong();
        List<byte[]> common = new ArrayList<>();
        for (long left = node.nextLong(); left > 0; left--) {
            common.add(counted(in, node.next()));
        }
        check(node.nextLong() == 0);
        for (; entries > 0; entries--) {
            long flags = node.nextLong();
            StreamId id = new StreamId(first.millis() + node.nextLong(), first.sequence() + node.nextLong());
            boolean areSame = (flags & SAME_FIELDS) != 0;
            List<byte[]> fields = new ArrayList<>();
            for (long left = areSame ? common.size() : node.nextLong(); left > 0; left--) {
                fields.add(counted(in, areSame ? common.get(fields.size() / 2) : node.next()));
                fields.add(counted(in, node.next()));
            }
            check(node.nextLong() > 0 && !fields.isEmpty());
            if ((flags & DELETED) == 0) {
                taker.accept(id, fields);
            }
        }
        check(!node.hasNext());
    }

    private static byte[] counted(RdbReader in, byte[] bytes) {
        in.count(TreeDump.ELEMENT_BYTES / 2 + (long) bytes.length);
        return bytes;
    }

    private static void readGroup(int type, RdbReader in, OpenStream stream, ConsumerGroup group) {
        Map<StreamId, Pending> unowned = new HashMap<>();
        for (long left = in.length(); left > 0; left--) {
            StreamId id = StreamId.read(in.raw(StreamId.SIZE), 0);
            // A negative time would mark the entry as released.
            long deliveredMillis = Math.max(0, in.millis());
            check(unowned.put(id, new Pending(id, counted(in, group.name()), deliveredMillis, in.length())) == null);
        }
        for (long consumers = in.length(); consumers > 0; consumers--) {
            byte[] name = readName(in);
            long seen = in.millis();
            in.count(group.name().length);
            group.putConsumer(new ConsumerGroup.Reader(name, seen, type >= WITH_ACTIVE_TIMES ? in.millis() : seen));
            for (long left = in.length(); left > 0; left--) {
                Pending entry = take(in, unowned);
                group.putPending(
                        new Pending(entry.id(), counted(in, name), entry.deliveredMillis(), entry.deliveries()));
            }
        }
        long released = type >= WITH_RELEASED ? in.length() : 0;
        if (released > 0) {
            stream.checkUpgraded("RESTORE of a stream with entries that XNACK has released");
            group.index(stream);
        }
        for (; released > 0; released--) {
            Pending entry = take(in, unowned);
            group.release(entry.id(), entry.deliveries());
        }
        check(unowned.isEmpty());
    }

    private static Pending take(RdbReader in, Map<StreamId, Pending> unowned) {
        Pending entry = unowned.remove(StreamId.read(in.raw(StreamId.SIZE), 0));
        if (entry == null) {
            throw RdbReader.BAD_FORMAT;
        }
        return entry;
    }

    private static byte[] readName(RdbReader in) {
        byte[] name = counted(in, in.stringCopy());
        Call.checkSize("name", name.length, ConsumerGroup.NAME_SIZE_MAX);
        return name;
    }

    static StreamId readId(RdbReader in) {
        return new StreamId(in.unsigned(), in.unsigned());
    }
}
