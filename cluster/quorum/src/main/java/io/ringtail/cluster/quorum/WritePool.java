package io.ringtail.cluster.quorum;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.memory.MemoryShare;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.quorum.WriteBody.Chunk;
import io.ringtail.cluster.quorum.WriteBody.Form;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.util.ArrayDeque;

/**
 * Recycles write operations and the chunks that their bodies lie in, and counts the memory of those under way. Confined
 * to the loop; any thread may read the counts.
 */
final class WritePool {
    /** About what a write under way takes beside its record. */
    static final int OPERATION_BYTES = 600;

    private static final int MAX_POOLED = 1024;
    private static final int MAX_POOLED_CHUNKS = 16;
    private static final int CHUNK_BYTES = 64 * 1024;
    private static final int KEPT_CHUNK_BYTES = 4 * CHUNK_BYTES;

    private final ArrayDeque<WriteOperation> operations = new ArrayDeque<>();
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
    private final MemoryShare memory;
    private Chunk current = new Chunk(false);
    private long pendingBytes;
    private long pendingCount;

    WritePool(MemoryBudget budget) {
        memory = new MemoryShare(budget);
        current.writer.begin(MessageType.WRITE);
    }

    long pendingBytes() {
        return pendingBytes;
    }

    long pendingCount() {
        return pendingCount;
    }

    WriteOperation take(Key key, Record record) {
        WriteOperation operation = operations.isEmpty() ? new WriteOperation() : operations.poll();
        encode(operation.body, key, record);
        pendingCount++;
        return operation;
    }

    WriteOperation take(Key key, ValuePatch patch) {
        WriteOperation operation = operations.isEmpty() ? new WriteOperation() : operations.poll();
        Chunk chunk = sharedChunk();
        int offset = chunk.writer.size();
        chunk.writer.writeKey(key).writePatch(patch);
        retain(operation.body, chunk, offset, Form.PATCH);
        pendingCount++;
        return operation;
    }

    /** Replaces the content of a body. The record must not be a slice of the old content. */
    void encode(WriteBody body, Key key, Record record) {
        release(body);
        Chunk chunk = record.size() < Outbox.MESSAGE_BYTES ? sharedChunk() : ownMessage();
        int offset = chunk.writer.size();
        chunk.writer.writeKey(key).writeRecord(record);
        retain(body, chunk, offset, record.isCausal() ? Form.CAUSAL_STATE : Form.VERSION);
    }

    void recycle(WriteOperation operation) {
        release(operation.body);
        pendingCount--;
        operation.clear();
        if (operations.size() < MAX_POOLED) {
            operations.add(operation);
        }
    }

    /** A large record is encoded inside its message, so that it is not copied for each replica. */
    private static Chunk ownMessage() {
        Chunk chunk = new Chunk(true);
        Outbox.begin(chunk.writer, MessageType.WRITE);
        chunk.writer.writeByte(0);
        return chunk;
    }

    private Chunk sharedChunk() {
        if (current.writer.size() >= CHUNK_BYTES) {
            current = chunks.isEmpty() ? new Chunk(false) : chunks.poll();
            current.writer.begin(MessageType.WRITE);
        }
        return current;
    }

    private void retain(WriteBody body, Chunk chunk, int offset, Form form) {
        body.retain(chunk, offset, form);
        pendingBytes += body.size();
        memory.add(OPERATION_BYTES + body.size());
    }

    private void release(WriteBody body) {
        if (body.isReleased()) {
            return;
        }
        Chunk chunk = body.chunk();
        pendingBytes -= body.size();
        memory.add(-OPERATION_BYTES - body.size());
        if (!body.release() || chunk.isMessage) {
            return;
        }
        if (chunk == current) {
            chunk.writer.begin(MessageType.WRITE);
        } else if (chunk.writer.bytes().length <= KEPT_CHUNK_BYTES && chunks.size() < MAX_POOLED_CHUNKS) {
            chunks.add(chunk);
        }
    }
}
