package io.ringtail.server.script;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.Announcer;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.lua.ScriptException;
import io.ringtail.server.command.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Both sides of SCRIPTS: every node tells every other its scripts and libraries. Safe for concurrent use. */
final class ScriptExchange implements Announcer.Table<ScriptExchange.Name> {
    private static final Logger LOG = LoggerFactory.getLogger(ScriptExchange.class);

    /** Flags beside the announcer's, of a message without entries. */
    private static final int KILL_SCRIPTS = 4;

    private static final int KILL_FUNCTIONS = 8;

    record Name(boolean isLibrary, String text) {}

    final Announcer<Name> announcer;
    final int timeoutMillis;

    private final Scripts scripts;
    private final DataLoop links;
    private final Set<Long> heardFrom = ConcurrentHashMap.newKeySet();
    private final AtomicLong firstAskedNanos = new AtomicLong();
    private volatile boolean hasLearnt;

    ScriptExchange(Scripts scripts, DataLoop links) {
        this.scripts = scripts;
        this.links = links;
        timeoutMillis = links.node().options().quorums().writeTimeoutMillis();
        announcer = new Announcer<>(links, MessageType.SCRIPTS, this);
    }

    private LongStream others() {
        ClusterNode node = links.node();
        return node.ring().topology().members().stream()
                .mapToLong(Member::id)
                .filter(id -> id != node.selfId() && !node.liveness().isDown(id));
    }

    /** Whether this node has started or joined a moment ago, and others have yet to tell it what they have. */
    boolean isLearning() {
        if (hasLearnt || links.node().isAlone()) {
            return false;
        }
        firstAskedNanos.compareAndSet(0, links.loop().nanoTime());
        hasLearnt = others().allMatch(heardFrom::contains)
                || links.loop().nanoTime() - firstAskedNanos.get() > timeoutMillis * 1_000_000L;
        return !hasLearnt;
    }

    @Override
    public Collection<Name> names() {
        return Stream.concat(
                        scripts.libraries().names().map(name -> new Name(true, name)),
                        scripts.cache().names().map(name -> new Name(false, name)))
                .toList();
    }

    @Override
    public void write(Name name, MessageWriter out) {
        CodeEntry entry = name.isLibrary ? scripts.libraries().entry(name.text) : scripts.cache().entry(name.text);
        if (entry != null) {
            entry.write(out);
        }
    }

    /** A message that cannot be taken in gets no answer, and its sender starts over. */
    void request(Loop loop, ReplyPath from, long id, MessageReader in) {
        int flags = in.readByte();
        if (flags == KILL_SCRIPTS || flags == KILL_FUNCTIONS) {
            MessageWriter answer = Calls.beginReply(new MessageWriter(), MessageType.SCRIPTS_REPLY, id);
            answer.writeBoolean(scripts.threads().kill(flags == KILL_FUNCTIONS));
            from.send(answer.bytes(), 0, answer.size());
            return;
        }
        List<CodeEntry> entries = new ArrayList<>();
        while (in.remaining() > 0) {
            entries.add(CodeEntry.read(in));
        }
        boolean ignored = loop.offload(() -> {
            try {
                merge(entries);
                if ((flags & Announcer.LAST) != 0) {
                    heardFrom.add(from.memberId());
                }
                loop.execute(() -> Calls.answer(from, MessageType.SCRIPTS_REPLY, id));
            } catch (IOException | CommandException | ScriptException e) {
                LOG.error("scripts and functions of another node cannot be kept: {}", e.getMessage());
            }
        });
    }

    private void merge(List<CodeEntry> entries) throws IOException {
        Predicate<CodeEntry> isLibrary = entry -> entry.kind() == CodeEntry.Kind.LIBRARY;
        entries.stream().filter(isLibrary.negate()).forEach(scripts.cache()::merge);
        if (entries.stream().anyMatch(isLibrary)) {
            scripts.libraries().merge(entries.stream().filter(isLibrary).toList());
        }
    }

    /** Asks all other nodes to kill; each answer says whether the node has killed something. */
    List<CompletableFuture<Boolean>> kill(boolean functions) {
        return others().mapToObj(id -> kill(id, functions ? KILL_FUNCTIONS : KILL_SCRIPTS)).toList();
    }

    private CompletableFuture<Boolean> kill(long memberId, int flag) {
        CompletableFuture<Boolean> hasKilled = new CompletableFuture<>();
        MessageWriter out = Calls.begin(new MessageWriter(), MessageType.SCRIPTS).writeByte(flag);
        Consumer<MessageReader> replied = body -> hasKilled.complete(body.readBoolean());
        links.loop().execute(() -> {
            if (links.calls().version(memberId) < ProtocolVersion.MESSAGES
                    || !links.calls().ask(memberId, out, timeoutMillis, replied, _ -> hasKilled.complete(false))) {
                hasKilled.complete(false);
            }
        });
        return hasKilled;
    }
}
