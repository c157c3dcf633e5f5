package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.Key;
import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.KeyEvent;
import java.util.Locale;

/** {@code XGROUP}: consumer groups and their consumers. Stateless; each handler is confined to its call's thread. */
final class GroupCommands {
    /**
     * Consumers may drain a stream that is over its quota. But each pending entry repeats the names of its group and
     * its consumer, so these have to be short.
     */
    private static final int SHORT_NAMES_BYTES = 256;
    private static final int KEY = 2;
    private static final int GROUP = 3;

    private GroupCommands() {}

    static void register(CommandTable table) {
        Command xgroup = table.add("xgroup", -2, HelpText.containerAlone("xgroup"))
                .docs("5.0.0", "Depends on the subcommand", "Makes and removes groups and consumers.", "");
        addChange(xgroup, "create", -5, call -> place(call, true))
                .flags(DENYOOM)
                .docs("5.0.0", "O(log N)", "Makes a consumer group.",
                        "key group id [MKSTREAM] [ENTRIESREAD entries-read]");
        addChange(xgroup, "setid", -5, call -> place(call, false))
                .docs("5.0.0", "O(log N)", "Sets the id behind which a group reads.",
                        "key group id [ENTRIESREAD entries-read]");
        addChange(xgroup, "destroy", 4, GroupCommands::destroy)
                .docs("5.0.0", "O(M), M pending entries", "Removes a group.", "key group");
        addChange(xgroup, "createconsumer", 5, GroupCommands::createConsumer)
                .flags(DENYOOM)
                .docs("6.2.0", "O(log N)", "Adds a consumer to a group.", "key group consumer");
        addChange(xgroup, "delconsumer", 5, GroupCommands::deleteConsumer)
                .docs("5.0.0", "O(M), M pending entries", "Removes a consumer and its pending entries.",
                        "key group consumer");
        HelpText.addTo(xgroup);
    }

    private static Command addChange(Command xgroup, String name, int arity, CommandHandler handler) {
        return xgroup.subcommand(name, arity, handler).flags(WRITE, CHANGES_COLLECTION).keys(KEY, KEY, 1);
    }

    /** The name of a group or a consumer that may be stored. */
    static byte[] name(Call call, int index) {
        Call.checkSize("name", call.request().size(index), ConsumerGroup.NAME_SIZE_MAX);
        return call.bytes(index);
    }

    static CommandException noKeyOrGroup(Call call, int key, int group, String more) {
        return new CommandException(
                "NOGROUP No such key '" + call.quoted(key) + "' or consumer group '" + call.quoted(group) + "'" + more);
    }

    static CommandException wrongSyntax(Call call) {
        return new CommandException("ERR unknown subcommand or wrong number of arguments for '" + call.quoted(1)
                + "'. Try " + call.text(0).toUpperCase(Locale.ROOT) + " HELP.");
    }

    /** The group that a subcommand names. */
    static ConsumerGroup group(Call call, OpenStream stream) {
        ConsumerGroup group = stream.group(call.bytes(GROUP));
        if (group == null) {
            throw new CommandException("NOGROUP No such consumer group '" + call.quoted(GROUP) + "' for key name '"
                    + call.quoted(KEY) + "'");
        }
        return group;
    }

    /** Notes that a consumer is there now, and adds it if it is new. It is active if it was given an entry. */
    static void see(Call call, int key, ConsumerGroup group, byte[] consumer, boolean isActive) {
        long nowMillis = call.data().nowMillis();
        ConsumerGroup.Reader before = group.consumer(consumer);
        if (before == null || (isActive && group.name().length + consumer.length > SHORT_NAMES_BYTES)) {
            call.limits().checkQuota(call.key(key, new Key()));
        }
        long activeMillis = isActive ? nowMillis : before == null ? ConsumerGroup.NEVER : before.activeMillis();
        group.putConsumer(new ConsumerGroup.Reader(consumer, nowMillis, activeMillis));
        if (before == null) {
            call.changed(KeyEvent.XGROUP_CREATECONSUMER, key);
        }
    }

    private static OpenStream open(Call call, boolean creates) {
        if (!call.open(call.trees().stream(), KEY, CHANGE) && !creates) {
            throw new CommandException("ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you"
                    + " may want to use the MKSTREAM option to create an empty stream automatically.");
        }
        return call.trees().stream();
    }

    private static void place(Call call, boolean creates) {
        boolean makesStream = false;
        long read = OpenStream.UNKNOWN;
        for (int i = 5; i < call.count(); i++) {
            if (creates && call.is(i, "MKSTREAM")) {
                makesStream = true;
            } else if (call.is(i, "ENTRIESREAD") && i + 1 < call.count()) {
                read = call.integerAtLeast(++i, OpenStream.UNKNOWN, "ERR value for ENTRIESREAD must be positive or -1");
            } else {
                throw wrongSyntax(call);
            }
        }
        OpenStream stream = open(call, makesStream);
        read = stream.capped(read);
        if (creates) {
            StreamId id = call.is(4, "$") ? stream.lastId() : StreamIds.exact(call, 4);
            if (stream.group(call.bytes(GROUP)) != null) {
                throw new CommandException("BUSYGROUP Consumer Group name already exists");
            }
            ConsumerGroup ignored = stream.createGroup(name(call, GROUP), id, read);
        } else {
            group(call, stream).moveTo(call.is(4, "$") ? stream.lastId() : StreamIds.orEnd(call, 4, 0), read);
        }
        stream.commit();
        call.changed(creates ? KeyEvent.XGROUP_CREATE : KeyEvent.XGROUP_SETID, KEY);
        call.reply().ok();
    }

    private static void destroy(Call call) {
        OpenStream stream = open(call, false);
        ConsumerGroup group = stream.group(call.bytes(GROUP));
        if (group != null) {
            group.destroy();
            stream.commit();
            call.changed(KeyEvent.XGROUP_DESTROY, KEY);
        }
        call.reply().integer(group == null ? 0 : 1);
    }

    private static void createConsumer(Call call) {
        OpenStream stream = open(call, false);
        ConsumerGroup group = group(call, stream);
        boolean isNew = group.consumer(call.bytes(4)) == null;
        if (isNew) {
            see(call, KEY, group, name(call, 4), false);
            stream.commit();
        }
        call.reply().integer(isNew ? 1 : 0);
    }

    private static void deleteConsumer(Call call) {
        OpenStream stream = open(call, false);
        ConsumerGroup group = group(call, stream);
        boolean isThere = group.consumer(call.bytes(4)) != null;
        stream.maybeTakeLongToChange(group.pendingOf(call.bytes(4)).size());
        call.reply().integer(group.removeConsumer(call.bytes(4)));
        stream.commit();
        if (isThere) {
            call.changed(KeyEvent.XGROUP_DELCONSUMER, KEY);
        }
    }
}
