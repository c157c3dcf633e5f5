package io.ringtail.server.conversation;

import io.ringtail.protocol.ProtocolLimits;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import java.util.List;

/**
 * What one client may cost, kept up to date with the configuration. Safe for concurrent use: each number is one
 * volatile read.
 */
public final class Limits {
    /** Bytes of replies a client may have pending before it has authenticated. */
    static final long UNAUTHENTICATED_OUTPUT_BYTES = 1 << 20;

    /** Bytes that a subscriber may leave unread: at any moment, and for a while. */
    record OfSubscribers(long hardBytes, long softBytes, long softMillis) {}

    private volatile OfSubscribers ofSubscribers = new OfSubscribers(Long.MAX_VALUE, 0, 0);
    private volatile ProtocolLimits protocol = ProtocolLimits.DEFAULT;
    private volatile long outputBytes;
    private volatile long idleMillis;
    private final int valueBytesMax;

    /** @param valueBytesMax of the largest value that can be read again */
    public Limits(Configuration configuration, int valueBytesMax) {
        this.valueBytesMax = valueBytesMax;
        configuration.whenChanged(Settings.PROTO_MAX_BULK_LEN, this::readProtocol);
        configuration.whenChanged(Settings.CLIENT_QUERY_BUFFER_LIMIT, this::readProtocol);
        configuration.whenChanged(
                Settings.CLIENT_OUTPUT_BUFFER_LIMIT, settings -> outputBytes = settings.outputLimitBytes("normal"));
        configuration.whenChanged(Settings.CLIENT_OUTPUT_BUFFER_LIMIT, this::readSubscribers);
        configuration.whenChanged(Settings.TIMEOUT, settings -> idleMillis = settings.number(Settings.TIMEOUT) * 1000);
    }

    private void readProtocol(Configuration settings) {
        protocol = new ProtocolLimits(
                ProtocolLimits.DEFAULT.maxArguments(),
                settings.integer(Settings.PROTO_MAX_BULK_LEN),
                ProtocolLimits.DEFAULT.maxInlineBytes(),
                settings.number(Settings.CLIENT_QUERY_BUFFER_LIMIT),
                valueBytesMax);
    }

    private void readSubscribers(Configuration settings) {
        List<String> words = settings.words(Settings.CLIENT_OUTPUT_BUFFER_LIMIT);
        int at = words.indexOf("pubsub");
        ofSubscribers = new OfSubscribers(
                settings.outputLimitBytes("pubsub"),
                Long.parseLong(words.get(at + 2)),
                Long.parseLong(words.get(at + 3)) * 1000);
    }

    /** What an authenticated client's requests may bring. */
    ProtocolLimits protocol() {
        return protocol;
    }

    /** Bytes of replies a client may leave unread. */
    long outputBytes() {
        return outputBytes;
    }

    OfSubscribers ofSubscribers() {
        return ofSubscribers;
    }

    /** How long a client may say nothing; 0: for ever. */
    long idleMillis() {
        return idleMillis;
    }
}
