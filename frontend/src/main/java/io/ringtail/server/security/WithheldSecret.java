package io.ringtail.server.security;

import io.ringtail.cluster.message.MessageWriter;
import java.util.Arrays;

/**
 * Says in the users of a backup that the cluster had a {@code cluster-secret}, without telling the secret. The mark is
 * an entry for that secret with an empty text, which a node reads as no secret. Pure.
 */
public final class WithheldSecret {
    private WithheldSecret() {}

    /** @param users the content of a file of users, without the cluster secret */
    public static byte[] mark(byte[] users) {
        MessageWriter out = new MessageWriter().beginBare();
        new Credential(Credential.CLUSTER_SECRET, 0, "").write(out.writeBoolean(false));
        byte[] entry = out.toByteArray();
        byte[] marked = Arrays.copyOf(users, users.length + entry.length);
        System.arraycopy(entry, 0, marked, users.length, entry.length);
        return marked;
    }

    public static boolean isMarked(byte[] users) {
        return Credentials.decode(users).configured().containsKey(Credential.CLUSTER_SECRET);
    }
}
