package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.replication.CommitWay.Earliest;
import io.ringtail.cluster.replication.CommitWay.Payload;
import io.ringtail.cluster.replication.EntryListener.Fate;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.StampSource;
import io.ringtail.cluster.stamp.TrustedReads;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.WriteKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Draft}s of one turn that share a {@link Proposal}. It does not change once that turn has ended. Confined to
 * its loop.
 */
final class DraftBatch {
    private sealed interface Entries {}

    /** The batch takes further entries, into a borrowed writer. */
    private record Open(MessageWriter writer) implements Entries {}

    private record Sealed(byte[] body) implements Entries {}

    final long id;
    final Shards shards;
    /** Null when its shards have different replicas. */
    final @Nullable Council council;

    final @Nullable ConsistencyLevel level;
    final Earliest earliest;

    final List<Proposed> parts = new ArrayList<>();
    final List<RequestTrace> traces = new ArrayList<>();
    final List<StampSource> stampSources = new ArrayList<>();
    final TrustedReads reads = new TrustedReads();

    private Entries entries;
    private Payload payload = Payload.RECORDS;
    private WriteKind kind;
    private boolean isPlain = true;
    private long oldestHlc = Long.MAX_VALUE;
    private int entryCount;
    private int commandCount;

    DraftBatch(long id, Draft first, MessageWriter writer) {
        this.id = id;
        entries = new Open(writer.writeTagged(LogEntry.HOLD, 0, 0));
        shards = first.shards;
        council = first.council;
        level = first.level;
        earliest = first.earliest;
        kind = first.kind;
    }

    boolean takes(Draft entry, boolean keepsKindsApart) {
        // Reads of the keys of a proposal wait until all of it is stored, which takes long for chunks.
        return entries instanceof Open
                && (!keepsKindsApart || entry.kind == kind)
                && chunks() == null
                && entry.earliest == earliest
                && entry.shards == shards
                && Objects.equals(entry.council, council)
                && (earliest == Earliest.ON_ACCEPTANCE || Objects.equals(entry.level, level));
    }

    void add(Draft entry, EntryListener listener) {
        entry.appendTo(writer());
        oldestHlc = Math.min(oldestHlc, entry.oldestHlc);
        kind = kind.and(entry.kind);
        payload = payload.with(entry.payload);
        isPlain &= entry.isPlain;
        for (int i = 0; i < entry.stamps.size(); i++) {
            stampSources.add(entry.stamps.get(i));
        }
        reads.addAll(entry.reads);
        parts.add(new Proposed(listener, entryCount, entry.entryCount, entry.oldestHlc != Long.MAX_VALUE));
        entryCount += entry.entryCount;
        commandCount += listener.commandCount();
        if (listener.group().trace() instanceof RequestTrace trace) {
            traces.add(trace);
        }
    }

    int size() {
        return writer().size();
    }

    private MessageWriter writer() {
        return switch (entries) {
            case Open(MessageWriter writer) -> writer;
            case Sealed _ -> throw new IllegalStateException("the batch of proposal " + id + " is sealed");
        };
    }

    /** Takes no further entries, and gives its writer back, so that the next batch of this turn need not grow one. */
    void seal(Consumer<MessageWriter> lender) {
        byte[] ignored = sealedBody(lender);
    }

    private byte[] sealedBody(Consumer<MessageWriter> lender) {
        return switch (entries) {
            case Sealed(byte[] body) -> body;
            case Open(MessageWriter borrowed) -> {
                byte[] body = borrowed.toByteArray();
                entries = new Sealed(body);
                lender.accept(borrowed);
                yield body;
            }
        };
    }

    byte[] toBody(long nowHlc, Consumer<MessageWriter> lender) {
        byte[] body = sealedBody(lender);
        ByteBuffer.wrap(body)
                .put(hasChanges() ? LogEntry.HOLD : LogEntry.CHECK)
                .putLong(LogEntry.OLDEST_OFFSET, oldestHlc)
                .putLong(LogEntry.NEWEST_OFFSET, nowHlc);
        return body;
    }

    boolean hasChanges() {
        return oldestHlc != Long.MAX_VALUE;
    }

    /** Whether all its levels ask for a majority and no more. */
    boolean isPlain() {
        return isPlain;
    }

    Payload payload() {
        return payload;
    }

    WriteKind kind() {
        return kind;
    }

    int commandCount() {
        return commandCount;
    }

    @Nullable
    Chunks chunks() {
        return parts.getFirst().listener().chunks();
    }

    void trace(long memberId, String step, String detail) {
        for (int i = 0; i < traces.size(); i++) {
            traces.get(i).note(memberId, step, detail);
        }
    }

    /** Tells all commands of the same fate. */
    void end(Proposing shared, Fate fate, @Nullable Failure failure) {
        shared.pendingEntries -= parts.size();
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).listener().ended(fate, failure);
        }
    }
}
