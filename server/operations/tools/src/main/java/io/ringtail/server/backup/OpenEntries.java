package io.ringtail.server.backup;

import io.ringtail.cluster.replication.LoggedEntry;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finishes the entries that the nodes of a backup had stored in part, as a new leader would. Confined to one thread.
 */
final class OpenEntries {
    private final List<Store> stores;
    private final CommitLogReplay finished;

    /** @param finished takes the changes */
    OpenEntries(List<Store> nodes, Store finished) {
        this.stores = Stream.concat(nodes.stream(), Stream.of(finished)).toList();
        this.finished = finished.unlogged();
    }

    /**
     * Stores all of an entry if a node has stored any of it, which proves that the entry was committed.
     *
     * @param isPresumed whether the entry counts as committed without that proof
     */
    void finish(LoggedEntry entry, boolean isPresumed) throws IOException {
        Proof proof = new Proof();
        // Chunks are deleted only when their entry is void, or stored at a majority.
        if (entry.replay(this::chunk, proof) && (isPresumed || proof.isFound)) {
            var _ = entry.replay(this::chunk, new Finishing());
        }
    }

    private byte @Nullable [] chunk(Key key) throws IOException {
        Record chunk = merged(key);
        return chunk.isLive(0) ? chunk.value() : null;
    }

    private Record merged(Key key) throws IOException {
        Record merged = new Record();
        for (Store store : stores) {
            try (StoreSession session = store.session()) {
                Record held = new Record();
                if (session.get(key, held, true) == Lookup.FOUND) {
                    merged.merge(held).detach();
                }
            }
        }
        return merged;
    }

    private final class Proof implements CommitLogReplay {
        boolean isFound;

        @Override
        public void record(Key key, Record record) throws IOException {
            isFound = isFound || (isStored(key, record.maxHlc(), record.maxActor()) && isOfOneEntry(key, record));
        }

        @Override
        public void patch(Key key, ValuePatch patch) throws IOException {
            isFound = isFound || isStored(key, patch.hlc(), patch.actor());
        }

        @Override
        public void clear(int database, long hlc) {
            isFound = isFound || stores.stream().anyMatch(store -> store.floor(database) == hlc);
        }

        private boolean isStored(Key key, long hlc, long actor) throws IOException {
            Record held = merged(key);
            return !held.isEmpty() && held.maxHlc() == hlc && held.maxActor() == actor;
        }

        /**
         * The pages of a checkpoint have a version that the header knows already. After a void step, the next entry
         * writes the same records.
         */
        private boolean isOfOneEntry(Key key, Record record) throws IOException {
            return !key.hasSubkey()
                    || merged(new Key().setEncoded(key.bytes(), 0, key.subkeyOffset()))
                                    .maxHlc()
                            < record.maxHlc();
        }
    }

    private final class Finishing implements CommitLogReplay {
        @Override
        public void record(Key key, Record record) throws IOException {
            finished.record(key, record);
        }

        @Override
        public void patch(Key key, ValuePatch patch) throws IOException {
            Record base = merged(key);
            if (patch.isOf(base)) {
                finished.record(key, patch.applyTo(base, new Record()));
            }
        }

        @Override
        public void clear(int database, long hlc) throws IOException {
            finished.clear(database, hlc);
        }
    }
}
