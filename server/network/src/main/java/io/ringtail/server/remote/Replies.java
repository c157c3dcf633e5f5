package io.ringtail.server.remote;

import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.List;

/** Takes replies apart. A reply of another shape than expected is an {@link IOException}. Pure. */
public final class Replies {
    private Replies() {}

    public static long number(Reply reply) throws IOException {
        return as(Reply.Int.class, reply).value();
    }

    public static byte[] bytes(Reply reply) throws IOException {
        return as(Reply.Bulk.class, reply).bytes();
    }

    public static String text(Reply reply) throws IOException {
        return reply instanceof Reply.SimpleString simple ? simple.text() : as(Reply.Bulk.class, reply).text();
    }

    public static List<Reply> list(Reply reply) throws IOException {
        return as(Reply.Array.class, reply).elements();
    }

    public static Reply element(Reply reply, int index) throws IOException {
        if (index >= list(reply).size()) {
            throw new IOException("the server's reply has too few elements");
        }
        return list(reply).get(index);
    }

    private static <T> T as(Class<T> shape, Reply reply) throws IOException {
        if (!shape.isInstance(reply)) {
            throw new IOException("the server answers " + (reply instanceof Reply.Failure failure
                    ? failure.text()
                    : reply.getClass().getSimpleName() + " in place of " + shape.getSimpleName()));
        }
        return shape.cast(reply);
    }
}
