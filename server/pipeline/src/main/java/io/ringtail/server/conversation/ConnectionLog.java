package io.ringtail.server.conversation;

import io.ringtail.protocol.ProtocolException;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.session.Session;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator why a conversation has ended badly. Safe for concurrent use. */
final class ConnectionLog {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LOG);

    private ConnectionLog() {}

    static void noMemory(Session session) {
        WARNINGS.warn("closed {}: there is no memory for what it sends", session.peer());
    }

    static void protocolError(EventLoopContext loop, Session session, ProtocolException error) {
        loop.services.metrics().protocolErrors.increment();
        if (error.isQueryBufferFull()) {
            loop.services.metrics().queryLimitDisconnections.increment();
        }
        WARNINGS.warn("protocol error from {}: {}", session.peer(), String.valueOf(error.getMessage()));
    }

    static void failed(Session session, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("connection of {} broke: {}", session.peer(), cause.toString());
        } else {
            LOG.error("connection of {} failed", session.peer(), cause);
        }
    }
}
