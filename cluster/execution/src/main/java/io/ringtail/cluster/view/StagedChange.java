package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import org.jspecify.annotations.Nullable;

/** One of the staged {@link Changes}, which reuse it. Confined to their thread. */
final class StagedChange {

    enum Kind {
        RECORD,
        WHOLE_RECORD,
        EXPIRY,
        PATCH,
        CLEAR,
        /** A staged page has been freed. Neither the page nor its tombstone is committed. */
        UNWRITTEN_PAGE
    }

    /** Whether a change makes the previous change of its key needless. */
    enum Supersedes {
        NEVER,
        /**
         * Unless the previous state is the first of its key, or its command has staged more behind it. Replicas that
         * take records one by one need such a state in its turn: it comes before elements, or before a move's source.
         */
        IN_ORDER,
        ALWAYS
    }

    /** A register; of a patch, the register that it leaves, without its value. Empty for a causal record. */
    final Record register = new Record();

    KeyIndex.Entry<StagedChange> entry;
    Kind kind = Kind.RECORD;
    Supersedes supersedes = Supersedes.NEVER;
    int index;
    /** Whether it is the last change of its command. */
    boolean isLast;
    /** A copied record. A causal one is kept only so: decoded it takes many objects. */
    byte[] encoded = {};
    /** Of the encoded record; of a patch, the size of the value that it leaves. */
    int size;

    long copiedBytes;
    long borrowedBytes;
    /** The change of the same key before this one. */
    @Nullable
    StagedChange previous;
    /** What an expiry or a patch is laid over; null for the source. */
    @Nullable
    StagedChange beneath;

    @Nullable
    ValuePatch patch;
    /** Shared by the patches of a value. */
    @Nullable
    PatchedBytes patched;
    /** Only the first of these pages shows its tombstone: no root refers to them any more. */
    @Nullable
    FreedPages freed;

    StagedChange(KeyIndex.Entry<StagedChange> entry) {
        this.entry = entry;
    }

    Key key() {
        return entry.key();
    }
}
