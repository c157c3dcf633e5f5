package io.ringtail.server.backup;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import java.io.Closeable;
import java.io.IOException;

/**
 * How a {@link BackupRun} reaches nodes and lets time pass: over sockets, or in a simulation. Confined to one thread.
 */
public interface BackupNetwork {
    /** A client's connection to one node. */
    interface Line extends Closeable {
        /** Runs one command. An error reply is returned. */
        Reply ask(Object... words) throws IOException;
    }

    Line connect(Endpoint endpoint) throws IOException;

    long nanoTime();

    void pause(long nanos);
}
