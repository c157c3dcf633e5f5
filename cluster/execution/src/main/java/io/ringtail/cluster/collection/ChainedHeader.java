package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.RecordSink;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.Chain.Link;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ShownElements;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.RootHead;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads and writes the header of a tree that has one root, and that is changed by its {@link Chain}. Reused. */
final class ChainedHeader {
    private static final byte[] NO_NAME = {};

    private final CollectionType type;
    private final ShownElements elements = new ShownElements();
    private final RootHead head = new RootHead();
    private final EntryBytes encoded = new EntryBytes();
    private final ElementChanges change = new ElementChanges();
    private final Context seen = new Context();
    private @Nullable Record record;
    private @Nullable Chain chain;
    private ByteBuffer value = ByteBuffer.allocate(0);
    private long nowMillis;

    ChainedHeader(CollectionType type) {
        this.type = type;
    }

    /** Returns false unless a live header has one root. The record must not change while this is used. */
    boolean read(Record header, long atMillis) {
        if (!TreeHeader.hasSoleRoot(header) || !elements.of(header, atMillis).find(NO_NAME, 0, 0)) {
            return false;
        }
        record = header;
        nowMillis = atMillis;
        value = ByteBuffer.wrap(elements.valueArray(), elements.valueOffset(), elements.valueSize());
        chain = TreeHeader.chain(header, value);
        RootHead ignored = head.read(root());
        return true;
    }

    Record record() {
        return Objects.requireNonNull(record);
    }

    Chain chain() {
        return Objects.requireNonNull(chain);
    }

    /** Whether the root has format 2, so that its pages are stored. */
    boolean isChained() {
        return Chain.isIn(value);
    }

    /** Whether the header has a change of an actor that is not void. */
    boolean counts(long actor) {
        return record().causal().counts(actor);
    }

    ByteBuffer root() {
        return Chain.innerRoot(value);
    }

    RootHead head() {
        return head;
    }

    /**
     * Changes the record that was read, and writes it.
     *
     * @param firstHlc of the first change that the new version stands for
     * @param page null to keep the root's page
     */
    void write(
            RecordSink sink,
            Key key,
            Link version,
            long firstHlc,
            Chain next,
            long[] summary,
            @Nullable ByteBuffer page) {
        head.write(
                version.actor(),
                firstHlc,
                version.hlc(),
                summary,
                page,
                encoded.clear().add(next.encode()));
        change.begin(type).put(NO_NAME, 0, 0, encoded.array(), 0, encoded.size(), 0, true);
        record().changeElements(version.hlc(), version.actor(), change, seen.of(record()), false, nowMillis);
        sink.write(key, record(), true);
    }
}
