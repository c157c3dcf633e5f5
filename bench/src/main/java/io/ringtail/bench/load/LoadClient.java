package io.ringtail.bench.load;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A client that sends the one command of a {@link Load}. Confined to the generator's thread. */
final class LoadClient implements Client {
    private static final int MIN_READ_BYTES = 16 << 10;
    private static final int MAX_READ_BYTES = 256 << 10;

    private final Load load;
    private final RequestBatch batch;
    private final ReplyScanner replies;

    LoadClient(Load load, long seed, int index) {
        this.load = load;
        this.batch = new RequestBatch(load, seed, index);
        this.replies = new ReplyScanner(load);
    }

    @Override
    public int readBufferBytes() {
        int replyBytes = load.valueBytes() + 32;
        return Math.max(replyBytes, Math.clamp((long) load.pipeline() * replyBytes, MIN_READ_BYTES, MAX_READ_BYTES));
    }

    @Override
    public ByteBuffer next(int count) {
        return batch.next(count, load.clients());
    }

    @Override
    public int scan(ByteBuffer in, int awaited) throws IOException {
        return replies.scan(in, awaited);
    }

    @Override
    public long missing() {
        return replies.missing();
    }
}
