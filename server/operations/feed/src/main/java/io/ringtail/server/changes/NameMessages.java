package io.ringtail.server.changes;

import io.ringtail.cluster.changes.ChangeServer;
import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.transport.Calls;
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
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks any member for a page of its change list, also this node, and answers that question. Safe for concurrent use;
 * the list is read on other threads than the loops.
 */
public final class NameMessages {

    /** Asks for all that a member has ever stored. No list has this position. */
    static final ChangePosition BEGINNING = new ChangePosition(0, 1);

    private static final int CALL_TIMEOUT_MILLIS = 2_000;

    private final ClusterNode node;
    final DataLoop links;

    /** To be made after the node's loops, and before the node starts. */
    public NameMessages(ClusterNode node) {
        this.node = node;
        links = node.dataLoops().getFirst();
        for (DataLoop each : node.dataLoops()) {
            each.serve(MessageType.NAMES, (from, id, body) -> request(each.changes(), from, id, body));
        }
    }

    /** On the first loop, where {@code told} is called too, and never at once. It gets null if there is no page. */
    void ask(long memberId, WantedKeys wanted, ChangePosition from, Consumer<@Nullable NamePage> told) {
        if (memberId == node.selfId()) {
            links.loop().execute(() -> serve(links.changes(), wanted, from, told));
            return;
        }
        MessageWriter request = Calls.begin(new MessageWriter(), MessageType.NAMES);
        wanted.write(request);
        PageHeader.writePosition(request, from);
        Consumer<MessageReader> replied = body -> told.accept(body.readBoolean() ? NamePage.read(body) : null);
        if (links.calls().version(memberId) < ProtocolVersion.FEEDS
                || !links.calls().ask(memberId, request, CALL_TIMEOUT_MILLIS, replied, _ -> told.accept(null))) {
            links.loop().execute(() -> told.accept(null));
        }
    }

    private void request(ChangeServer server, ReplyPath from, long id, MessageReader body) {
        WantedKeys wanted = WantedKeys.read(body);
        ChangePosition position = PageHeader.readPosition(body);
        body.finish();
        serve(server, wanted, position, page -> {
            MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.NAMES_REPLY, id);
            out.writeBoolean(page != null);
            if (page != null) {
                page.write(out);
            }
            from.send(out.bytes(), 0, out.size());
        });
    }

    private void serve(ChangeServer server, WantedKeys wanted, ChangePosition from, Consumer<@Nullable NamePage> told) {
        Names question = new Names(wanted);
        server.awaitEntries(
                areStored -> server.serve(from, areStored, question, page -> told.accept(page.orElse(null))));
    }

    /** There is no page while this node does not list the wanted keys, or cannot read its list. The reader asks again. */
    private final class Names implements ChangeServer.Question<Optional<NamePage>> {
        private final WantedKeys wanted;

        Names(WantedKeys wanted) {
            this.wanted = wanted;
        }

        @Override
        public ChangePosition start(ChangeList list, ChangePosition asked) throws IOException {
            return asked.equals(BEGINNING) ? list.beginning(wanted.watchVersion()) : asked;
        }

        @Override
        public Optional<NamePage> answer(PageHeader header, ChangePage page) {
            if (header.watchVersion() < wanted.watchVersion()) {
                return Optional.empty();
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
            return Optional.of(new NamePage(header, floors, List.copyOf(byKey.values())));
        }

        @Override
        public Optional<NamePage> refusal(String reason) {
            return Optional.empty();
        }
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

    public static ByteBuffer idOf(Key key) {
        return ByteBuffer.wrap(key.bytes(), 0, key.size());
    }
}
