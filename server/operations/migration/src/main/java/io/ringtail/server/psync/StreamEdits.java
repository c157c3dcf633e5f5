package io.ringtail.server.psync;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.changes.RangeElement;
import io.ringtail.server.collection.StreamId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Changes a stream with its groups, consumers and pending entries. Confined to the follower's thread.
 *
 * <p>{@code XCLAIM} makes only an existing entry pending. So a new copy gets its groups in a first pass, while the
 * stream is empty and can take a placeholder of any id. Later, an element is <i>put off</i> if the follower lacks what
 * it refers to: the shadow gets a wrong hash for it, so the next pass finds it again.
 */
final class StreamEdits extends ElementEdits {

    static final byte GROUP = 1;

    private static final byte ENTRY = 0;
    private static final byte CONSUMER = 2;
    private static final byte PENDING = 3;
    private static final int LONG_SIZE = 0xFF;
    private static final int NAME_HEAP_BYTES = 160;

    private final Shadow shadow;

    // What the follower has:
    private final Map<ByteBuffer, Set<ByteBuffer>> consumersByGroup = new HashMap<>();
    private long length;
    private long entriesAdded;
    private StreamId lastId = StreamId.ZERO;
    private StreamId deletedId = StreamId.ZERO;

    private boolean isFirstPass = true;
    private long version;

    /** The version at the first step of this pass. */
    private OptionalLong passVersion = OptionalLong.empty();

    /** Whether this pass has removed a group or a consumer, and with it elements that the shadow still has. */
    private boolean hasRemovedOwner;

    /** The hash of a pending element without an entry, in this pass and in the one before; 0 if there is none. */
    private long orphanHash;

    private long formerOrphanHash;

    StreamEdits(byte[] key, Shadow shadow) {
        super(key);
        this.shadow = shadow;
        emit("XADD", key, "0-1", "", "");
        removePlaceholder();
    }

    private void removePlaceholder() {
        emit("XTRIM", key, "MAXLEN", 0);
        emit("XSETID", key, StreamId.ZERO);
    }

    @Override
    boolean beginStep(long current) {
        boolean isSound = !hasRemovedOwner || current == version;
        version = current;
        passVersion = OptionalLong.of(passVersion.orElse(current));
        return isSound;
    }

    @Override
    boolean endPass() {
        boolean isWhole = !isFirstPass && orphanHash == 0;
        formerOrphanHash = orphanHash;
        orphanHash = 0;
        isFirstPass = false;
        passVersion = OptionalLong.empty();
        hasRemovedOwner = false;
        return isWhole;
    }

    @Override
    long heapBytes() {
        return consumersByGroup.entrySet().stream()
                .flatMap(group -> Stream.concat(Stream.of(group.getKey()), group.getValue().stream()))
                .mapToLong(name -> NAME_HEAP_BYTES + name.limit())
                .sum();
    }

    @Override
    boolean apply(Hunk hunk) throws IOException {
        List<RangeElement> gone = hunk.gone();
        int trimmed = hunk.rank() > 0
                ? 0
                : (int) gone.stream().filter(each -> each.key()[0] == ENTRY).count();
        if (trimmed > 0) {
            length -= trimmed;
            emit("XTRIM", key, "MAXLEN", length);
        }
        gone.subList(trimmed, gone.size()).forEach(this::remove);
        for (int i = hunk.from(); i < hunk.to(); i++) {
            RangeElement element = hunk.range().get(i);
            Outcome outcome = switch (element.key()[0]) {
                case ENTRY ->
                    element.key().length == RangeElement.STREAM_SUMMARY_KEY_SIZE
                            ? putSummary(element.value())
                            : putEntry(element);
                case GROUP -> putGroup(element);
                case CONSUMER -> putConsumer(OfGroup.of(element));
                case PENDING -> putPending(element, hunk.range());
                default -> Outcome.IMPOSSIBLE;
            };
            if (outcome == Outcome.IMPOSSIBLE) {
                return false;
            } else if (outcome == Outcome.PUT_OFF) {
                hunk.range().set(i, new RangeElement(element.key(), element.value(), element.hash() + 1));
            }
        }
        return true;
    }

    private enum Outcome {
        SENT,
        PUT_OFF,
        IMPOSSIBLE
    }

    /** The key of a consumer or of a pending entry. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record OfGroup(byte[] group, byte[] rest) {
        static OfGroup of(RangeElement element) {
            ByteBuffer in = ByteBuffer.wrap(element.key()).position(1);
            return new OfGroup(RangeElement.sized(in), element.keyFrom(in.position()));
        }
    }

    private void remove(RangeElement element) {
        if (element.key()[0] == ENTRY) {
            gather("XDEL", StreamId.read(element.key(), 1));
            length--;
        } else if (element.key()[0] == GROUP) {
            emit("XGROUP", "DESTROY", key, element.keyFrom(1));
            consumersByGroup.remove(ByteBuffer.wrap(element.keyFrom(1)));
            hasRemovedOwner = true;
        } else {
            OfGroup name = OfGroup.of(element);
            Set<ByteBuffer> consumers = consumersByGroup.get(ByteBuffer.wrap(name.group));
            if (consumers != null && element.key()[0] == PENDING) {
                emit("XACK", key, name.group, StreamId.read(name.rest, 0));
            } else if (consumers != null && consumers.remove(ByteBuffer.wrap(name.rest))) {
                emit("XGROUP", "DELCONSUMER", key, name.group, name.rest);
                hasRemovedOwner = true;
            }
        }
    }

    private Outcome putEntry(RangeElement entry) {
        StreamId id = StreamId.read(entry.key(), 1);
        if (!lastId.isBefore(id)) {
            return Outcome.IMPOSSIBLE;
        }
        emit("XADD", key, id);
        for (ByteBuffer in = ByteBuffer.wrap(entry.value()); in.hasRemaining(); ) {
            int size = Byte.toUnsignedInt(in.get());
            byte[] word = new byte[size == LONG_SIZE ? in.getInt() : size];
            in.get(word);
            commands.getLast().add(word);
        }
        lastId = id;
        length++;
        return Outcome.SENT;
    }

    private Outcome putSummary(byte[] summary) {
        long added = EntryBytes.longAt(summary, Long.BYTES);
        StreamId last = StreamId.read(summary, 2 * Long.BYTES);
        StreamId deleted = StreamId.read(summary, 2 * Long.BYTES + StreamId.SIZE);
        if (added < Math.max(length, entriesAdded)
                || last.isBefore(lastId)
                || last.isBefore(deleted)
                || deleted.isBefore(deletedId)) {
            return Outcome.IMPOSSIBLE;
        }
        emit("XSETID", key, last, "ENTRIESADDED", added, "MAXDELETEDID", deleted);
        entriesAdded = added;
        lastId = last;
        deletedId = deleted;
        return Outcome.SENT;
    }

    private Outcome putGroup(RangeElement group) {
        byte[] name = group.keyFrom(1);
        long read = EntryBytes.longAt(group.value(), StreamId.SIZE);
        boolean isNew = consumersByGroup.putIfAbsent(ByteBuffer.wrap(name), new HashSet<>()) == null;
        emit("XGROUP", isNew ? "CREATE" : "SETID", key, name, StreamId.read(group.value(), 0), "ENTRIESREAD", read);
        // Newer servers lower the count to that of the added entries.
        return read > entriesAdded ? Outcome.PUT_OFF : Outcome.SENT;
    }

    private Outcome putConsumer(OfGroup name) {
        Set<ByteBuffer> consumers = consumersByGroup.get(ByteBuffer.wrap(name.group));
        if (consumers == null) {
            return Outcome.PUT_OFF;
        }
        consumers.add(ByteBuffer.wrap(name.rest));
        emit("XGROUP", "CREATECONSUMER", key, name.group, name.rest);
        return Outcome.SENT;
    }

    private Outcome putPending(RangeElement pending, List<RangeElement> range) throws IOException {
        OfGroup name = OfGroup.of(pending);
        StreamId id = StreamId.read(name.rest, 0);
        long millis = EntryBytes.longAt(pending.value(), 0);
        byte[] consumer = pending.valueFrom(2 * Long.BYTES);
        if (millis < 0) {
            // XNACK has released it.
            return Outcome.IMPOSSIBLE;
        } else if (!consumersByGroup
                .getOrDefault(ByteBuffer.wrap(name.group), Set.of())
                .contains(ByteBuffer.wrap(consumer))) {
            return Outcome.PUT_OFF;
        } else if (isFirstPass) {
            emit("XADD", key, id, "", "");
        } else if (lastId.isBefore(id) && passVersion.orElse(version) != version) {
            // The entry was added during this pass. That change brings another pass, so this one may end.
            return Outcome.PUT_OFF;
        } else if (!shadow.hasPrefix(
                new EntryBytes().addByte(ENTRY).add(name.rest).copy(), range)) {
            // The entry may just have been added, or its consumer may be about to acknowledge it.
            orphanHash = orphanHash == 0 ? pending.hash() : orphanHash;
            return pending.hash() == formerOrphanHash ? Outcome.IMPOSSIBLE : Outcome.PUT_OFF;
        }
        emit(
                "XCLAIM",
                key,
                name.group,
                consumer,
                0,
                id,
                "TIME",
                millis,
                "RETRYCOUNT",
                EntryBytes.longAt(pending.value(), Long.BYTES),
                "FORCE",
                "JUSTID");
        if (isFirstPass) {
            removePlaceholder();
        }
        return Outcome.SENT;
    }
}
