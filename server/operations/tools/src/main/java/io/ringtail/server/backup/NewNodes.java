package io.ringtail.server.backup;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.engine.Store;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Writes the data of a {@link PastCluster} to their replicas in the restored cluster. Confined to one thread. */
public final class NewNodes implements CommitLogReplay {
    private static final long TOLD_RECORDS = 5_000_000;

    private final Ring ring;
    private final List<Store> stores;
    private final List<CommitLogReplay> inputs;
    private final Consumer<String> out;
    private long recordCount;

    /** @param stores without threads, in the order of the ring's members */
    public NewNodes(Ring ring, List<Store> stores, Consumer<String> out) {
        this.ring = ring;
        this.stores = stores;
        this.inputs = stores.stream().map(Store::unlogged).toList();
        this.out = out;
    }

    long recordCount() {
        return recordCount;
    }

    @Override
    public void record(Key key, Record record) throws IOException {
        ReplicaSet replicas = PastNode.replicas(ring, key);
        for (int i = 0; i < replicas.count(); i++) {
            inputs.get(replicas.preference()[i]).record(key, record);
        }
        if (++recordCount % TOLD_RECORDS == 0) {
            out.accept("written: " + Math.unsignedMultiplyHigh(key.token(), 100) + " %");
        }
    }

    @Override
    public void clear(int database, long hlc) {
        stores.forEach(store -> store.writeLock().runLocked(() -> store.clear(database, hlc)));
    }

    @Override
    public void end() throws IOException {
        for (Store store : stores) {
            store.flush();
        }
    }
}
