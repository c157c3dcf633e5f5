package io.ringtail.server.command.data;

import static io.ringtail.engine.record.CollectionType.HASH;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.LISTS;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WALKS;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.ActorCounts;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.resident.SortedElements;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.RandomElements;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Hashes: fields set, asked for, removed, counted with and listed. When single fields end is {@link FieldExpiryCommands}'
 * concern. Stateless; each handler is confined to the thread that runs its call.
 */
final class HashCommands {
    private static final CommandException NOT_AN_INTEGER = new CommandException("ERR hash value is not an integer");
    private static final CommandException NOT_A_FLOAT = new CommandException("ERR hash value is not a float");
    private static final CommandException OUT_OF_RANGE = new CommandException("ERR value is out of range");
    /** Random fields whose values are read together. */
    private static final int PICKED_AT_ONCE = 128;

    private static final int NAMES = 1;
    private static final int VALUES = 2;

    private HashCommands() {}

    static void register(CommandTable table) {
        table.addChange("hset", -4, call -> call.reply().integer(set(call)))
                .flags(DENYOOM, FAST, READS_FIRST)
                .elements(HASH, 2, 2)
                .docs("2.0.0", "O(N), N fields named", "Sets fields of a hash; creates the key if it holds none.",
                        "key field value [field value ...]");
        table.addChange("hmset", -4, HashCommands::hmset)
                .flags(DENYOOM, FAST, READS_FIRST)
                .elements(HASH, 2, 2)
                .docs("2.0.0", "O(N), N fields named", "Sets fields of a hash; HSET does that, too.",
                        "key field value [field value ...]");
        table.addChange("hsetnx", 4, HashCommands::hsetnx)
                .flags(DENYOOM, FAST)
                .elements(HASH, 2, 2)
                .docs("2.0.0", "O(1)", "Sets a field of a hash if it has none of that name.", "key field value");
        table.addRead("hget", 3, HashCommands::hget)
                .flags(FAST)
                .elements(HASH, 2, 1)
                .docs("2.0.0", "O(1)", "Answers the value of a field.", "key field");
        table.addRead("hmget", -3, HashCommands::hmget)
                .flags(FAST)
                .elements(HASH, 2, 1)
                .docs("2.0.0", "O(N), N fields named", "Answers the values of fields.", "key field [field ...]");
        table.addChange("hdel", -3, call -> removeNamed(call, HASH, KeyEvent.HDEL))
                .flags(FAST, READS_FIRST)
                .elements(HASH, 2, 1)
                .docs("2.0.0", "O(N), N fields named", "Removes fields; the last one takes the key with it.",
                        "key field [field ...]");
        table.addRead("hexists", 3, call -> call.reply().integer(call.open(HASH) && call.finds(2) ? 1 : 0))
                .flags(FAST)
                .elements(HASH, 2, 1)
                .docs("2.0.0", "O(1)", "Answers whether a hash has a field.", "key field");
        table.addRead("hstrlen", 3, call ->
                call.reply().integer(call.open(HASH) && call.finds(2) ? call.collection().valueSize() : 0))
                .flags(FAST)
                .elements(HASH, 2, 1)
                .docs("3.2.0", "O(1)", "Counts the bytes of a field's value.", "key field");
        table.addRead("hlen", 2, call -> call.reply().integer(call.open(HASH) ? call.collection().size() : 0))
                .flags(FAST)
                .docs("2.0.0", "O(1)", "Counts the fields of a hash.", "key");
        table.addRead("hgetall", 2, call -> list(call, NAMES | VALUES))
                .flags(WALKS, LISTS)
                .docs("2.0.0", "O(N), N fields", "Lists the fields of a hash with their values.", "key");
        table.addRead("hkeys", 2, call -> list(call, NAMES))
                .flags(WALKS, LISTS)
                .docs("2.0.0", "O(N), N fields", "Lists the names of a hash's fields.", "key");
        table.addRead("hvals", 2, call -> list(call, VALUES))
                .flags(WALKS, LISTS)
                .docs("2.0.0", "O(N), N fields", "Lists the values of a hash.", "key");
        table.addChange("hincrby", 4, HashCommands::hincrby)
                .flags(DENYOOM, FAST, READS_FIRST)
                .elements(HASH, 2, 2)
                .docs("2.0.0", "O(1)", "Adds to the integer of a field; none counts as 0.", "key field increment");
        table.addChange("hincrbyfloat", 4, HashCommands::hincrbyfloat)
                .flags(DENYOOM, FAST)
                .elements(HASH, 2, 2)
                .docs("2.6.0", "O(1)", "Adds to the floating-point number of a field; none counts as 0.",
                        "key field increment");
        table.addRead("hrandfield", -2, HashCommands::hrandfield)
                .flags(CommandFlag.PICKS)
                .docs("6.2.0", "O(N), N fields answered", "Answers random fields of a hash.",
                        "key [count [WITHVALUES]]");
        table.addRead("hscan", -3, call -> ElementScan.run(call, HASH, "HSCAN"))
                .docs("2.8.0", "O(1) a call, O(N) for all N fields", "Walks the fields of a hash, a batch a call.",
                        "key cursor [MATCH pattern] [COUNT count] [NOVALUES]");
    }

    // ---- writing

    /** Puts the value that an argument is at the field that the one before it names. */
    private static void put(Call call, int field, byte[] value, int offset, int size, long endMillis, boolean wasFound) {
        Request request = call.request();
        Call.checkElement(call.key(1), request.size(field));
        call.collection().put(request.array(), request.offset(field), request.size(field), value, offset, size, endMillis, wasFound);
        call.changesField(field);
    }

    /** @return how many fields were not there */
    private static int set(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandException.wrongArity(call.text(0).toLowerCase(java.util.Locale.ROOT));
        }
        boolean found = call.open(HASH);
        Request request = call.request();
        for (int i = 2; i < call.count(); i += 2) {
            put(call, i, request.array(), request.offset(i + 1), request.size(i + 1), 0, found && call.finds(i));
        }
        call.collection().commit();
        call.changed(KeyEvent.HSET, 1);
        return call.collection().added();
    }

    private static void hmset(Call call) {
        int ignored = set(call);
        call.reply().ok();
    }

    private static void hsetnx(Call call) {
        boolean isThere = call.open(HASH) && call.finds(2);
        call.reply().integer(isThere ? 0 : set(call));
    }

    /** {@code HDEL} and {@code SREM}. */
    static void removeNamed(Call call, CollectionType type, KeyEvent event) {
        boolean found = call.open(type);
        Request request = call.request();
        for (int i = 2; found && i < call.count(); i++) {
            if (call.finds(i)) {
                call.collection().remove(request.array(), request.offset(i), request.size(i));
                if (type == HASH) {
                    call.changesField(i);
                }
            }
        }
        call.collection().commit();
        if (call.collection().removed() > 0) {
            call.removed(event, 1);
        }
        call.reply().integer(call.collection().removed());
    }

    private static void hincrby(Call call) {
        long increment = call.integer(3);
        OpenCollection hash = call.collection();
        boolean found = call.open(HASH) && call.finds(2);
        long value = 0;
        if (found) {
            if (!Numbers.isLong(hash.valueArray(), hash.valueOffset(), hash.valueSize())) {
                throw NOT_AN_INTEGER;
            }
            value = Numbers.parseLong(hash.valueArray(), hash.valueOffset(), hash.valueSize());
        }
        long sum = CounterCommands.sum(value, increment);
        Request request = call.request();
        Call.checkElement(call.key(1), request.size(2));
        // Only other nodes can add at the same time. A plain value is smaller.
        if (!call.data().isAlone()
                && ActorCounts.mayCount(value, sum)
                && (!found || hash.hasRoomToCount(request.array(), request.offset(2), request.size(2), increment))) {
            hash.add(request.array(), request.offset(2), request.size(2), increment, found);
        } else {
            byte[] digits = new byte[Numbers.MAX_LONG_DIGITS];
            int size = Numbers.formatLong(sum, digits);
            long endMillis = found ? hash.endMillis() : 0;
            hash.put(request.array(), request.offset(2), request.size(2), digits, 0, size, endMillis, found);
        }
        hash.commit();
        call.changesField(2);
        call.changed(KeyEvent.HINCRBY, 1);
        call.reply().integer(sum);
    }

    private static void hincrbyfloat(Call call) {
        Request request = call.request();
        LongDouble increment = LongDouble.parse(request.array(), request.offset(3), request.size(3));
        if (!increment.isFinite()) {
            throw new CommandException("ERR value is NaN or Infinity");
        }
        OpenCollection hash = call.collection();
        boolean found = call.open(HASH) && call.finds(2);
        LongDouble value = LongDouble.ZERO;
        if (found) {
            try {
                value = LongDouble.parse(hash.valueArray(), hash.valueOffset(), hash.valueSize());
            } catch (CommandException e) {
                throw NOT_A_FLOAT;
            }
        }
        byte[] text = CounterCommands.sumAsText(value, increment);
        put(call, 2, text, 0, text.length, found ? hash.endMillis() : 0, found);
        hash.commit();
        call.changed(KeyEvent.HINCRBYFLOAT, 1);
        call.reply().bulk(text);
    }

    // ---- reading

    /** Answers the value of the field that was found last. */
    static void value(Call call, boolean found) {
        OpenCollection hash = call.collection();
        if (found) {
            call.reply().bulk(hash.valueArray(), hash.valueOffset(), hash.valueSize());
        } else {
            call.reply().nullBulk();
        }
    }

    private static void hget(Call call) {
        value(call, call.open(HASH) && call.finds(2));
    }

    private static void hmget(Call call) {
        boolean found = call.open(HASH);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            value(call, found && call.finds(i));
        }
    }

    /** Lists names, values or both. Of a large hash they are gathered first: how many there are is told before them. */
    private static void list(Call call, int what) {
        boolean found = call.open(HASH);
        OpenCollection hash = call.collection();
        ReplyWriter reply = call.reply();
        if (hash.packed() instanceof SortedElements fields) {
            header(reply, what, fields.count());
            while (fields.next()) {
                if ((what & NAMES) != 0) {
                    reply.bulk(fields.array(), fields.nameOffset(), fields.nameSize());
                }
                if ((what & VALUES) != 0) {
                    reply.bulk(fields.array(), fields.valueOffset(), fields.valueSize());
                }
            }
            return;
        }
        if (found && hash.isLarge()) {
            KeyBatch batch = new KeyBatch("HSCAN");
            hash.forEach((name, nameOffset, nameSize, value, offset, size) -> {
                if ((what & NAMES) != 0) {
                    batch.add(name, nameOffset, nameSize);
                }
                if ((what & VALUES) != 0) {
                    batch.add(value, offset, size);
                }
            });
            header(reply, what, what == (NAMES | VALUES) ? batch.count() / 2 : batch.count());
            batch.writeAll(reply);
            return;
        }
        header(reply, what, (int) hash.size());
        hash.forEach((name, nameOffset, nameSize, value, offset, size) -> {
            if ((what & NAMES) != 0) {
                reply.bulk(name, nameOffset, nameSize);
            }
            if ((what & VALUES) != 0) {
                reply.bulk(value, offset, size);
            }
        });
    }

    private static void header(ReplyWriter reply, int what, int count) {
        if (what == (NAMES | VALUES)) {
            reply.mapHeader(count);
        } else {
            reply.arrayHeader(count);
        }
    }

    private static void hrandfield(Call call) {
        boolean withValues = call.count() == 4 && call.is(3, "WITHVALUES");
        if (call.count() > 3 && !withValues) {
            throw CommandException.SYNTAX;
        }
        boolean several = call.count() > 2;
        long wanted = several ? call.integer(2) : 1;
        if (wanted < -Long.MAX_VALUE / 2 || wanted > Long.MAX_VALUE / 2) {
            throw OUT_OF_RANGE;
        }
        RandomElements.checkRepeated(-wanted, "fields");
        boolean found = call.open(HASH);
        List<byte[]> fields = !found || wanted == 0 ? List.of() : RandomElements.choose(call.collection(), Math.abs(wanted), false);
        ReplyWriter reply = call.reply();
        if (!several) {
            if (fields.isEmpty()) {
                reply.nullBulk();
            } else {
                reply.bulk(fields.getFirst());
            }
            return;
        }
        int count = wanted < 0 && !fields.isEmpty() ? (int) -wanted : fields.size();
        // With RESP3 each pair is an array of its own.
        boolean inPairs = withValues && reply.protocolVersion() == 3;
        reply.arrayHeader(withValues && !inPairs ? 2 * count : count);
        for (int from = 0; from < count; from += PICKED_AT_ONCE) {
            List<byte[]> picked = IntStream.range(from, Math.min(count, from + PICKED_AT_ONCE))
                    .mapToObj(i -> fields.get(wanted < 0 ? ThreadLocalRandom.current().nextInt(fields.size()) : i))
                    .toList();
            if (withValues) {
                replyWithValues(call, picked, inPairs);
            } else {
                picked.forEach(reply::bulk);
            }
        }
    }

    private static void replyWithValues(Call call, List<byte[]> fields, boolean inPairs) {
        OpenCollection hash = call.collection();
        hash.expectGathered(fields);
        // A field may be picked many times, and each read may be a round trip.
        Map<byte[], Optional<byte[]>> values = new IdentityHashMap<>();
        for (byte[] field : fields) {
            if (inPairs) {
                call.reply().arrayHeader(2);
            }
            call.reply().bulk(field);
            values.computeIfAbsent(field, _ -> valueOf(hash, field))
                    .ifPresentOrElse(call.reply()::bulk, call.reply()::nullBulk);
        }
    }

    private static Optional<byte[]> valueOf(OpenCollection hash, byte[] field) {
        return hash.find(field, 0, field.length)
                ? Optional.of(Arrays.copyOfRange(hash.valueArray(), hash.valueOffset(), hash.valueOffset() + hash.valueSize()))
                : Optional.empty();
    }
}
