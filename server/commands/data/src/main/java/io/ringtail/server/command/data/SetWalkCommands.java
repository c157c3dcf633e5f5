package io.ringtail.server.command.data;

import static io.ringtail.engine.record.CollectionType.SET;
import static io.ringtail.server.command.CommandFlag.LISTS;
import static io.ringtail.server.command.CommandFlag.PICKS;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.WALKS;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.SortedElements;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.RandomElements;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Sets walked: counted, listed, scanned, joined. Members come in the order of their hashes, in every set the same, so
 * sets are joined as they are walked, with one member of each at hand. Stateless; each handler is confined to the
 * thread that runs its call.
 */
final class SetWalkCommands {
    private static final CommandException TOO_MANY_KEYS = new CommandException("ERR Number of keys can't be greater than number of args");

    /** So many sets of one command keep a cursor open, with a page of up to a megabyte. */
    private static final int OPEN_SETS_MAX = 256;

    /** Bytes of all members that one command gathers to store some of them, and what each takes besides. */
    private static final long MAX_GATHERED_BYTES = 256 << 20;

    private static final int MEMBER_OVERHEAD = 32;

    private static final String INSTEAD = "SSCAN";
    private static final byte[] NO_VALUE = {};

    private SetWalkCommands() {}

    static void register(CommandTable table) {
        table.addRead("scard", 2, SetWalkCommands::scard)
                .flags(WALKS, LISTS)
                .docs("1.0.0", "O(N), N members", "Counts the members of a set.", "key");
        table.addRead("smembers", 2, SetWalkCommands::smembers)
                .flags(WALKS, LISTS)
                .docs("1.0.0", "O(N), N members", "Lists the members of a set.", "key");
        table.addRead("srandmember", -2, SetWalkCommands::srandmember)
                .flags(PICKS)
                .docs("1.0.0", "O(N), N members answered", "Answers random members of a set.", "key [count]");
        table.addRead("sscan", -3, call -> ElementScan.run(call, SET, INSTEAD))
                .docs("2.8.0", "O(1) a call, O(N) for all N members", "Walks the members of a set, a batch a call.",
                        "key cursor [MATCH pattern] [COUNT count]");
        table.addRead("sinter", -2, call -> reply(call, new SetJoin.Intersection(streams(call, 1, call.count() - 1))))
                .flags(WALKS)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N members", "Lists what is in all of several sets.", "key [key ...]");
        table.addRead("sunion", -2, call -> reply(call, new SetJoin.Union(streams(call, 1, call.count() - 1))))
                .flags(WALKS)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N members", "Lists what is in any of several sets.", "key [key ...]");
        table.addRead("sdiff", -2, call -> reply(call, new SetJoin.Difference(streams(call, 1, call.count() - 1))))
                .flags(WALKS)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N members", "Lists what is in the first of several sets and in no other.",
                        "key [key ...]");
        table.add("sintercard", -3, SetWalkCommands::sintercard)
                .flags(READONLY, WALKS)
                .keyFinder((request, keys) -> {
                    for (int i = 2; i < request.count() && i - 2 < Numbers.longOr(request, 1, 0); i++) {
                        keys.accept(i);
                    }
                })
                .docs("7.0.0", "O(N), N members", "Counts what is in all of several sets.",
                        "numkeys key [key ...] [LIMIT limit]");
        table.addStore("sinterstore", -3, call -> store(call, SetJoin.Intersection::new, KeyEvent.SINTERSTORE))
                .flags(WALKS)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N members", "Stores what is in all of several sets.",
                        "destination key [key ...]");
        table.addStore("sunionstore", -3, call -> store(call, SetJoin.Union::new, KeyEvent.SUNIONSTORE))
                .flags(WALKS)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N members", "Stores what is in any of several sets.",
                        "destination key [key ...]");
        table.addStore("sdiffstore", -3, call -> store(call, SetJoin.Difference::new, KeyEvent.SDIFFSTORE))
                .flags(WALKS)
                .keys(1, -1, 1)
                .docs("1.0.0", "O(N), N members", "Stores what is in the first of several sets and in no other.",
                        "destination key [key ...]");
    }

    /** Reads the header of a set; false when there is none. The key becomes the one that has the members. */
    private static boolean readSet(Call call, Key key, Record header) {
        boolean found = call.data().readRecord(key, header);
        if (found && header.collectionType() != SET) {
            if (call.data().isEmptied(key, header)) {
                return false;
            }
            throw CommandException.WRONG_TYPE;
        }
        return found && call.data().follow(key, header);
    }

    /**
     * The sets that arguments name; null stands for one that is not there. Their types are looked at before any is
     * walked.
     */
    private static MemberStream[] streams(Call call, int first, int count) {
        MemberStream[] streams = new MemberStream[count];
        for (int i = 0; i < count; i++) {
            Key key = call.key(first + i, new Key());
            Record header = call.otherRecord();
            if (!readSet(call, key, header)) {
                streams[i] = MemberStream.NONE;
            } else if (i < OPEN_SETS_MAX) {
                streams[i] = MemberStream.of(call.elements(), key, header);
            } else {
                streams[i] = new MemberStream.Batched(call.elements(), key, new Record().copyOf(header));
            }
        }
        return streams;
    }

    /** The sets that are joined to be stored. Only in the background are they read while the result is written. */
    private static MemberStream[] sources(Call call) {
        int count = call.count() - 2;
        if (call.data().bulk().isInBackground()) {
            return streams(call, 2, count);
        }
        Key[] keys = new Key[count];
        Record[] headers = new Record[count];
        for (int i = 0; i < count; i++) {
            keys[i] = call.key(2 + i, new Key());
            Record header = new Record();
            headers[i] = readSet(call, keys[i], header) ? header.detach() : new Record();
        }
        Arrays.stream(headers).forEach(call.elements()::maybeTakeLong);
        MemberStream[] streams = new MemberStream[count];
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            if (headers[i].isEmpty()) {
                streams[i] = MemberStream.NONE;
                continue;
            }
            if (call.elements().sorted(keys[i], headers[i]) instanceof SortedElements sorted) {
                bytes += sorted.size();
                streams[i] = new MemberStream.Packed(sorted);
            } else {
                List<byte[]> members = call.elements().gather(keys[i], headers[i], 0, Integer.MAX_VALUE, false);
            for (byte[] member : members) {
                bytes += MEMBER_OVERHEAD + member.length;
            }
                streams[i] = new MemberStream.Gathered(members);
            }
            if (bytes > BulkWrites.LONG_BYTES) {
                call.data().bulk().takeLong();
            }
            if (bytes > MAX_GATHERED_BYTES) {
                throw new CommandFailure("ERR the sets are too large for this command: their members are more than "
                        + MAX_GATHERED_BYTES + " bytes");
            }
        }
        return streams;
    }

    private static void reply(Call call, SetJoin join) {
        KeyBatch batch = new KeyBatch(INSTEAD);
        try (join) {
            for (MemberStream member = join.next(); member != null; member = join.next()) {
                batch.add(member.array, member.offset, member.size);
            }
        }
        batch.writeSetTo(call.reply());
    }

    private static void store(Call call, Function<MemberStream[], SetJoin> joining, KeyEvent event) {
        Key key = call.key(1, new Key());
        StoredElements stored = new StoredElements(call, key, SET);
        try (SetJoin join = joining.apply(sources(call))) {
            for (MemberStream member = join.next(); member != null; member = join.next()) {
                stored.add(member.array, member.offset, member.size, NO_VALUE, 0, 0, 0);
            }
        }
        if (stored.count() > 0) {
            stored.finish(0);
            call.changed(event, 1);
        } else if (call.data().read(key, call.record())) {
            call.data().deleteFound(key, call.record());
            call.changed(KeyEvent.DEL, 1);
        }
        call.reply().integer(stored.count());
    }

    private static void smembers(Call call) {
        boolean found = call.open(SET);
        OpenCollection set = call.collection();
        if (set.packed() instanceof SortedElements members) {
            call.reply().setHeader(members.count());
            while (members.next()) {
                call.reply().bulk(members.array(), members.nameOffset(), members.nameSize());
            }
            return;
        }
        if (found && set.isLarge()) {
            reply(call, new SetJoin.Union(streams(call, 1, 1)));
            return;
        }
        ReplyWriter reply = call.reply();
        reply.setHeader((int) set.size());
        set.forEach((name, nameOffset, nameSize, value, offset, size) -> reply.bulk(name, nameOffset, nameSize));
    }

    private static void scard(Call call) {
        call.reply().integer(call.open(SET) ? call.collection().size() : 0);
    }

    private static void sintercard(Call call) {
        long count = call.integer(1, 1, "ERR numkeys should be greater than 0");
        if (count > call.count() - 2) {
            throw TOO_MANY_KEYS;
        }
        long limit = 0;
        for (int i = 2 + (int) count; i < call.count(); i += 2) {
            if (!call.is(i, "LIMIT") || i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            }
            limit = call.integer(i + 1, 0, "ERR LIMIT can't be negative");
        }
        SetJoin common = new SetJoin.Intersection(streams(call, 2, (int) count));
        call.reply().integer(common.count(limit == 0 ? Long.MAX_VALUE : limit));
    }

    private static void srandmember(Call call) {
        if (call.count() > 3) {
            throw CommandException.SYNTAX;
        }
        boolean several = call.count() == 3;
        long wanted = several ? call.integer(2) : 1;
        if (wanted == Long.MIN_VALUE) {
            throw CommandException.NOT_NEGATABLE;
        }
        RandomElements.checkRepeated(-wanted, "members");
        ReplyWriter reply = call.reply();
        boolean found = call.open(SET);
        List<byte[]> members = !found || wanted == 0 ? List.of() : RandomElements.choose(call.collection(), Math.abs(wanted), false);
        if (!several) {
            if (members.isEmpty()) {
                reply.nullBulk();
            } else {
                reply.bulk(members.getFirst());
            }
        } else if (wanted < 0 && !members.isEmpty()) {
            long bytes = 0;
            reply.arrayHeader((int) -wanted);
            for (long i = 0; i < -wanted; i++) {
                byte[] member = members.get(ThreadLocalRandom.current().nextInt(members.size()));
                bytes += member.length;
                if (bytes > KeyBatch.MAX_BYTES) {
                    throw new CommandFailure("ERR the reply is too large, its members have more than "
                            + KeyBatch.MAX_BYTES + " bytes");
                }
                reply.bulk(member);
            }
        } else {
            reply.arrayHeader(members.size());
            members.forEach(reply::bulk);
        }
    }
}
