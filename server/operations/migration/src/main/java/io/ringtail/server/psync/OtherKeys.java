package io.ringtail.server.psync;

import java.io.IOException;

/** The keys that must not wait while one large key is read or sent. Confined to the follower's thread. */
interface OtherKeys {
    /** Sends the next batch of small keys, and takes some steps of large collections. */
    void send() throws IOException;

    /** The large key was among them: it has been deleted, or has been sent as a small key. */
    final class OvertakenException extends IOException {}
}
