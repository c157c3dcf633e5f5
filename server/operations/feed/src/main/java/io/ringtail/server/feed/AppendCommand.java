package io.ringtail.server.feed;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.FeedEntry;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.service.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code RT.FEEDADD}: appends entries to a feed's stream and stores the next position, if the stored position is still
 * the former one. So the next member goes on exactly there, and a member that has been replaced can add nothing.
 * Stateless.
 */
final class AppendCommand {

    /** In place of the length of the stream: the position is another one, or the stream is gone. */
    static final long REFUSED = -1;

    private static final int POSITION_KEY = 2;
    private static final int CREATION = 3;
    private static final int FORMER = 4;
    private static final int NEXT = 5;

    private AppendCommand() {}

    static void register(CommandTable table) {
        table.addChange("rt.feedadd", -(NEXT + 1), AppendCommand::append)
                .flags(CommandFlag.DENYOOM, CommandFlag.ADMIN, CommandFlag.NOSCRIPT)
                .keys(1, POSITION_KEY, 1)
                .docs(
                        "ringtail",
                        "0.4.0",
                        "O(N), N entries",
                        "Adds entries to the stream of a feed, unless another node has done so.",
                        "key position-key <MKSTREAM|NOMKSTREAM> former next [count word [word ...] ...]");
    }

    /** @param former empty if there is no position */
    static Request request(FeedEntry feed, boolean creates, byte[] former, byte[] next, List<List<byte[]>> entries) {
        List<byte[]> words = new ArrayList<>();
        Stream.of("rt.feedadd", feed.stream(), feed.positionKey(), creates ? "MKSTREAM" : "NOMKSTREAM")
                .forEach(word -> words.add(IndexEntry.bytes(word)));
        words.add(former);
        words.add(next);
        for (List<byte[]> entry : entries) {
            words.add(IndexEntry.bytes(Integer.toString(entry.size())));
            words.addAll(entry);
        }
        return Request.of(words.toArray(byte[][]::new));
    }

    private static void append(Call call) {
        boolean creates = Arguments.isFirstOf(call, CREATION, "MKSTREAM", "NOMKSTREAM");
        Key positionKey = call.key(POSITION_KEY, call.otherKey());
        Record stored = call.otherRecord();
        byte[] position = call.readString(positionKey, stored) ? stored.value() : new byte[0];
        boolean isFormer = call.equal(FORMER, position) || call.execution().has(Flaw.FORMER_POSITION_UNCHECKED);
        OpenStream stream = call.trees().stream();
        boolean exists = call.open(stream, 1, OpenTree.Purpose.CHANGE);
        if (!isFormer || !(exists || creates)) {
            call.reply().integer(REFUSED);
            return;
        }
        if (call.count() > NEXT + 1) {
            // A feed has no connection at which quotas are checked.
            call.limits().checkQuota(call.key(1, new Key()));
        }
        addEntries(call, stream);
        if (call.count() > NEXT + 1 || !exists) {
            stream.commit();
            call.changed(KeyEvent.XADD, 1);
        }
        Request request = call.request();
        call.data().write(positionKey, request.array(), request.offset(NEXT), request.size(NEXT), 0);
        call.reply().integer(stream.size());
    }

    private static void addEntries(Call call, OpenStream stream) {
        Request request = call.request();
        StreamId now = new StreamId(call.data().nowMillis(), 0);
        for (int at = NEXT + 1; at < call.count(); ) {
            int count = Arguments.between(call, at, 2, call.count() - at - 1, "ERR syntax error");
            if (count % 2 != 0) {
                throw CommandException.SYNTAX;
            }
            if (stream.lastId().equals(StreamId.MAX)) {
                throw new CommandException(
                        "ERR The stream has exhausted the last possible ID, unable to add more items");
            }
            int[] offsets = new int[count];
            int[] sizes = new int[count];
            for (int i = 0; i < count; i++) {
                offsets[i] = request.offset(at + 1 + i);
                sizes[i] = request.size(at + 1 + i);
            }
            StreamId id = stream.lastId().isBefore(now) ? now : stream.lastId().next();
            stream.add(id, Request.over(request.array(), offsets, sizes), 0);
            at += 1 + count;
        }
    }
}
