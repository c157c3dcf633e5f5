package io.ringtail.server.security;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.Announcer;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.command.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Both sides of USERS: every node tells every other the shared {@link Credentials}. Safe for concurrent use. */
final class UserExchange implements Announcer.Table<String> {
    private static final Logger LOG = LoggerFactory.getLogger(UserExchange.class);
    private static final int LOOK_MILLIS = 5;

    final Announcer<String> announcer;
    private final Users users;
    private final DataLoop links;
    private final int timeoutMillis;

    /** Members whose whole table has arrived. */
    private final Set<Long> heardFrom = ConcurrentHashMap.newKeySet();

    /** Members that are linked, and too old for USERS. */
    private final Set<Long> tooOld = ConcurrentHashMap.newKeySet();

    UserExchange(Users users, DataLoop links) {
        this.users = users;
        this.links = links;
        timeoutMillis = links.node().options().quorums().writeTimeoutMillis();
        announcer = new Announcer<>(links, MessageType.USERS, this);
        links.whenLinkChanges(id -> links.loop().execute(() -> {
            int version = links.calls().version(id);
            if (version > 0 && version < ProtocolVersion.USERS) {
                tooOld.add(id);
            } else {
                tooOld.remove(id);
            }
        }));
    }

    @Override
    public int sinceVersion() {
        return ProtocolVersion.USERS;
    }

    @Override
    public Collection<String> names() {
        return users.credentials().shared().keySet();
    }

    @Override
    public void write(String name, MessageWriter out) {
        Credential entry = users.credentials().shared().get(name);
        if (entry != null) {
            entry.write(out);
        }
    }

    /** A message that cannot be taken in gets no answer, and its sender starts over. */
    void request(Loop loop, ReplyPath from, long id, MessageReader in) {
        int flags = in.readByte();
        List<Credential> entries = new ArrayList<>();
        while (in.remaining() > 0) {
            entries.add(Credential.read(in));
        }
        if ((flags & Announcer.FIRST) != 0) {
            heardFrom.remove(from.memberId());
        }
        boolean ignored = loop.offload(() -> {
            try {
                users.merge(entries, !heardFrom.contains(from.memberId()));
                if ((flags & Announcer.LAST) != 0) {
                    heardFrom.add(from.memberId());
                }
                loop.execute(() -> Calls.answer(from, MessageType.USERS_REPLY, id));
            } catch (IOException | CommandException e) {
                LOG.error("the users of another node cannot be kept: {}", e.getMessage());
            }
        });
    }

    /** Whether every member can read the rules that came with a version of the protocol. */
    boolean allSpeak(int version) {
        return links.node().allSpeak(version);
    }

    boolean hasOldMembers() {
        return !tooOld.isEmpty();
    }

    /** Whether the members that can be reached have confirmed this thread's changes. Blocks. */
    boolean awaitTold() {
        CompletableFuture<Boolean> isTold = new CompletableFuture<>();
        announcer.whenTold(isTold::complete);
        return await(isTold);
    }

    /** Returns when the members that can be reached have told what they have, or the time is up. Blocks. */
    void awaitHeard() {
        CompletableFuture<Boolean> isHeard = new CompletableFuture<>();
        links.loop().execute(() -> look(isHeard));
        if (!await(isHeard)) {
            LOG.warn("not all members have told their users yet; clients are served with those that are known");
        }
    }

    private void look(CompletableFuture<Boolean> isHeard) {
        if (links.node().ring().topology().members().stream().map(Member::id)
                .allMatch(id -> heardFrom.contains(id) || links.calls().version(id) < ProtocolVersion.USERS)) {
            isHeard.complete(true);
        } else if (!isHeard.isDone()) {
            links.loop().schedule(() -> look(isHeard), LOOK_MILLIS);
        }
    }

    private boolean await(CompletableFuture<Boolean> answer) {
        try {
            return answer.get(2L * timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            answer.complete(false);
        }
    }
}
