package io.ringtail.server.messaging;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Message;
import io.ringtail.server.session.Topic;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes what is pushed to clients: an array in RESP2, a push in RESP3. Pure. */
public final class Pushes {
    private Pushes() {}

    /** What a writer writes, as bytes. */
    public static byte[] encode(int protocolVersion, Consumer<ReplyWriter> writing) {
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(protocolVersion);
        writing.accept(out);
        return out.takeBytes();
    }

    /** A message as it goes to those who have subscribed to a topic. */
    static void write(ReplyWriter out, Topic subscribed, Message message) {
        if (subscribed.kind() == Topic.Kind.PATTERN) {
            out.pushHeader(4);
            out.bulk("pmessage");
            out.bulk(Topic.bytes(subscribed.name()));
        } else {
            out.pushHeader(3);
            out.bulk(subscribed.kind() == Topic.Kind.CHANNEL ? "message" : "smessage");
        }
        out.bulk(Topic.bytes(message.topic().name()));
        out.bulk(message.body());
    }

    /** Null keys stand for all. */
    static byte[] invalidation(int protocolVersion, @Nullable Collection<String> keys) {
        return encode(protocolVersion, out -> {
            if (protocolVersion == 3) {
                out.pushHeader(2);
                out.bulk("invalidate");
            } else {
                out.pushHeader(3);
                out.bulk("message");
                out.bulk("__redis__:invalidate");
            }
            if (keys == null) {
                out.nullBulk();
            } else {
                out.arrayHeader(keys.size());
                keys.forEach(key -> out.bulk(Topic.bytes(key)));
            }
        });
    }

    static byte[] brokenRedirect(long clientId) {
        return encode(3, out -> {
            out.pushHeader(2);
            out.bulk("tracking-redir-broken");
            out.integer(clientId);
        });
    }
}
