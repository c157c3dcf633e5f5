package io.ringtail.server.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the secret of a handshake. After a change two are valid, and a node that was down knows only the previous
 * one. So a node that has refused one secret is offered the other. Safe for concurrent use.
 */
final class PeerSecrets {
    private static final int NODES_MAX = 4096;

    private final Supplier<List<String>> valid;
    private final Map<Long, String> lastRefused = new ConcurrentHashMap<>();

    /** @param valid the current secret, empty for none, and perhaps the previous one */
    PeerSecrets(Supplier<List<String>> valid) {
        this.valid = valid;
    }

    boolean isRequired() {
        return !valid.get().getFirst().isEmpty();
    }

    String toProve(long nodeId) {
        List<String> secrets = valid.get();
        return secrets.getFirst().equals(lastRefused.get(nodeId)) ? secrets.getLast() : secrets.getFirst();
    }

    void refused(long nodeId, String secret) {
        if (lastRefused.size() >= NODES_MAX) {
            lastRefused.clear();
        }
        lastRefused.put(nodeId, secret);
    }

    /** The secret that a connecting node has proved; null if none. */
    @Nullable String proved(long nodeId, byte[] proof, byte[] hello, byte[] challenge) {
        List<String> secrets = valid.get();
        for (String secret : secrets) {
            if (Handshake.equal(Handshake.proofOfConnecting(secret, hello, challenge), proof)) {
                if (secret.equals(secrets.getFirst())) {
                    lastRefused.remove(nodeId);
                } else {
                    refused(nodeId, secrets.getFirst());
                }
                return secret;
            }
        }
        return null;
    }
}
