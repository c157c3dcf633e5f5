package io.ringtail.server.search.indexer;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.search.content.Content;
import io.ringtail.search.content.DocumentId;
import io.ringtail.search.content.Selection;
import io.ringtail.search.schema.IndexDefinition;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.json.DocumentReader;
import io.ringtail.server.search.catalog.SearchIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads hashes and JSON documents from this node's own store, as the commands of a single node do on a worker. Confined
 * to one thread at a time; {@link KeyReaders} lends it.
 */
public final class KeyReader implements AutoCloseable {
    /** After so many reads that a writer has torn, the key is read under its lock. */
    private static final int UNLOCKED_TRIES_MAX = 2;

    /** Bounds the work to see whether a large hash that lacks a field has come only in part. */
    private static final int COUNTED_FIELDS_MAX = 1024;

    /** How hard a read looks for parts of a key that this replica lacks. */
    public enum Scrutiny {
        NONE,
        /** If a field is missing, it counts some fields. */
        BRIEF,
        /** For a key that has lost an indexed value. It counts all fields, and distrusts a hash without a count. */
        FULL
    }

    /** The key cannot be read just now: this replica lacks a page of it, or a long command is at work on it. */
    public static final class UnreadableException extends IOException {
        public UnreadableException(@Nullable RuntimeException cause) {
            super("a part of a key is missing or busy", cause);
        }
    }

    private final Execution execution;
    private final Call call;
    private final DocumentReader documents;
    private final Key key = new Key();
    private final Record header = new Record();
    private final Consumer<KeyReader> whenClosed;

    // Of the read that is under way.
    private Scrutiny scrutiny = Scrutiny.NONE;
    private boolean isPartial;
    private long emptiedHlc;

    KeyReader(Execution execution, int valueBytesMax, Consumer<KeyReader> whenClosed) {
        this.execution = execution;
        this.whenClosed = whenClosed;
        call = new Call(execution);
        call.limits().keeps(valueBytesMax);
        call.data().countsReads(false);
        documents = new DocumentReader(call);
    }

    /** A replica may have only some fields of a hash. What is found must then not be kept for later reads. */
    void readsOneReplica(boolean isSo) {
        execution.overlay.section().readsOneReplica(isSo);
    }

    public static byte[] idOf(Key key) {
        return DocumentId.of(key.token(), key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    /**
     * Null if the key is gone or has another type than the index wants.
     *
     * @param partialKeys is told if this replica has only a part of the key
     * @throws CommandException if what is selected is too large for this node's memory
     */
    public @Nullable Content read(
            SearchIndex index, byte[] id, Selection selection, Scrutiny wanted, PartialKeys partialKeys)
            throws IOException {
        scrutiny = wanted;
        Content content = readUntorn(index, id, selection);
        if (wanted != Scrutiny.NONE && isPartial) {
            partialKeys.note(id, header.maxHlc());
        }
        return content;
    }

    /**
     * The time of the last read's key if that is a hash without a live field, or else 0. Either all its fields have
     * expired, or they have yet to arrive.
     */
    public long emptiedHlc() {
        return emptiedHlc;
    }

    private @Nullable Content readUntorn(SearchIndex index, byte[] id, Selection selection) throws IOException {
        key.set(index.entry().database(), id, Long.BYTES, id.length - Long.BYTES);
        boolean ignored = execution.begin(new ClientState());
        try {
            for (int tries = 0; tries < UNLOCKED_TRIES_MAX; tries++) {
                try {
                    execution.awaitExclusive(Stripes.of(key));
                    execution.readCheck.begin(true);
                    Content content = read(index.definition(), selection);
                    if (execution.readCheck.areVersionsUnchanged() && !execution.readCheck.hasPointerMoved()) {
                        return content;
                    }
                } finally {
                    execution.endUnlockedRead();
                }
            }
            return readLocked(index.definition(), selection);
        } catch (Restart | QuorumException e) {
            throw new UnreadableException(e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            // The next key is read at its own time, and the store may free old tables meanwhile.
            long unused = execution.endTurn();
        }
    }

    private @Nullable Content readLocked(IndexDefinition definition, Selection selection) {
        boolean ignored = execution.enter(Stripes.of(key));
        try {
            return read(definition, selection);
        } finally {
            ignored = execution.exit();
        }
    }

    private @Nullable Content read(IndexDefinition definition, Selection selection) {
        isPartial = false;
        emptiedHlc = 0;
        CollectionType wanted = definition.isOnJson() ? CollectionType.JSON : CollectionType.HASH;
        if (!call.data().read(key, header, ValuePart.NONE) || header.collectionType() != wanted) {
            boolean hasParts = header.collectionType() == wanted && (header.isPointer() || header.hasElementsOutside());
            emptiedHlc = hasParts && header.isLive(call.data().nowMillis()) ? header.maxHlc() : 0;
            return null;
        }
        long writtenHlc = header.maxHlc();
        long expiryMillis = header.expireAtMillis() == 0 ? Long.MAX_VALUE : header.expireAtMillis();
        List<Content.Value> values = definition.isOnJson() ? readDocument(selection) : readHash(selection);
        if (values == null) {
            // This is a pointer without its inode.
            isPartial = true;
            return null;
        }
        long fieldMillis =
                definition.isOnJson() ? Long.MAX_VALUE : call.collection().nextEndMillis();
        return new Content(values, writtenHlc, Math.min(expiryMillis, fieldMillis));
    }

    private @Nullable List<Content.Value> readDocument(Selection selection) {
        Set<String> distinct = new LinkedHashSet<>(selection.names());
        if (selection.isWhole()) {
            distinct.add(Selection.ROOT_PATH);
        }
        List<String> paths = List.copyOf(distinct);
        List<byte[]> texts = documents.read(key, paths);
        return texts == null
                ? null
                : IntStream.range(0, paths.size())
                        .mapToObj(i -> new Content.Value(paths.get(i).getBytes(StandardCharsets.UTF_8), texts.get(i)))
                        .toList();
    }

    private @Nullable List<Content.Value> readHash(Selection selection) {
        OpenCollection hash = call.collection();
        if (hash.open(key, CollectionType.HASH) != OpenCollection.Found.COLLECTION) {
            return null;
        }
        // The count comes first, because the rest may arrive during the read.
        boolean mayLackFields =
                scrutiny == Scrutiny.FULL && (hash.lacksCount() || hash.lacksElements(Integer.MAX_VALUE));
        Fields fields = new Fields(call.limits().scratchSizeMax());
        boolean hasAllNames = !selection.isWhole();
        if (selection.isWhole()) {
            hash.forEach(fields);
        } else {
            for (String each : new LinkedHashSet<>(selection.names())) {
                byte[] name = each.getBytes(StandardCharsets.UTF_8);
                if (hash.fits(name.length) && hash.find(name, 0, name.length)) {
                    fields.element(name, 0, name.length, hash.valueArray(), hash.valueOffset(), hash.valueSize());
                } else {
                    hasAllNames = false;
                }
            }
        }
        isPartial = !hasAllNames
                && (mayLackFields || (scrutiny == Scrutiny.BRIEF && hash.lacksElements(COUNTED_FIELDS_MAX)));
        return fields.values;
    }

    /** Copies fields, up to a size. */
    private static final class Fields implements OpenCollection.Visitor {
        private static final int OVERHEAD_BYTES = 64;

        final List<Content.Value> values = new ArrayList<>();
        private long bytesLeft;

        Fields(long bytesMax) {
            bytesLeft = bytesMax;
        }

        @Override
        public void element(byte[] name, int nameOffset, int nameSize, byte[] value, int valueOffset, int valueSize) {
            bytesLeft -= (long) OVERHEAD_BYTES + nameSize + valueSize;
            if (bytesLeft < 0) {
                throw new CommandFailure("ERR a hash is too large for a search; name the fields that are needed");
            }
            values.add(new Content.Value(
                    Arrays.copyOfRange(name, nameOffset, nameOffset + nameSize),
                    Arrays.copyOfRange(value, valueOffset, valueOffset + valueSize)));
        }
    }

    /** Gives the reader back. */
    @Override
    public void close() {
        whenClosed.accept(this);
    }

    void free() {
        execution.close();
    }
}
