package io.ringtail.server.migration;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.Closeable;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Asks the source of an import how far its stream of commands has come. Confined to one thread. */
final class SourceOffset implements Closeable {

    private static final Pattern OF_REDIS = Pattern.compile("master_repl_offset:(\\d{1,18})");

    private final Endpoint source;
    private final boolean isRingtail;
    private @Nullable RemoteServer asked;
    private long leftOut;

    /** Fails early for a source that cannot be followed. */
    SourceOffset(Endpoint source) throws IOException {
        this.source = source;
        String info = Replies.text(call("INFO", "replication"));
        isRingtail = info.lines().anyMatch(line -> line.startsWith("followers:"));
        long ignored = offsetIn(info);
    }

    boolean isRingtail() {
        return isRingtail;
    }

    /** What a Ringtail could not give, as of the last question. */
    long leftOut() {
        return leftOut;
    }

    /**
     * An offset behind all writes that the source has acknowledged by now. Null if a Ringtail cannot tell it yet,
     * because it is still sending them.
     *
     * @param history the replication id. A Ringtail has one for each follower
     */
    @Nullable
    Long ask(String history) throws IOException {
        if (!isRingtail) {
            return offsetIn(Replies.text(call("INFO", "replication")));
        }
        Reply reply = call("RT.OFFSET", history);
        if (reply instanceof Reply.Nil) {
            return null;
        }
        leftOut = Replies.number(Replies.element(reply, 1));
        return Replies.number(Replies.element(reply, 0));
    }

    private long offsetIn(String info) throws IOException {
        Matcher offset = OF_REDIS.matcher(info);
        if (!offset.find()) {
            close();
            throw new IOException(source + " tells no replication offset: it has to be Redis 2.8 or later");
        }
        return Long.parseLong(offset.group(1));
    }

    private Reply call(Object... words) throws IOException {
        boolean isNew = asked == null;
        RemoteServer server = asked == null ? RemoteServer.connect(source) : asked;
        asked = server;
        try {
            return server.call(words);
        } catch (IOException e) {
            close();
            if (isNew) {
                throw e;
            }
            // The source may have closed the connection because it was idle.
            return call(words);
        }
    }

    @Override
    public void close() throws IOException {
        if (asked != null) {
            asked.close();
            asked = null;
        }
    }
}
