package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.Producers;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.Ranks;
import java.util.List;
import java.util.function.Consumer;

/** One {@code XINFO}. Made for the command; confined to its thread. */
final class StreamInfoCommands {
    private static final int USUAL_COUNT = 10;

    private final Call call;
    private final ReplyWriter reply;
    private final OpenStream stream;

    static void register(CommandTable table) {
        Command xinfo = table.add("xinfo", -2, HelpText.containerAlone("xinfo"))
                .docs("5.0.0", "Depends on the subcommand", "Describes streams, groups and consumers.", "");
        xinfo.readSubcommand("stream", -3, call -> new StreamInfoCommands(call).stream())
                .docs("5.0.0", "O(P log N), P producers", "Describes a stream.", "key [FULL [COUNT count]]");
        xinfo.readSubcommand("groups", 3, call -> new StreamInfoCommands(call).groups())
                .docs("5.0.0", "O(M), M consumers", "Describes the groups of a stream.", "key");
        xinfo.readSubcommand("consumers", 4, call -> new StreamInfoCommands(call).consumers())
                .docs("5.0.0", "O(M), M consumers", "Describes the consumers of a group.", "key group");
        HelpText.addTo(xinfo);
    }

    private StreamInfoCommands(Call call) {
        this.call = call;
        this.reply = call.reply();
        this.stream = call.trees().stream();
        if (!call.open(stream, 2, READ)) {
            throw CommandException.NO_SUCH_KEY;
        }
    }

    private ReplyWriter field(String name) {
        reply.bulk(name);
        return reply;
    }

    private <T> void list(List<T> all, long most, Consumer<T> each) {
        List<T> some = all.subList(0, (int) Math.min(most, all.size()));
        reply.arrayHeader(some.size());
        some.forEach(each);
    }

    private void stream() {
        boolean isFull = call.count() > 3;
        if (isFull && !(call.is(3, "FULL") && (call.count() == 4 || (call.count() == 6 && call.is(4, "COUNT"))))) {
            throw GroupCommands.wrongSyntax(call);
        }
        long asked = call.count() == 6 ? call.integer(5) : USUAL_COUNT;
        long most = asked < 0 ? USUAL_COUNT : asked == 0 ? Long.MAX_VALUE : asked;
        // There is no radix tree, but clients expect these fields: they get the number of batches.
        long batches = Math.ceilDiv(stream.size(), Math.max(1, call.typeSettings().trimmedTogether()));
        Producers producers = ProducerCommands.of(call);
        boolean showsProducers = call.typeSettings().showsAsRedis8() || producers.isInUse();
        reply.mapHeader((isFull ? 9 : 10) + (showsProducers ? 6 : 0));
        field("length").integer(stream.size());
        field("radix-tree-keys").integer(batches);
        field("radix-tree-nodes").integer(batches + 1);
        field("last-generated-id").bulk(stream.lastId().toString());
        field("max-deleted-entry-id").bulk(stream.deletedId().toString());
        field("entries-added").integer(stream.entriesAdded());
        field("recorded-first-entry-id").bulk(stream.firstId().toString());
        if (showsProducers) {
            producers(producers);
        }
        if (isFull) {
            StreamCommands.replyEntries(field("entries"), stream, new Ranks(0, Math.min(most, stream.size())), false);
            reply.bulk("groups");
            list(stream.groups(), Long.MAX_VALUE, group -> fullGroup(group, most));
        } else {
            field("groups").integer(stream.groups().size());
            entry("first-entry", 0);
            entry("last-entry", stream.size() - 1);
        }
    }

    private void producers(Producers producers) {
        field("idmp-duration").integer(producers.window().seconds());
        field("idmp-maxsize").integer(producers.window().size());
        field("pids-tracked").integer(producers.names().size());
        field("iids-tracked").integer(producers.messageCount());
        field("iids-added").integer(producers.counts().added());
        field("iids-duplicates").integer(producers.counts().duplicates());
    }

    private void entry(String name, long index) {
        if (stream.size() == 0) {
            field(name).nullBulk();
        } else {
            StreamCommands.replyEntry(field(name), stream, index);
        }
    }

    private void fullGroup(ConsumerGroup group, long most) {
        boolean showsReleased = call.typeSettings().showsAsRedis8() || group.releasedCount() > 0;
        reply.mapHeader(showsReleased ? 8 : 7);
        field("name").bulk(group.name());
        progress(group);
        field("pel-count").integer(group.pendingOf(null).size());
        if (showsReleased) {
            field("nacked-count").integer(group.releasedCount());
        }
        pending(group.pendingOf(null), most, true);
        reply.bulk("consumers");
        list(group.consumers(), Long.MAX_VALUE, consumer -> {
            reply.mapHeader(5);
            field("name").bulk(consumer.name());
            field("seen-time").integer(consumer.seenMillis());
            field("active-time").integer(consumer.activeMillis());
            List<Pending> pending = group.pendingOf(consumer.name());
            field("pel-count").integer(pending.size());
            pending(pending, most, false);
        });
    }

    private void pending(List<Pending> all, long most, boolean withConsumer) {
        reply.bulk("pending");
        list(all, most, entry -> {
            reply.arrayHeader(withConsumer ? 4 : 3);
            reply.bulk(entry.id().toString());
            if (withConsumer) {
                reply.bulk(entry.consumer());
            }
            reply.integer(entry.shownMillis());
            reply.integer(entry.deliveries());
        });
    }

    private void progress(ConsumerGroup group) {
        long counted = stream.capped(group.entriesRead());
        boolean isCounted = counted != OpenStream.UNKNOWN;
        boolean mayHaveMissed = stream.size() == 0 || group.deliveredId().isBefore(stream.firstId());
        long read = isCounted && !mayHaveMissed && !stream.hasHoleFrom(group.deliveredId())
                ? counted
                : stream.addedThrough(stream.size() == 0 ? stream.lastId() : group.deliveredId());
        field("last-delivered-id").bulk(group.deliveredId().toString());
        numberIf(isCounted, "entries-read", counted);
        numberIf(read != OpenStream.UNKNOWN, "lag", stream.entriesAdded() - read);
    }

    private void numberIf(boolean isKnown, String name, long number) {
        if (isKnown) {
            field(name).integer(number);
        } else {
            field(name).nullBulk();
        }
    }

    private void groups() {
        list(stream.groups(), Long.MAX_VALUE, group -> {
            reply.mapHeader(6);
            field("name").bulk(group.name());
            field("consumers").integer(group.consumers().size());
            field("pending").integer(group.pendingOf(null).size());
            progress(group);
        });
    }

    private void consumers() {
        ConsumerGroup group = GroupCommands.group(call, stream);
        list(group.consumers(), Long.MAX_VALUE, consumer -> {
            long active = consumer.activeMillis();
            reply.mapHeader(4);
            field("name").bulk(consumer.name());
            field("pending").integer(group.pendingOf(consumer.name()).size());
            field("idle").integer(PendingCommands.idleMillis(call, consumer.seenMillis()));
            field("inactive")
                    .integer(active == ConsumerGroup.NEVER ? active : PendingCommands.idleMillis(call, active));
        });
    }
}
