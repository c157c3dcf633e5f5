package io.ringtail.server.command.data;

import static io.ringtail.engine.record.CollectionType.SET;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.PICKS;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.command.RandomElements;
import java.util.Arrays;
import java.util.List;

/**
 * Members put into sets, taken out and asked for: what costs the same however large the set is. {@link SetWalkCommands}
 * are for the rest. Stateless; each handler is confined to the thread that runs its call.
 *
 * <p>Adding a member that is there already is a write, too: who removes it at the same time elsewhere has not seen this
 * addition, which stays.
 */
final class SetCommands {
    private static final int MAX_TAKEN = RandomElements.MAX_TAKEN;

    private static final byte[] NO_VALUE = {};

    private SetCommands() {}

    static void register(CommandTable table) {
        table.addChange("sadd", -3, SetCommands::sadd)
                .flags(DENYOOM, FAST, READS_FIRST)
                .elements(SET, 2, 1)
                .docs("1.0.0", "O(N), N members named", "Puts members into a set; creates the key if it holds none.",
                        "key member [member ...]");
        table.addChange("srem", -3, call -> HashCommands.removeNamed(call, SET, KeyEvent.SREM))
                .flags(FAST, READS_FIRST)
                .elements(SET, 2, 1)
                .docs("1.0.0", "O(N), N members named", "Takes members out of a set.", "key member [member ...]");
        table.addRead("sismember", 3, SetCommands::sismember)
                .flags(FAST)
                .elements(SET, 2, 1)
                .docs("1.0.0", "O(1)", "Answers whether a set has a member.", "key member");
        table.addRead("smismember", -3, SetCommands::smismember)
                .flags(FAST)
                .elements(SET, 2, 1)
                .docs("6.2.0", "O(N), N members named", "Answers of several members whether a set has them.",
                        "key member [member ...]");
        table.addChange("smove", 4, SetCommands::smove)
                .flags(FAST)
                .keys(1, 2, 1)
                .elements(SET, 3, 1)
                .docs("1.0.0", "O(1)", "Takes a member out of a set and puts it into another.",
                        "source destination member");
        table.addChange("spop", -2, SetCommands::spop)
                .flags(FAST, PICKS, READS_FIRST)
                .docs("1.0.0", "O(N), N members taken", "Takes random members out of a set.", "key [count]");
    }

    private static void put(Call call, OpenCollection set, int argument, boolean wasFound) {
        // Without a leader a member is added again, so that it outlives a concurrent removal.
        if (wasFound && call.data().isChangedAlone()) {
            return;
        }
        Request request = call.request();
        set.put(request.array(), request.offset(argument), request.size(argument), NO_VALUE, 0, 0, 0, wasFound);
    }

    private static void sadd(Call call) {
        boolean found = call.open(SET);
        OpenCollection set = call.collection();
        for (int i = 2; i < call.count(); i++) {
            Call.checkElement(call.key(1), call.request().size(i));
            put(call, set, i, found && call.finds(i));
        }
        set.commit();
        if (set.added() > 0) {
            call.changed(KeyEvent.SADD, 1);
        }
        call.reply().integer(set.added());
    }

    private static void sismember(Call call) {
        call.reply().integer(call.open(SET) && call.finds(2) ? 1 : 0);
    }

    private static void smismember(Call call) {
        boolean found = call.open(SET);
        ReplyWriter reply = call.reply();
        reply.arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            reply.integer(found && call.finds(i) ? 1 : 0);
        }
    }

    private static void smove(Call call) {
        Request request = call.request();
        OpenCollection from = call.collection();
        if (!call.open(SET)) {
            call.reply().integer(0);
            return;
        }
        boolean there = call.finds(3);
        if (!there && !from.header().isSurelyFilled() && from.some(1, false).isEmpty()) {
            // A set that has lost all its members is none, and then it does not matter what the other key holds.
            call.reply().integer(0);
            return;
        }
        Key source = call.key(1);
        Key destination = call.key(2, call.otherKey());
        OpenCollection to = call.otherCollection();
        boolean found = call.open(to, destination, SET);
        boolean isSame = Arrays.equals(source.bytes(), 0, source.size(), destination.bytes(), 0, destination.size());
        if (there && !isSame) {
            Call.checkElement(destination, request.size(3));
            if (!found) {
                call.limits().checkQuota(destination);
            }
            put(call, to, 3, found && to.find(request.array(), request.offset(3), request.size(3)));
            from.remove(request.array(), request.offset(3), request.size(3));
            from.commit();
            to.commit();
            call.removed(KeyEvent.SREM, 1);
            if (to.added() > 0) {
                call.changed(KeyEvent.SADD, 2);
            }
        }
        call.reply().integer(there ? 1 : 0);
    }

    private static void spop(Call call) {
        if (call.count() > 3) {
            throw CommandException.SYNTAX;
        }
        boolean several = call.count() == 3;
        long wanted = several ? call.integer(2, 0, "ERR value is out of range, must be positive") : 1;
        boolean found = call.open(SET);
        OpenCollection set = call.collection();
        ReplyWriter reply = call.reply();
        List<byte[]> taken = found && wanted > 0 ? RandomElements.choose(set, Math.min(wanted, MAX_TAKEN + 1), true) : List.of();
        if (taken.size() > MAX_TAKEN) {
            throw new CommandFailure("ERR at most " + MAX_TAKEN + " members are taken out at a time");
        }
        NamedElements.checkBytes(call.key(1), taken.size());
        if (several) {
            reply.setHeader(taken.size());
        } else if (taken.isEmpty()) {
            reply.nullBulk();
        }
        for (byte[] member : taken) {
            reply.bulk(member);
            set.remove(member, 0, member.length);
        }
        set.commit();
        if (!taken.isEmpty()) {
            call.removed(KeyEvent.SPOP, 1);
        }
    }
}
