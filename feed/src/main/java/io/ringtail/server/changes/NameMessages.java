package io.ringtail.server.changes;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.changes.ChangePage;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks any member for a page of its change list, also this node, and answers that question. Safe for concurrent use;
 * the list is read on other threads than the loops.
 *
 * <p>An entry that a replica has accepted may be acknowledged before it is stored there. So an answer waits for such
 * entries, as a read does.
 */
public final class NameMessages {

    /** Asks for all that a member has ever stored. No list has this position. */
    static final ChangePosition BEGINNING = new ChangePosition(0, 1);

    private static final int PAGE_BYTES = 64 << 10;
    private static final int CALL_TIMEOUT_MILLIS = 2_000;

    private final ClusterNode node;
    private final ChangeList list;
    final DataLoop links;

    /** With it, a reader that is up to date is answered without another thread. */
    private volatile ChangePage.@Nullable End lastEnd;

    /** To be made after the node's loops, and before the node starts. */
    public NameMessages(ClusterNode node) {
        this.node = node;
        list = node.store().changeList();
        links = node.dataLoops().getFirst();
        for (DataLoop each : node.dataLoops()) {
            each.serve(MessageType.NAMES, (from, id, body) -> request(each.loop(), from, id, body));
        }
    }

    /** On the first loop, where {@code told} is called too, and never at once. It gets null if there is no page. */
    void ask(long memberId, WantedKeys wanted, ChangePosition from, Consumer<@Nullable NamePage> told) {
        if (memberId == node.selfId()) {
            links.loop().execute(() -> serve(links.loop(), wanted, from, told));
            return;
        }
        MessageWriter request = Calls.begin(new MessageWriter(), MessageType.NAMES);
        wanted.write(request);
        ReaderPosition.write(request, from);
        Consumer<MessageReader> replied = body -> told.accept(body.readBoolean() ? NamePage.read(body) : null);
        if (links.calls().version(memberId) < ProtocolVersion.FEEDS
                || !links.calls().ask(memberId, request, CALL_TIMEOUT_MILLIS, replied, _ -> told.accept(null))) {
            links.loop().execute(() -> told.accept(null));
        }
    }

    private void request(Loop loop, ReplyPath from, long id, MessageReader body) {
        WantedKeys wanted = WantedKeys.read(body);
        ChangePosition position = ReaderPosition.readPosition(body);
        body.finish();
        serve(loop, wanted, position, page -> {
            MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.NAMES_REPLY, id);
            out.writeBoolean(page != null);
            if (page != null) {
                page.write(out);
            }
            from.send(out.bytes(), 0, out.size());
        });
    }

    private void serve(Loop loop, WantedKeys wanted, ChangePosition from, Consumer<@Nullable NamePage> told) {
        UnappliedKeys unapplied = node.leadership().local.unapplied;
        if (unapplied.mayHave(0, -1)) {
            unapplied.await(0, -1, loop, isSettled -> serveStored(loop, wanted, from, isSettled, told));
        } else {
            serveStored(loop, wanted, from, true, told);
        }
    }

    private void serveStored(
            Loop loop, WantedKeys wanted, ChangePosition from, boolean isSettled, Consumer<@Nullable NamePage> told) {
        // Before the list is looked at: a replica that has just caught up must tell all that it has regained.
        boolean mayLackWrites = !isSettled || !node.amnesia().isNone();
        ChangePage.End known = lastEnd;
        if (known != null && known.position().equals(from) && list.endsAt(known)) {
            told.accept(pageOf(new ChangePage(false, List.of(), false, from, known), wanted, mayLackWrites));
            return;
        }
        boolean isTaken = loop.offloadUrgent(() -> {
            NamePage page = read(wanted, from, mayLackWrites);
            loop.execute(() -> told.accept(page));
        });
        if (!isTaken) {
            told.accept(null);
        }
    }

    private @Nullable NamePage read(WantedKeys wanted, ChangePosition from, boolean mayLackWrites) {
        try {
            ChangePage page =
                    list.read(from.equals(BEGINNING) ? list.beginning(wanted.watchVersion()) : from, PAGE_BYTES);
            lastEnd = page.end();
            return pageOf(page, wanted, mayLackWrites);
        } catch (IOException e) {
            // The store has told its listener, and the reader asks again.
            return null;
        }
    }

    /** Null while this node does not list the wanted keys. */
    private @Nullable NamePage pageOf(ChangePage page, WantedKeys wanted, boolean mayLackWrites) {
        if (page.end().watchVersion() < wanted.watchVersion()) {
            return null;
        }
        Predicate<Key> isWanted = wanted.test();
        Map<ByteBuffer, ChangedName> byKey = new LinkedHashMap<>();
        for (ChangedName name : page.names()) {
            if (!name.isHandedOver() && isWanted.test(name.key())) {
                add(byKey, withoutSubkey(name));
            }
        }
        SortedMap<Integer, Long> floors = new TreeMap<>();
        for (int database = wanted.firstDatabase(); database <= wanted.lastDatabase(); database++) {
            if (node.store().floor(database) != 0) {
                floors.put(database, node.store().floor(database));
            }
        }
        return new NamePage(
                page.end().watchVersion(),
                mayLackWrites,
                page.isBroken(),
                page.next(),
                page.end().position(),
                floors,
                List.copyOf(byKey.values()));
    }

    private static ChangedName withoutSubkey(ChangedName name) {
        Key key = name.key();
        return key.hasSubkey()
                ? new ChangedName(new Key().setEncoded(key.bytes(), 0, key.subkeyOffset()), false, name.expiredMillis())
                : name;
    }

    /** Of two names of one key, that with the later expiry stays. */
    static void add(Map<ByteBuffer, ChangedName> byKey, ChangedName name) {
        byKey.merge(idOf(name.key()), name, (one, other) -> other.expiredMillis() > one.expiredMillis() ? other : one);
    }

    static ByteBuffer idOf(Key key) {
        return ByteBuffer.wrap(key.bytes(), 0, key.size());
    }
}
