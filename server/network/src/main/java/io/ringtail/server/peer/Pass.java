package io.ringtail.server.peer;

/**
 * What the other end of a connection has proved in the handshake. A link keeps its pass, because what is enough changes
 * while the link is open: see {@link Guard#honours}. Immutable.
 */
sealed interface Pass {
    /** It knows the cluster secret, or a password. */
    record BySecret() implements Pass {}

    /** It has the private key that belongs to {@code key}. Anybody can make a key. */
    record ByKey(long nodeId, NodeKey.Public key) implements Pass {}

    /** It has no key, and has only said who it is. */
    record ByName(long nodeId, long incarnation) implements Pass {}
}
