package io.ringtail.server.peer;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Why a handshake failed: what the refusing side sends, and what both sides log. */
public enum Refusal {
    VERSION(1, "the two have no version of the protocol in common"),
    CLUSTER_NAME(2, "the cluster names differ"),
    OTHER_CLUSTER(3, "the two are members of different clusters of the same name"),
    OWN_ID(4, "both ends have the same node id: a node that reached itself, or a copied data directory"),
    SECRET(5, "the cluster secrets differ"),
    SECRET_MISSING(6, "only one of the two has a cluster secret"),
    TOO_MANY(7, "there are too many connections between the two, or in all"),
    MALFORMED(8, "its handshake is not as it must be"),
    /** Found by the connecting side, never sent. */
    OTHER_NODE(9, "another node answers at that address"),
    UNPROVEN(10, "a node with a password, users or client certificates links only with nodes that prove something:"
            + " give the new node the cluster's current requirepass or users, or give all nodes one cluster-secret"),
    /** Sent as {@link #SECRET_MISSING}, which the versions that it concerns can put into words. */
    KEYLESS(11, "an older version cannot prove a password, and is let in only as a member from before the upgrade that"
            + " answers at its address: upgrade that node, or give all nodes one cluster-secret");

    private final int code;
    private final String text;

    Refusal(int code, String text) {
        this.code = code;
        this.text = text;
    }

    int code() {
        return code;
    }

    /** The code for REFUSED. */
    int sentCode() {
        return this == KEYLESS ? SECRET_MISSING.code : code;
    }

    String text() {
        return text;
    }

    /** Of a node that has not proved what it must. @param key that the node has shown */
    static Refusal ofFailedProof(boolean hasSecret, NodeKey.@Nullable Public key) {
        return hasSecret ? SECRET : key == null ? KEYLESS : UNPROVEN;
    }

    /** The text of {@link #VERSION}, with what the other node speaks, and this one. */
    static String ofVersions(int otherMin, int otherMax, int ownMin) {
        return VERSION.text + " (it speaks " + otherMin + " to " + otherMax + ", this node " + ownMin + " to "
                + Handshake.VERSION_MAX + "): upgrade " + (otherMax < ownMin ? "that node" : "this node");
    }

    /** The refusal of that code; null for one that a later version knows. */
    static @Nullable Refusal of(int code) {
        return Arrays.stream(values()).filter(refusal -> refusal.code == code).findFirst().orElse(null);
    }
}
