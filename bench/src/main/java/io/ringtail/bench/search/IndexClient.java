package io.ringtail.bench.search;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.protocol.client.ReplyDecoder;
import io.ringtail.protocol.client.ReplyLimits;
import io.ringtail.protocol.client.RequestEncoder;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * A connection that fills and searches the one index of a benchmark. A word of a command is a {@code byte[]}, or any
 * other object as its text. Confined to one thread at a time.
 */
public final class IndexClient implements Closeable {
    static final String INDEX = "bench";
    static final String PREFIX = "doc:";
    private static final int PIPELINE = 100;
    private static final int TIMEOUT_SECONDS = 120;
    private static final double RETRY_SECONDS = 0.01;

    /** The server has answered with an error. The connection can still be used. */
    static final class ErrorReplyException extends IOException {
        private static final long serialVersionUID = 1;

        ErrorReplyException(String text) {
            super(text);
        }
    }

    /** The reply to a search: how many documents match, and the numbers of those that were returned. */
    public record Found(long total, List<Integer> ids) {}

    private interface Attempt {
        long run() throws IOException;
    }

    private final Socket socket;
    private final ByteBuf requests = Unpooled.buffer();
    private final byte[] received = new byte[16 << 10];
    private final ReplyDecoder decoder = new ReplyDecoder(ReplyLimits.DEFAULT);

    public IndexClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
    }

    /** Creates the index over hashes. The words of the schema have blanks between them. */
    public void createIndex(String schema) throws IOException {
        call(List.of(("FT.CREATE " + INDEX + " ON HASH PREFIX 1 " + PREFIX + " SCHEMA " + schema).split(" ", -1)));
    }

    /** The command that sets fields of a document. */
    public static List<Object> hset(int id, Object... namesAndValues) {
        return Stream.concat(Stream.of("HSET", PREFIX + id), Stream.of(namesAndValues))
                .toList();
    }

    /** Sends the commands from the first number up to the second, which is excluded, in pipelines. */
    public void write(int from, int to, IntFunction<List<Object>> commands) throws IOException {
        for (int first = from; first < to; first += PIPELINE) {
            int count = Math.min(PIPELINE, to - first);
            for (int i = 0; i < count; i++) {
                encode(commands.apply(first + i));
            }
            exchange(count);
        }
    }

    public Found search(String query, Object... options) throws IOException {
        List<Reply> reply = elements(call(Stream.concat(Stream.of("FT.SEARCH", INDEX, query), Stream.of(options))
                .toList()));
        List<Integer> ids = new ArrayList<>();
        for (Reply element : reply) {
            if (element instanceof Reply.Bulk key) {
                ids.add(Integer.valueOf(key.text().substring(PREFIX.length())));
            }
        }
        return new Found(integer(reply.getFirst()), ids);
    }

    /** Searches for all documents until that succeeds, and returns their number. The indexer has then caught up. */
    public long awaitTotal() throws IOException {
        return retry(() -> search("*", "LIMIT", 0, 0).total());
    }

    /** Waits for the end of the scan that follows {@code FT.CREATE}. Until then a search may answer with a part. */
    public void awaitFirstIndexing() throws IOException {
        retry(() -> {
            if (info("indexing") != 0) {
                throw new ErrorReplyException("the first indexing has not ended");
            }
            return 0;
        });
    }

    private static long retry(Attempt attempt) throws IOException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return attempt.run();
            } catch (ErrorReplyException e) {
                if (Testbed.secondsSince(startNanos) > TIMEOUT_SECONDS) {
                    throw e;
                }
                RepeatedTask.pause(RETRY_SECONDS);
            }
        }
    }

    /** An integer of {@code FT.INFO}. */
    public long info(String name) throws IOException {
        List<Reply> reply = elements(call(List.of("FT.INFO", INDEX)));
        for (int i = 0; i < reply.size(); i += 2) {
            if (reply.get(i).equals(new Reply.SimpleString(name))
                    || reply.get(i).equals(new Reply.Bulk(bytes(name)))) {
                return integer(reply.get(i + 1));
            }
        }
        throw new IOException("FT.INFO has no " + name);
    }

    long keyCount() throws IOException {
        return integer(call(List.of("DBSIZE")));
    }

    Reply call(List<?> command) throws IOException {
        encode(command);
        return exchange(1).getFirst();
    }

    private void encode(List<?> command) {
        RequestEncoder.encode(requests, command.stream().map(IndexClient::bytes).toList());
    }

    private static byte[] bytes(Object word) {
        return word instanceof byte[] bytes ? bytes : word.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Reads all replies before it reports an error among them, so that the next request meets its own reply. */
    private List<Reply> exchange(int count) throws IOException {
        requests.readBytes(socket.getOutputStream(), requests.readableBytes()).clear();
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < count) {
            replies.add(nextReply());
        }
        for (Reply reply : replies) {
            if (reply instanceof Reply.Failure failure) {
                throw new ErrorReplyException(failure.text());
            }
        }
        return replies;
    }

    private Reply nextReply() throws IOException {
        try {
            Reply reply;
            while ((reply = decoder.next()) == null) {
                int size = socket.getInputStream().read(received);
                if (size < 0) {
                    throw new IOException("the server has closed the connection");
                }
                decoder.feed(Unpooled.wrappedBuffer(received, 0, size));
            }
            return reply;
        } catch (ProtocolException e) {
            throw new IOException("the server has sent what is no reply", e);
        }
    }

    static List<Reply> elements(Reply reply) throws IOException {
        if (reply instanceof Reply.Array array) {
            return array.elements();
        }
        throw new IOException("an array was expected, not " + reply);
    }

    static long integer(Reply reply) throws IOException {
        if (reply instanceof Reply.Int number) {
            return number.value();
        }
        throw new IOException("an integer was expected, not " + reply);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
