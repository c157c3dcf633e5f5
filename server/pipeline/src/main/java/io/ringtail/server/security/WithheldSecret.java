package io.ringtail.server.security;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;

/**
 * Says in the users of a backup that the cluster had a {@code cluster-secret}, without telling the secret. The mark is
 * an entry for that secret with an empty text, which a node reads as no secret. Pure.
 */
public final class WithheldSecret {
    private WithheldSecret() {}

    /** The content of the file of users, for a backup. No client is told {@code cluster-secret}. */
    public static byte[] withhold(byte[] file, boolean hasSecret) {
        MessageWriter out = new MessageWriter().beginBare();
        for (MessageReader in = new MessageReader().wrap(file, 0, file.length); in.remaining() > 0; ) {
            int layer = in.readByte();
            Credential entry = Credential.read(in);
            if (!entry.name().equals(Credential.CLUSTER_SECRET)) {
                entry.write(out.writeByte(layer));
            }
        }
        if (hasSecret) {
            new Credential(Credential.CLUSTER_SECRET, 0, "").write(out.writeBoolean(false));
        }
        return out.toByteArray();
    }

    public static boolean isMarked(byte[] users) {
        return Credentials.decode(users).configured().containsKey(Credential.CLUSTER_SECRET);
    }
}
