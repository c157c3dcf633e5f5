package io.ringtail.bench.mixes;

import io.ringtail.bench.load.Client;
import io.ringtail.bench.load.LoadGenerator;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import io.ringtail.bench.mixes.Mix.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that draws its operations from a mix. It walks through RESP2 replies of any shape without building them, and
 * counts every error, also one inside the reply to {@code EXEC}. The operations of a batch are complete when its last
 * reply is. Confined to the generator's thread.
 */
final class MixClient implements Client {
    /** Where a client waits for a replica. Redis needs that to keep a write as safe as a cluster of Ringtail does. */
    enum Waiting {
        NEVER,
        AFTER_EACH_WRITE,
        AFTER_EACH_BATCH
    }

    private static final int READ_BUFFER_BYTES = 128 << 10;
    private static final int DRAWS_MAX = 100_000;
    private static final Template WAIT = new Template("WAIT 1 0");

    private final Operation[] operations;
    private final long totalWeight;
    private final Waiting waiting;
    private final Draws draws;
    private final ErrorTally errors;
    private final ByteBuffer out;

    /** Replies, and elements of arrays, whose first line has not come yet. */
    private long owed;

    /** The rest of the bulk string that is being read, with its line end. */
    private long bytesToSkip;

    private long missing;

    /** The slots that a client in cluster mode sends to its node; null for a plain client. */
    private @Nullable BitSet slots;

    MixClient(List<Operation> operations, int pipeline, Waiting waiting, Draws draws, ErrorTally errors) {
        this.operations = operations.toArray(Operation[]::new);
        this.totalWeight = operations.stream().mapToLong(Operation::count).sum();
        this.waiting = waiting;
        this.draws = draws;
        this.errors = errors;
        int sizeMax = operations.stream()
                .mapToInt(operation -> operation.template().sizeMax())
                .max()
                .orElseThrow();
        this.out = ByteBuffer.allocateDirect(Math.multiplyExact(pipeline, sizeMax + WAIT.sizeMax()));
    }

    /**
     * Sends operations to servers that need no {@code WAIT}.
     *
     * @throws IOException when a reply was an error
     */
    static LoadResult run(int[] ports, Extent extent, List<Operation> operations, Draws draws) throws IOException {
        ErrorTally errors = new ErrorTally();
        LoadResult result = run(ports, extent, operations, draws, errors);
        errors.requireNone("the server");
        return result;
    }

    /** The same, but error replies are only counted. */
    static LoadResult run(int[] ports, Extent extent, List<Operation> operations, Draws draws, ErrorTally errors)
            throws IOException {
        return LoadGenerator.run(
                ports, extent, _ -> new MixClient(operations, extent.pipeline(), Waiting.NEVER, draws, errors));
    }

    /** From now on it leaves out the operations whose first key is in another slot. */
    MixClient onlyIn(@Nullable BitSet ofNode) {
        slots = ofNode;
        return this;
    }

    @Override
    public int readBufferBytes() {
        return READ_BUFFER_BYTES;
    }

    @Override
    public ByteBuffer next(int count) {
        out.clear();
        boolean hasWritten = false;
        for (int i = 0; i < count; i++) {
            Operation operation = appendOperation();
            hasWritten |= operation.writes();
            if (operation.writes() && waiting == Waiting.AFTER_EACH_WRITE) {
                append(WAIT);
            }
        }
        if (hasWritten && waiting == Waiting.AFTER_EACH_BATCH) {
            append(WAIT);
        }
        return out.flip();
    }

    private Operation appendOperation() {
        int start = out.position();
        for (int attempt = 0; attempt < DRAWS_MAX; attempt++) {
            Operation operation = draw();
            boolean isWhole = operation.template().expandIn(slots, draws, out.position(start));
            draws.endOperation();
            if (isWhole) {
                owed += operation.template().commandCount();
                return operation;
            }
        }
        throw new IllegalArgumentException("the mix has too few keys for clients in cluster mode");
    }

    private Operation draw() {
        int index = 0;
        for (long rest = draws.below(totalWeight); rest >= operations[index].count(); index++) {
            rest -= operations[index].count();
        }
        return operations[index];
    }

    private void append(Template template) {
        template.expand(draws, out);
        owed += template.commandCount();
    }

    @Override
    public int scan(ByteBuffer in, int awaited) throws IOException {
        int at = in.position();
        int limit = in.limit();
        while (true) {
            int skipped = (int) Math.min(bytesToSkip, limit - at);
            bytesToSkip -= skipped;
            at += skipped;
            int lineFeed = at;
            while (lineFeed < limit && in.get(lineFeed) != '\n') {
                lineFeed++;
            }
            if (lineFeed == limit) {
                break;
            }
            readLine(in, at, lineFeed - 1);
            at = lineFeed + 1;
        }
        if (limit - at >= READ_BUFFER_BYTES) {
            throw new IOException("a line of a reply has more than " + READ_BUFFER_BYTES + " bytes");
        }
        in.position(at);
        return owed == 0 && bytesToSkip == 0 ? awaited : 0;
    }

    private void readLine(ByteBuffer in, int start, int end) throws IOException {
        if (owed-- == 0) {
            throw new IOException("more replies than requests");
        }
        byte type = in.get(start);
        switch (type) {
            case '+', ':' -> {}
            case '-' -> errors.add(in, start + 1, end);
            case '$', '*' -> {
                if (in.get(start + 1) == '-') {
                    missing++;
                } else if (type == '$') {
                    bytesToSkip = length(in, start + 1, end) + 2;
                } else {
                    owed += length(in, start + 1, end);
                }
            }
            default -> throw new IOException("a reply begins with the byte " + type);
        }
    }

    private static long length(ByteBuffer in, int start, int end) throws IOException {
        long length = 0;
        for (int at = start; at < end; at++) {
            int digit = in.get(at) - '0';
            if (digit < 0 || digit > 9) {
                throw new IOException("the length of a reply is not a number");
            }
            length = 10 * length + digit;
        }
        return length;
    }

    @Override
    public long missing() {
        return missing;
    }
}
