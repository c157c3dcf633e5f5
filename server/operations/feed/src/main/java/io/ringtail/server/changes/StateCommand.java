package io.ringtail.server.changes;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.SerializationCommands;
import io.ringtail.server.command.data.WholeTrees;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.command.dump.StreamPages;
import io.ringtail.server.command.json.DocumentReader;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.session.WatchedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code RT.STATE}: the type, expiry, version and content of a key, all of one moment. The content is left out above
 * a size, so that many keys can be asked for at once. Stateless.
 */
public final class StateCommand {

    /** What the content of a state is. */
    public enum Form {
        /** The payload of {@code DUMP}. */
        DUMP(16 << 10),
        /** Fields and values for the entry of a feed. Only strings, hashes and JSON documents have any. */
        ENTRY(64 << 10);

        private final int bytesMax;
        private final byte[] word = IndexEntry.bytes(name());

        Form(int bytesMax) {
            this.bytesMax = bytesMax;
        }
    }

    private static final byte[] NAME = IndexEntry.bytes("rt.state");
    private static final byte[] VALUE = IndexEntry.bytes("value");
    private static final byte[] FIELD_PREFIX = IndexEntry.bytes("field:");
    private static final int HEAD_PARTS = 3;

    /** A larger set or hash is not walked to learn its size. */
    private static final int ELEMENTS_MAX = 4096;

    private StateCommand() {}

    public static void register(CommandTable table) {
        table.addRead("rt.state", 3, StateCommand::state)
                .flags(CommandFlag.WALKS, CommandFlag.ADMIN, CommandFlag.NOSCRIPT)
                .docs(
                        "ringtail",
                        "0.4.0",
                        "O(N), N bytes of a small value",
                        "Reads a key for a feed or a follower.",
                        "key <DUMP|ENTRY>");
        ElementsCommand.register(table);
        table.addRead("rt.streampage", 3, StateCommand::streamPage)
                .flags(CommandFlag.WALKS, CommandFlag.NOSCRIPT)
                .docs("ringtail", "0.5.0", "O(N), N bytes of a page", "Dumps a part of a large stream.", "key cursor");
    }

    /** A cursor is the id of the next entry in 16 bytes. It is empty at the beginning and at the end. */
    private static void streamPage(Call call) {
        OpenStream stream = call.trees().stream();
        StreamId from = StreamId.read(Arrays.copyOf(call.bytes(2), StreamId.SIZE), 0);
        if (!call.open(stream, 1, OpenTree.Purpose.READ) || stream.lastId().isBefore(from)) {
            call.reply().nullBulk();
            return;
        }
        long first = stream.countBefore(from);
        long end = StreamPages.endOfPage(stream, first);
        byte[] payload = StreamPages.dump(stream, first, end);
        byte[] cursor = end == stream.size()
                ? new byte[0]
                : stream.idAt(end).writeTo(new EntryBytes()).copy();
        call.reply().arrayHeader(2);
        call.reply().bulk(cursor);
        call.reply().bulk(payload);
    }

    /** Of the record that the call has just read. */
    static long versionOf(Call call) {
        return 31 * WatchedKey.versionOf(call.record(), call.data())
                + call.record().expiryHlc();
    }

    static Request request(Key key, Form form) {
        return Request.of(NAME, key.userKey(), form.word);
    }

    /** Of a reply that is no error. */
    static KeyState decode(ChangedName name, Reply reply) {
        if (!(reply instanceof Reply.Array(List<Reply> parts))) {
            return new KeyState(name.key(), null, 0, 0, List.of(), name.expiredMillis());
        }
        List<byte[]> content = new ArrayList<>(parts.size() - HEAD_PARTS);
        for (Reply part : parts.subList(HEAD_PARTS, parts.size())) {
            content.add(((Reply.Bulk) part).bytes());
        }
        return new KeyState(
                name.key(),
                ((Reply.SimpleString) parts.getFirst()).text(),
                ((Reply.Int) parts.get(1)).value(),
                ((Reply.Int) parts.get(2)).value(),
                content,
                name.expiredMillis());
    }

    private static void state(Call call) {
        Form form = Arguments.isFirstOf(call, 2, "DUMP", "ENTRY") ? Form.DUMP : Form.ENTRY;
        Key key = call.key(1);
        Record record = call.record();
        if (!call.data().read(key, record, call.part().bytes(0, form.bytesMax))) {
            call.reply().nullBulk();
            return;
        }
        CollectionType type = record.collectionType();
        long expireAtMillis = record.expireAtMillis();
        long version = versionOf(call);
        List<byte[]> content = form == Form.DUMP ? dump(call, key, type) : entry(call, key, type);
        call.reply().arrayHeader(HEAD_PARTS + content.size());
        call.reply().simpleString(type == null ? "string" : type.title());
        call.reply().integer(expireAtMillis);
        call.reply().integer(version);
        content.forEach(call.reply()::bulk);
    }

    private static List<byte[]> dump(Call call, Key key, @Nullable CollectionType type) {
        if (!maybeFits(call, key, type, Form.DUMP)) {
            return List.of();
        }
        RdbWriter payload = SerializationCommands.payloadOf(call, key);
        return payload.size() > Form.DUMP.bytesMax
                ? List.of()
                : List.of(Arrays.copyOf(payload.array(), payload.size()));
    }

    private static List<byte[]> entry(Call call, Key key, @Nullable CollectionType type) {
        boolean hasContent = type == null || type == CollectionType.HASH || type == CollectionType.JSON;
        if (!hasContent || !maybeFits(call, key, type, Form.ENTRY)) {
            return List.of();
        }
        if (type == CollectionType.HASH) {
            return fields(call.collection());
        }
        byte[] value = type == null ? call.record().value() : document(call, key);
        return value.length > Form.ENTRY.bytesMax ? List.of() : List.of(VALUE, value);
    }

    /** Looks at the size of a value without reading it. It opens a set or a hash. */
    private static boolean maybeFits(Call call, Key key, @Nullable CollectionType type, Form form) {
        if (type == null) {
            return call.record().wholeValueSize() <= form.bytesMax;
        }
        if (!type.isTree()) {
            return call.open(call.collection(), key, type) && call.collection().size() <= ELEMENTS_MAX;
        }
        // A tree takes more bytes than its dump or its text.
        OpenTree tree = WholeTrees.of(call.trees(), type);
        return tree.open(key, OpenTree.Purpose.READ) == OpenCollection.Found.COLLECTION
                && (!tree.isLarge() || tree.estimateBytes() <= 4L * form.bytesMax);
    }

    private static byte[] document(Call call, Key key) {
        List<byte[]> matches = new DocumentReader(call).read(key, List.of("$"));
        if (matches == null) {
            // Another thread has just replaced it.
            throw Pause.LATER.restart();
        }
        return Arrays.copyOfRange(matches.getFirst(), 1, matches.getFirst().length - 1);
    }

    private static List<byte[]> fields(OpenCollection hash) {
        List<byte[]> parts = new ArrayList<>();
        long[] bytes = {0};
        hash.forEach((name, nameOffset, nameSize, value, valueOffset, valueSize) -> {
            bytes[0] += (long) nameSize + valueSize;
            if (bytes[0] <= Form.ENTRY.bytesMax) {
                byte[] field = Arrays.copyOf(FIELD_PREFIX, FIELD_PREFIX.length + nameSize);
                System.arraycopy(name, nameOffset, field, FIELD_PREFIX.length, nameSize);
                parts.add(field);
                parts.add(Arrays.copyOfRange(value, valueOffset, valueOffset + valueSize));
            }
        });
        return bytes[0] <= Form.ENTRY.bytesMax ? parts : List.of();
    }
}
