package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.transport.TransportListener;
import io.ringtail.engine.record.Record;

/** Takes the records and versions that replicas answer with into their reads. Confined to the loop. */
final class ReadAnswers {
    private static final int KEPT_RECORD_BYTES = TransportListener.BORROWED_BYTES;

    private final Reads reads;
    private Record record = new Record();

    ReadAnswers(Reads reads) {
        this.reads = reads;
    }

    /** The record to read the next answer into. Call {@link #letGo} afterwards. */
    Record scratch() {
        return record;
    }

    /**
     * The record has been merged: what it held is not kept when it is large, be it its own array or that of a message.
     */
    void letGo() {
        if (record.size() > KEPT_RECORD_BYTES) {
            record = new Record();
        }
    }

    void answered(ReadOperation operation, int candidate, Record answer) {
        if (operation.repairing) {
            // What is being written to those who are behind, and answered then, stays what it is.
            operation.noteAnswer(candidate);
            return;
        }
        try {
            operation.merge.add(answer, answer.size() > KEPT_RECORD_BYTES);
        } catch (OutOfMemoryError e) {
            reads.giveUp(operation, operation.uses);
            return;
        }
        operation.gave(candidate, answer);
        traceAnswer(operation, candidate, "record");
    }

    void answered(ReadOperation operation, int candidate, Digest answer) {
        operation.noteAnswer(candidate);
        if (!operation.repairing) {
            operation.digests[candidate].copy(answer);
            traceAnswer(operation, candidate, "version");
        }
    }

    private static void traceAnswer(ReadOperation operation, int candidate, String what) {
        if (operation.trace != null) {
            Digest answer = operation.digests[candidate];
            operation.trace.note(
                    operation.candidates[candidate], what, RequestTrace.version(answer.hlc(), answer.actor()));
        }
    }
}
