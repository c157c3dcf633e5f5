package io.ringtail.server.psync;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.changes.RangeElement;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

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

    private final Shadow shadow;

    /** The keys that the current hunk has found in the shadow. Each search there reads a file. */
    private final Set<ByteBuffer> found = new HashSet<>();

    // What the follower has:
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

    /** The hash of an element that lacks its entry, in this pass and in the one before; 0 if there is none. */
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
    boolean apply(Hunk hunk) throws IOException {
        List<RangeElement> gone = hunk.gone();
        int entries = (int) gone.stream().filter(each -> each.key()[0] == ENTRY).count();
        length -= entries;
        if (entries > 0 && hunk.rank() == 0) {
            emit("XTRIM", key, "MAXLEN", length);
        } else {
            gone.subList(0, entries).forEach(entry -> gather("XDEL", StreamId.read(entry.key(), 1)));
        }
        for (int i = hunk.from(); i < hunk.to(); i++) {
            RangeElement element = hunk.range().get(i);
            Outcome outcome = switch (element.key()[0]) {
                case ENTRY ->
                    element.key().length == RangeElement.STREAM_SUMMARY_KEY_SIZE
                            ? putSummary(element.value())
                            : putEntry(element);
                case GROUP -> putGroup(element, hunk);
                case CONSUMER -> putConsumer(OfGroup.of(element), hunk);
                case PENDING -> putPending(element, hunk);
                default -> Outcome.IMPOSSIBLE;
            };
            if (outcome == Outcome.IMPOSSIBLE) {
                return false;
            } else if (outcome == Outcome.PUT_OFF) {
                hunk.range().set(i, new RangeElement(element.key(), element.value(), element.hash() + 1));
            }
        }
        for (RangeElement element : gone.subList(entries, gone.size())) {
            remove(element, hunk);
        }
        found.clear();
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

        byte[] groupKey() {
            return new EntryBytes().addByte(GROUP).add(group).copy();
        }
    }

    private boolean has(byte[] wanted, Hunk hunk) throws IOException {
        ByteBuffer id = ByteBuffer.wrap(wanted);
        return found.contains(id)
                || (shadow.has(wanted, Arrays.copyOf(wanted, wanted.length + 1), hunk.range()) && found.add(id));
    }

    private void remove(RangeElement element, Hunk hunk) throws IOException {
        byte kind = element.key()[0];
        if (kind == GROUP) {
            emit("XGROUP", "DESTROY", key, element.keyFrom(1));
            hasRemovedOwner = true;
        } else if (has(OfGroup.of(element).groupKey(), hunk)) {
            OfGroup name = OfGroup.of(element);
            if (kind == PENDING) {
                emit("XACK", key, name.group, StreamId.read(name.rest, 0));
            } else {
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

    private Outcome putGroup(RangeElement group, Hunk hunk) {
        byte[] name = group.keyFrom(1);
        long read = EntryBytes.longAt(group.value(), StreamId.SIZE);
        boolean isNew = !hunk.replaces(group);
        emit("XGROUP", isNew ? "CREATE" : "SETID", key, name, StreamId.read(group.value(), 0), "ENTRIESREAD", read);
        // Newer servers lower the count to that of the added entries.
        return read > entriesAdded ? Outcome.PUT_OFF : Outcome.SENT;
    }

    private Outcome putConsumer(OfGroup name, Hunk hunk) throws IOException {
        if (!has(name.groupKey(), hunk)) {
            return Outcome.PUT_OFF;
        }
        emit("XGROUP", "CREATECONSUMER", key, name.group, name.rest);
        return Outcome.SENT;
    }

    private Outcome putPending(RangeElement pending, Hunk hunk) throws IOException {
        OfGroup name = OfGroup.of(pending);
        long millis = EntryBytes.longAt(pending.value(), 0);
        long deliveries = EntryBytes.longAt(pending.value(), Long.BYTES);
        byte[] consumer = pending.valueFrom(2 * Long.BYTES);
        EntryBytes consumerKey = new EntryBytes().addByte(CONSUMER).addInt(name.group.length);
        consumerKey.add(name.group).add(consumer);
        if (millis < 0) {
            // XNACK has released it.
            return Outcome.IMPOSSIBLE;
        } else if (!has(name.groupKey(), hunk) || !has(consumerKey.copy(), hunk)) {
            return Outcome.PUT_OFF;
        }
        StreamId id = StreamId.read(name.rest, 0);
        List<byte[]> claim = RemoteServer.request("XCLAIM", key, name.group, consumer, 0, id);
        claim.addAll(RemoteServer.request("TIME", millis, "RETRYCOUNT", deliveries, "FORCE", "JUSTID"));
        EntryBytes entry = id.writeTo(new EntryBytes().addByte(ENTRY));
        if (isFirstPass) {
            emit("XADD", key, id, "", "");
        } else if (lastId.isBefore(id) && passVersion.orElse(version) != version) {
            // The entry was added during this pass. That change brings another pass, so this one may end.
            return Outcome.PUT_OFF;
        } else if (!shadow.has(entry.copy(), entry.behindPrefix().copy(), hunk.range())) {
            // The entry may just have been added, or its consumer may be about to acknowledge it.
            orphanHash = orphanHash == 0 ? pending.hash() : orphanHash;
            return pending.hash() == formerOrphanHash ? Outcome.IMPOSSIBLE : Outcome.PUT_OFF;
        }
        commands.add(claim);
        if (isFirstPass) {
            removePlaceholder();
        }
        return Outcome.SENT;
    }
}
