package io.ringtail.server.command.admin;

import io.ringtail.server.session.Session;
import io.ringtail.server.session.WatchedKey;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** How many clients watch keys, and how many different keys they watch. Immutable. */
record WatchedKeys(int clientCount, int keyCount) {

    /** From any thread. A key that a client adds meanwhile may be missed. */
    static WatchedKeys of(Collection<Session> sessions) {
        int clients = 0;
        Set<List<Object>> keys = new HashSet<>();
        for (Session session : sessions) {
            // An iterator would fail if the client's thread added to the list. A copy may only have holes.
            Object[] watched = session.watched().toArray();
            clients += watched.length > 0 ? 1 : 0;
            for (Object each : watched) {
                if (each instanceof WatchedKey key) {
                    keys.add(List.of(key.database(), ByteBuffer.wrap(key.key())));
                }
            }
        }
        return new WatchedKeys(clients, keys.size());
    }
}
