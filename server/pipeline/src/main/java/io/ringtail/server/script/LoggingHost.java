package io.ringtail.server.script;

import io.ringtail.lua.Host;
import io.ringtail.protocol.Printable;
import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A host whose scripts write to the server's log. By itself it serves code that is only compiled or loaded. */
public interface LoggingHost extends Host {
    int LINE_CHARS_MAX = 1024;

    @Override
    default ByteBuffer call(Request command, int protocolVersion) {
        throw new IllegalStateException("code that is being loaded calls a command");
    }

    @Override
    default void log(int level, String message) {
        Logger log = LoggerFactory.getLogger(Scripts.class);
        // The log of an embedded node has the layout of its program, which escapes nothing.
        String line = Printable.line(message.substring(0, Math.min(message.length(), LINE_CHARS_MAX)));
        switch (level) {
            case 3 -> log.warn("script: {}", line);
            case 2 -> log.info("script: {}", line);
            default -> log.debug("script: {}", line);
        }
    }
}
