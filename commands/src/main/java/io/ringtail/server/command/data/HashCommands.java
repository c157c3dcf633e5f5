package io.ringtail.server.command.data;

import static io.ringtail.engine.record.CollectionType.HASH;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WALKS;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.ActorCounts;
import io.ringtail.engine.resident.SortedElements;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.RandomElements;
import java.nio.charset.StandardCharsets;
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
    private static final CommandException OVERFLOW = new CommandException("ERR increment or decrement would overflow");
    private static final CommandException NOT_FINITE = new CommandException("ERR increment would produce NaN or Infinity");
    private static final CommandException OUT_OF_RANGE = new CommandException("ERR value is out of range");
    private static final String GROUP = "hash";
    /** Fields that one command takes at random when it may take one twice. */
    private static final int MAX_REPEATED = 1 << 24;
    /** Random fields whose values are read together. */
    private static final int PICKED_AT_ONCE = 128;

    private static final int NAMES = 1;
    private static final int VALUES = 2;

    private HashCommands() {}

    static void register(CommandTable table) {
        table.add("hset", -4, call -> call.reply().integer(set(call)))
                .flags(WRITE, DENYOOM, FAST, CHANGES_COLLECTION, READS_FIRST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 2)
                .docs(GROUP, "2.0.0", "O(N), N fields named", "Sets fields of a hash; creates the key if it holds none.", "key field value [field value ...]");
        table.add("hmset", -4, HashCommands::hmset)
                .flags(WRITE, DENYOOM, FAST, CHANGES_COLLECTION, READS_FIRST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 2)
                .docs(GROUP, "2.0.0", "O(N), N fields named", "Sets fields of a hash; HSET does that, too.", "key field value [field value ...]");
        table.add("hsetnx", 4, HashCommands::hsetnx)
                .flags(WRITE, DENYOOM, FAST, CHANGES_COLLECTION)
                .keys(1, 1, 1)
                .elements(HASH, 2, 2)
                .docs(GROUP, "2.0.0", "O(1)", "Sets a field of a hash if it has none of that name.", "key field value");
        table.add("hget", 3, HashCommands::hget)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 1)
                .docs(GROUP, "2.0.0", "O(1)", "Answers the value of a field.", "key field");
        table.add("hmget", -3, HashCommands::hmget)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 1)
                .docs(GROUP, "2.0.0", "O(N), N fields named", "Answers the values of fields.", "key field [field ...]");
        table.add("hdel", -3, HashCommands::hdel)
                .flags(WRITE, FAST, CHANGES_COLLECTION, READS_FIRST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 1)
                .docs(GROUP, "2.0.0", "O(N), N fields named", "Removes fields; the last one takes the key with it.", "key field [field ...]");
        table.add("hexists", 3, call -> call.reply().integer(call.open(HASH) && call.finds(2) ? 1 : 0))
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 1)
                .docs(GROUP, "2.0.0", "O(1)", "Answers whether a hash has a field.", "key field");
        table.add("hstrlen", 3, call -> call.reply().integer(call.open(HASH) && call.finds(2) ? call.collection().valueSize() : 0))
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 1)
                .docs(GROUP, "3.2.0", "O(1)", "Counts the bytes of a field's value.", "key field");
        table.add("hlen", 2, call -> call.reply().integer(call.open(HASH) ? call.collection().size() : 0))
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "2.0.0", "O(1)", "Counts the fields of a hash.", "key");
        table.add("hgetall", 2, call -> list(call, NAMES | VALUES))
                .flags(READONLY, WALKS)
                .keys(1, 1, 1)
                .docs(GROUP, "2.0.0", "O(N), N fields", "Lists the fields of a hash with their values.", "key");
        table.add("hkeys", 2, call -> list(call, NAMES))
                .flags(READONLY, WALKS)
                .keys(1, 1, 1)
                .docs(GROUP, "2.0.0", "O(N), N fields", "Lists the names of a hash's fields.", "key");
        table.add("hvals", 2, call -> list(call, VALUES))
                .flags(READONLY, WALKS)
                .keys(1, 1, 1)
                .docs(GROUP, "2.0.0", "O(N), N fields", "Lists the values of a hash.", "key");
        table.add("hincrby", 4, HashCommands::hincrby)
                .flags(WRITE, DENYOOM, FAST, CHANGES_COLLECTION, READS_FIRST)
                .keys(1, 1, 1)
                .elements(HASH, 2, 2)
                .docs(GROUP, "2.0.0", "O(1)", "Adds to the integer of a field; none counts as 0.", "key field increment");
        table.add("hincrbyfloat", 4, HashCommands::hincrbyfloat)
                .flags(WRITE, DENYOOM, FAST, CHANGES_COLLECTION)
                .keys(1, 1, 1)
                .elements(HASH, 2, 2)
                .docs(GROUP, "2.6.0", "O(1)", "Adds to the floating-point number of a field; none counts as 0.", "key field increment");
        table.add("hrandfield", -2, HashCommands::hrandfield)
                .flags(READONLY, CommandFlag.PICKS)
                .keys(1, 1, 1)
                .docs(GROUP, "6.2.0", "O(N), N fields answered", "Answers random fields of a hash.", "key [count [WITHVALUES]]");
        table.add("hscan", -3, call -> ElementScan.run(call, HASH, "HSCAN"))
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(GROUP, "2.8.0", "O(1) a call, O(N) for all N fields", "Walks the fields of a hash, a batch a call.",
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
            throw new CommandException("ERR wrong number of arguments for '" + call.text(0).toLowerCase(java.util.Locale.ROOT) + "' command");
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

    private static void hdel(Call call) {
        boolean found = call.open(HASH);
        Request request = call.request();
        for (int i = 2; found && i < call.count(); i++) {
            if (call.finds(i)) {
                call.collection().remove(request.array(), request.offset(i), request.size(i));
                call.changesField(i);
            }
        }
        call.collection().commit();
        if (call.collection().removed() > 0) {
            call.removed(KeyEvent.HDEL, 1);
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
        long sum = value + increment;
        if (((value ^ sum) & (increment ^ sum)) < 0) {
            throw OVERFLOW;
        }
        Request request = call.request();
        Call.checkElement(call.key(1), request.size(2));
        // Only other nodes can add at the same time. A plain value is smaller, and leaves a header packed.
        if (!call.data().isAlone() && ActorCounts.mayCount(value, sum)) {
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
        LongDouble sum = value.plus(increment);
        if (!sum.isFinite()) {
            throw NOT_FINITE;
        }
        byte[] text = sum.toText().getBytes(StandardCharsets.US_ASCII);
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
        if (-wanted > MAX_REPEATED) {
            throw new CommandFailure("ERR at most " + MAX_REPEATED + " fields are answered at a time");
        }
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
