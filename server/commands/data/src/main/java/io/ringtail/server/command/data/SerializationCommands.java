package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.DENYOOM;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.dump.BackLength;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.ModuleReader;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.command.dump.TreeDump;
import io.ringtail.server.command.module.ModuleType;

/**
 * Values carried to and from Redis: {@code DUMP} and {@code RESTORE}. Stateless; each handler is confined to the thread
 * that runs its call. The bytes are {@link DumpPayload}'s.
 */
public final class SerializationCommands {
    private static final CommandException BUSY_KEY =
            new CommandException("BUSYKEY Target key name already exists.");
    private static final CommandException INVALID_FREQUENCY =
            new CommandException("ERR Invalid FREQ value, must be >= 0 and <= 255");

    private SerializationCommands() {}

    static void register(CommandTable table) {
        table.addRead("dump", 2, SerializationCommands::dump)
                .flags(CommandFlag.WALKS)
                .docs(
                        "2.6.0",
                        "O(N), N bytes of the value",
                        "Serializes a value in the form RESTORE takes, here and in Redis.",
                        "key");
        table.addWrite("restore", -4, SerializationCommands::restore)
                .flags(DENYOOM)
                .docs(
                        "2.6.0",
                        "O(N), N bytes of the value",
                        "Stores a value that DUMP serialized, here or in Redis.",
                        "key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]");
        table.addWrite("restore-asking", -4, SerializationCommands::restore)
                .flags(DENYOOM)
                .docs("server", "3.0.0", "O(N), N bytes of the value", "RESTORE, as MIGRATE of Redis Cluster sends it.",
                        "key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]");
    }

    private static void dump(Call call) {
        Record record = call.record();
        if (call.data().read(call.key(1), record)) {
            RdbWriter payload = payloadOf(call, call.key(1));
            if (call.typeSettings().dumpsNarrow()) {
                payload = BackLength.NARROW.applyTo(payload);
            }
            call.reply().bulk(payload.array(), 0, payload.size());
        } else {
            call.reply().nullBulk();
        }
    }

    /** Of what has been read into {@link Call#record}. */
    public static RdbWriter payloadOf(Call call, Key key) {
        OpenTree tree = WholeTrees.open(call, key);
        if (tree != null) {
            CollectionType type = WholeTrees.checkSize(call, tree).type();
            return type.isOfModule() ? ModuleTypes.of(type).dump(call.trees()) : TreeDump.write(tree);
        }
        return call.record().showsCollection()
                ? DumpPayload.of(StoredElements.read(call, key))
                : DumpPayload.of(call.record());
    }

    private static void restore(Call call) {
        boolean replace = false;
        boolean absolute = false;
        boolean idleTime = false;
        boolean frequency = false;
        for (int i = 4; i < call.count(); i++) {
            boolean more = i + 1 < call.count();
            if (call.is(i, "REPLACE")) {
                replace = true;
            } else if (call.is(i, "ABSTTL")) {
                absolute = true;
            } else if (call.is(i, "IDLETIME") && more && !frequency) {
                idleTime = true;
                long ignored = call.integerAtLeast(++i, 0, "ERR Invalid IDLETIME value, must be >= 0");
            } else if (call.is(i, "FREQ") && more && !idleTime) {
                frequency = true;
                i++;
                long value = call.integer(i);
                if (value < 0 || value > 255) {
                    throw INVALID_FREQUENCY;
                }
            } else {
                throw CommandException.SYNTAX;
            }
        }
        DataView data = call.data();
        Key key = call.key(1);
        boolean found = data.exists(key);
        if (found && !replace) {
            throw BUSY_KEY;
        }
        long ttl = call.integerAtLeast(2, 0, "ERR Invalid TTL value, must be >= 0");
        Request request = call.request();
        DumpPayload payload =
                DumpPayload.parse(request.array(), request.offset(3), request.size(3), call.limits()::checkValueSize);
        long start = data.lifetimeStartMillis();
        long expireAtMillis = ttl == 0 || absolute ? ttl : ttl > Long.MAX_VALUE - start ? Long.MAX_VALUE : ttl + start;
        if (expireAtMillis == 0 || expireAtMillis > data.nowMillis()) {
            store(call, key, payload, expireAtMillis);
            call.changed(KeyEvent.RESTORE, 1);
        } else if (found) {
            data.delete(key);
            call.changed(KeyEvent.DEL, 1);
        }
        call.reply().ok();
    }

    private static CommandFailure unsupported(ModuleId id) {
        return new CommandFailure("ERR RESTORE of values of this type is not supported (module type " + id.name()
                + ", version " + id.version() + ")");
    }

    static void store(Call call, Key key, DumpPayload payload, long expireAtMillis) {
        ElementChanges elements = payload.elements();
        CollectionType treeType = payload.treeType();
        ModuleReader ofModule = payload.module();
        if (ofModule != null) {
            ModuleType<?> type = ModuleTypes.readerOf(ofModule.id()).orElseThrow(() -> unsupported(ofModule.id()));
            WholeTrees.write(call, key, type.type(), trees -> type.restore(ofModule, trees), expireAtMillis);
        } else if (treeType != null) {
            WholeTrees.write(call, key, treeType, payload::readInto, expireAtMillis);
        } else if (elements != null) {
            StoredElements.write(call, key, elements, expireAtMillis);
        } else {
            call.data().write(key, payload.array(), payload.offset(), payload.size(), expireAtMillis);
        }
    }
}
