package io.ringtail.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What one connection of the {@link LoadGenerator} sends, and how it counts the replies. A client does no I/O and
 * allocates nothing for a request. Confined to the generator's thread.
 */
public interface Client {
    /** The capacity that the buffer given to {@link #scan} needs. */
    int readBufferBytes();

    /** Returns the next {@code count} requests. The buffer is valid until the next call. */
    ByteBuffer next(int count);

    /**
     * Consumes replies from {@code in}, and returns how many of the {@code awaited} requests they have completed.
     *
     * @throws IOException when the bytes cannot be replies to these requests
     */
    int scan(ByteBuffer in, int awaited) throws IOException;

    /** How many replies have said that there is no such key. */
    long missing();
}
