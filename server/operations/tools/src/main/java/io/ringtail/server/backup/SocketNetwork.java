package io.ringtail.server.backup;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** The real network and the real time. Immutable. */
final class SocketNetwork implements BackupNetwork {
    @Override
    public Line connect(Endpoint endpoint) throws IOException {
        RemoteServer server = RemoteServer.connect(endpoint);
        return new Line() {
            @Override
            public Reply ask(Object... words) throws IOException {
                return server.ask(words);
            }

            @Override
            public void close() throws IOException {
                server.close();
            }
        };
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void pause(long nanos) {
        LockSupport.parkNanos(nanos);
    }
}
