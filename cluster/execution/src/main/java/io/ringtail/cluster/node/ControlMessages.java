package io.ringtail.cluster.node;

import io.ringtail.cluster.gossip.GossipListener;
import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.membership.Membership;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Links;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.TransportListener;

/** Hands what arrives on the links of the control loop, and news of gossip, to a node. Confined to that loop. */
final class ControlMessages implements TransportListener, GossipListener {
    private final ClusterNode node;
    private final Gossiper gossiper;
    private final Calls calls;
    private final Links links;
    private final MessageReader reader = new MessageReader();

    ControlMessages(ClusterNode node, Gossiper gossiper, Calls calls, Links links) {
        this.node = node;
        this.gossiper = gossiper;
        this.calls = calls;
        this.links = links;
    }

    @Override
    public void request(ReplyPath from, byte[] message, int offset, int size) {
        MessageType type = reader.begin(message, offset, size);
        if (type == MessageType.GOSSIP) {
            gossiper.request(from, message, offset, size);
            return;
        }
        if (type == MessageType.TRANSFERS) {
            node.transfers().request(from, reader);
            return;
        }
        if (type == MessageType.HORIZON) {
            node.upkeep().copyCheck.request(from, reader);
            return;
        }
        if (type == MessageType.JOIN) {
            node.versions().followVersions();
        }
        Membership begun = node.membership;
        if (begun != null && !begun.request(from, type, reader)) {
            throw new MalformedMessageException(type + " on a control link");
        }
    }

    @Override
    public void reply(long memberId, byte[] message, int offset, int size) {
        calls.reply(memberId, message, offset, size);
    }

    @Override
    public void linkUp(long memberId) {
        node.standing.linkUp(memberId);
        Membership begun = node.membership;
        if (begun != null) {
            begun.linkUp(memberId);
        }
    }

    @Override
    public void linkDown(long memberId) {
        calls.linkDown(memberId);
        Membership begun = node.membership;
        if (begun != null) {
            begun.linkDown(memberId);
        }
    }

    @Override
    public void memberDown(long memberId) {}

    @Override
    public void clockHeard() {
        node.standing.clockHeard();
    }

    @Override
    public void memberUp(long memberId) {
        links.alive(memberId);
    }

    @Override
    public void epochHeard(long memberId, long epoch) {
        node.heardOfEpoch(memberId, epoch);
    }
}
