package io.ringtail.server.peer;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.KeyAgreement;

/**
 * The X25519 key (RFC 7748) by which the other members know this node. Two nodes compute the same secret from their own
 * private key and the other's public key, and nobody who listens can. Safe for concurrent use.
 */
final class NodeKey {
    static final int SIZE = 32;

    private static final int CACHED_MAX = 4096;
    /** X25519 of a private key and this point is the public key. */
    private static final Public BASE_POINT = new Public(9L << 56, 0, 0, 0);

    /** The 32 bytes of a public key, in the order of the RFC. */
    record Public(long first, long second, long third, long fourth) {
        static Public read(ByteBuffer in) {
            return new Public(in.getLong(), in.getLong(), in.getLong(), in.getLong());
        }

        void write(ByteBuffer out) {
            out.putLong(first).putLong(second).putLong(third).putLong(fourth);
        }

        /** The bytes are little-endian, and the highest bit does not count. */
        private BigInteger coordinate() {
            ByteBuffer bytes = ByteBuffer.allocate(SIZE);
            for (long word : new long[] {fourth, third, second, first}) {
                bytes.putLong(Long.reverseBytes(word));
            }
            return new BigInteger(1, bytes.array()).clearBit(255);
        }
    }

    private final byte[] scalar;

    /** An agreement takes up to a millisecond, and two nodes have a connection for each of their loops. */
    private final Map<Public, byte[]> agreed = new ConcurrentHashMap<>();

    private NodeKey(byte[] scalar) {
        this.scalar = scalar;
    }

    static NodeKey random() {
        byte[] scalar = new byte[SIZE];
        new SecureRandom().nextBytes(scalar);
        return new NodeKey(scalar);
    }

    static NodeKey read(ByteBuffer in) {
        byte[] scalar = new byte[SIZE];
        in.get(scalar);
        return new NodeKey(scalar);
    }

    void write(ByteBuffer out) {
        out.put(scalar);
    }

    Public publicKey() {
        return Public.read(ByteBuffer.wrap(secretWith(BASE_POINT)));
    }

    /** @throws FrameException if the other key is one of the few that give everybody the same secret */
    byte[] secretWith(Public other) {
        if (agreed.size() >= CACHED_MAX) {
            agreed.clear();
        }
        return agreed.computeIfAbsent(other, this::agree);
    }

    private byte[] agree(Public other) {
        try {
            KeyFactory keys = KeyFactory.getInstance("X25519");
            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, scalar)));
            agreement.doPhase(
                    keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, other.coordinate())), true);
            return agreement.generateSecret();
        } catch (InvalidKeyException e) {
            throw new FrameException("a public key of small order");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("X25519 is missing", e);
        }
    }
}
