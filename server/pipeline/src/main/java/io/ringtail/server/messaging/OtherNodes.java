package io.ringtail.server.messaging;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.Announcer;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.session.Topic;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells the other nodes what this node's clients listen to, and looks which of them come and go. Confined to the first
 * event loop, except {@link #heard} and the announcer.
 */
final class OtherNodes implements Announcer.Table<Topic> {
    private static final int TICK_MILLIS = 100;

    /** A node may announce topics before this one knows that it has joined. So a stranger is forgotten late. */
    private static final int STRANGER_TICKS = 100;

    final Announcer<Topic> announcer;
    final ClusterNode node;

    private final Messaging messaging;
    private final Sessions sessions;
    private final DataLoop links;

    /** The nodes that have announced topics, each with the ticks for which it has been no member. */
    private final Map<Long, Integer> heardOf = new ConcurrentHashMap<>();

    private final Set<Long> reached = new HashSet<>();
    private volatile @Nullable String tooOld;

    OtherNodes(Messaging messaging, Sessions sessions, DataLoop links) {
        this.messaging = messaging;
        this.sessions = sessions;
        this.links = links;
        node = links.node();
        announcer = new Announcer<>(links, MessageType.LISTEN, this);
        links.whenLinkChanges(_ -> lookAtMembers());
        links.loop().scheduleTick(this::tick, TICK_MILLIS);
    }

    @Override
    public Collection<Topic> names() {
        return messaging.audiences.topicsAt(Audiences.HERE);
    }

    @Override
    public void write(Topic name, MessageWriter out) {
        messaging.audiences.write(name, out);
    }

    /** Until now the member may have changed keys without knowing that they are tracked here. */
    @Override
    public void told(long memberId) {
        messaging.changes().reporter.told(memberId);
        messaging.tracking().invalidateAll();
    }

    void heard(ReplyPath from, long id, MessageReader in) {
        heardOf.put(from.memberId(), 0);
        messaging.audiences.read(from.memberId(), in);
        messaging.changes().followAudiences();
        Calls.answer(from, MessageType.LISTEN_REPLY, id);
    }

    /** Whether the listeners at a node count. */
    boolean isUp(long memberId) {
        return !node.liveness().isDown(memberId) && node.ring().topology().indexOf(memberId) >= 0;
    }

    /** Names a member that is up and knows neither messages nor scripts; null when there is none. */
    @Nullable String tooOld() {
        return tooOld;
    }

    private void tick() {
        links.loop().scheduleTick(this::tick, TICK_MILLIS);
        lookAtMembers();
        Topology topology = node.ring().topology();
        heardOf.replaceAll((id, ticks) -> topology.indexOf(id) < 0 ? ticks + 1 : 0);
        heardOf.forEach((id, ticks) -> {
            if (ticks > STRANGER_TICKS) {
                heardOf.remove(id);
                messaging.audiences.forget(id);
            }
        });
        messaging.changes().followAudiences();
        if (topology.shutsOut(node.selfId())) {
            // This node has been removed. Its listeners would hear nothing more, and should go to another.
            sessions.all().stream()
                    .filter(client -> client.isSubscribed() || client.tracker() != null)
                    .forEach(client -> client.connection().kill());
        }
    }

    private void lookAtMembers() {
        if (reached.removeIf(id -> !links.reaches(id))) {
            // Its last changes may not have been reported.
            messaging.tracking().invalidateAll();
        }
        String old = null;
        for (Member member : node.ring().topology().members()) {
            if (member.id() != node.selfId() && links.reaches(member.id())) {
                reached.add(member.id());
                int version = links.calls().version(member.id());
                old = version < ProtocolVersion.MESSAGES ? "node " + member.name() + " speaks " + version : old;
            }
        }
        tooOld = old;
    }
}
