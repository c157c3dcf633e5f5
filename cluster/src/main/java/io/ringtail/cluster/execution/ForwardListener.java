package io.ringtail.cluster.execution;

/** Is told how a command ended that another node was to carry out. Called on the loop that has sent it. */
@FunctionalInterface
public interface ForwardListener {
    /** The reply in the client's protocol, valid until this returns; a {@code TIMEOUT} error if none has come. */
    void replied(byte[] array, int offset, int size);
}
