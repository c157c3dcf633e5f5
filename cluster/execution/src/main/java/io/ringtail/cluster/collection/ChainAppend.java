package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.DeferredChange;
import io.ringtail.cluster.view.RecordSink;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.KeptChain;
import io.ringtail.engine.tree.EntryBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The next {@link Delta} of one tree, to which the commands of a group add. It is saved as two records: the delta, and
 * the header that names it. The resident has the same changes, and takes them back at the same savepoints. Reused for
 * other keys; confined to its thread.
 */
final class ChainAppend extends DeferredChange {
    /** About what the header takes in a message, as a difference. */
    private static final int HEADER_BYTES = 100;

    /** After a command: its version, the size of the delta, and the summary of the tree. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record State(Link version, int size, long[] summary) {}

    private final CollectionType type;
    private final ChainedHeader header;
    private final Key key = new Key();
    private final Key deltaKey = new Key();
    private final Record before = new Record();
    private final Record written = new Record();
    private final EntryBytes value = new EntryBytes();
    private final List<State> named = new ArrayList<>();
    private @Nullable KeptChain resident;
    private @Nullable Chain chain;
    private @Nullable State state;
    private long firstHlc;
    private long nowMillis;

    ChainAppend(CollectionType type) {
        this.type = type;
        this.header = new ChainedHeader(type);
    }

    boolean isFree() {
        return isIdle();
    }

    CollectionType type() {
        return type;
    }

    KeptChain resident() {
        return Objects.requireNonNull(resident);
    }

    long endMillis() {
        return before.expireAtMillis();
    }

    private State state() {
        return Objects.requireNonNull(state);
    }

    /** The chain with this delta. */
    Chain chain() {
        return Objects.requireNonNull(chain).append(state().version, state().size);
    }

    /** Begins a delta behind the tip of a header, whose first change has a time. */
    void begin(Key of, ChainedHeader current, KeptChain changed, long hlc, long atMillis) {
        key.setEncoded(of.bytes(), 0, of.size());
        before.copyOf(current.record());
        boolean ignored = before.isLive(atMillis);
        chain = current.chain();
        resident = changed;
        firstHlc = hlc;
        nowMillis = atMillis;
        value.clear().add(chain.tip().write(ByteBuffer.allocate(Link.SIZE)).array());
    }

    void add(Link version, EntryBytes entries, long[] summary) {
        value.add(entries.array(), 0, entries.size());
        state = new State(version, value.size(), summary);
    }

    @Override
    protected void write(RecordSink sink, boolean mayBeUndone) {
        Link version = state().version;
        written.clear().addSibling(version.hlc(), version.actor(), null, value.array(), 0, value.size(), 0);
        sink.write(Delta.key(deltaKey, key, version), written, true);
        Record changed = mayBeUndone ? written.clear().copyOf(before) : before;
        if (!changed.isLive(nowMillis) || !header.read(changed, nowMillis)) {
            throw new IllegalStateException("a delta continues a header without a root");
        }
        header.write(sink, key, version, firstHlc, chain(), state().summary, null);
        written.clear();
    }

    @Override
    protected Key key() {
        return key;
    }

    @Override
    protected long bytes() {
        return 2L * key.size() + HEADER_BYTES + value.size();
    }

    /** A command adds to it only when it has ended. */
    @Override
    protected boolean isInUse() {
        return false;
    }

    @Override
    protected boolean hasUnnamedState() {
        return false;
    }

    @Override
    protected int nameState() {
        named.add(state());
        return named.size() - 1;
    }

    @Override
    protected void restore(int index) {
        state = named.get(index);
        value.truncate(state.size);
    }

    @Override
    protected void forgetStates() {
        named.clear();
    }
}
