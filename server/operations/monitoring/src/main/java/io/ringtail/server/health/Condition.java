package io.ringtail.server.health;

import java.util.Collections;
import java.util.List;

/**
 * What a node can do. The conditions in which it serves come last, from the worst to the best. The texts tell nothing of
 * its data, because anybody may read them. The names are sent to other nodes.
 */
public enum Condition {
    STARTING(false, "the node is starting"),
    NO_MEMBER(false, "the node is no member of a cluster"),
    REPLACING(false, "the node is receiving the data of the member whose place it takes"),
    CUT_OFF(false, "the node cannot serve: it reaches too few replicas or leaders"),
    WRONG_CLOCK(false, "the node does not trust its clock"),
    STOPPING(false, "the node is stopping"),
    FILLING(true, "the node is receiving its share of the data"),
    CATCHING_UP(true, "the node is catching up with the other replicas"),
    REFUSING_WRITES(true, "the node's disk is full or has failed"),
    UNREACHED(true, "the node and some running members do not reach each other yet"),
    READY(true, "ready");

    private final boolean serves;
    private final String text;

    Condition(boolean serves, String text) {
        this.serves = serves;
        this.text = text;
    }

    /** Whether clients should use the node. It may serve through other replicas before it can be counted on. */
    public boolean serves() {
        return serves;
    }

    /**
     * What a node in this condition tells a balancer. A node that serves is ready unless clients are better off at
     * another member. When most disks are full, writes fail through every node, so no member is better.
     *
     * @param others the conditions of the other members that the node reaches
     */
    Condition among(List<Condition> others, int memberCount) {
        boolean isBest = others.stream().allMatch(other -> other.compareTo(this) <= 0);
        boolean areMostFull = this == REFUSING_WRITES && 2 * (1 + Collections.frequency(others, this)) > memberCount;
        return serves && (isBest || areMostFull) ? READY : this;
    }

    public String text() {
        return text;
    }
}
