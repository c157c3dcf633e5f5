package io.ringtail.cluster.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Keys whose siblings are kept, on a node that is alone: what a write puts in the place of what is held has all of it,
 * wherever that lies.
 */
class LocalSiblingsTest {
    private static final int KEYS = 5;

    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final Record record = new Record();
    private final Record[] seen = new Record[KEYS];
    private long nowMillis = 1_000;
    private Store store;
    private LocalCoordinator coordinator;
    private Execution execution;
    private StoreSession others;

    private void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store"))
                        .withFileSystem(files)
                        .withSyncPolicy(SyncPolicy.NO)
                        .withTombstoneRule(TombstoneRule.KEEP)
                        .withSizes(64 << 10, 1 << 16, 64 << 10, 1 << 20),
                StoreListener.NONE);
        NodeClock clock = new NodeClock(
                () -> nowMillis, store.maxHlc(), NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());
        coordinator = new LocalCoordinator(store, () -> nowMillis, clock, key -> true, Set.of(), 128);
        execution = Execution.alone(coordinator, true);
        others = store.session();
    }

    private void close() throws IOException {
        others.close();
        execution.close();
        store.close();
    }

    private static Key key(int number) {
        return new Key().set(0, ("key" + number).getBytes(StandardCharsets.UTF_8));
    }

    private void write(Runnable change) {
        execution.enter(Stripes.ALL);
        try {
            change.run();
            execution.commit();
        } finally {
            execution.exit();
            execution.endTurn();
        }
    }

    /** What another node has written, who had seen some of it. */
    private void comeFrom(long actor, int number, boolean sawAll, Random random) {
        byte[] value = {(byte) ('0' + random.nextInt(10))};
        Record held = new Record().merge(seen[number]);
        long hlc = (nowMillis << 16) + random.nextInt(1 << 16);
        if (Long.compareUnsigned(hlc, held.maxHlc()) <= 0) {
            hlc = held.maxHlc() + 1;
        }
        Record theirs = new Record().copyOf(held).addSibling(hlc, actor, sawAll ? null : new Context(), value, 0, 1, 0);
        write(() -> others.merge(key(number), theirs));
    }

    private void act(int kind, int number) {
        Key key = key(number);
        switch (kind) {
            case 0 -> execution.view().write(key, new byte[] {'7'}, 0, 1, 0);
            case 1 -> execution.view().write(key, new byte[] {'8', '9'}, 0, 2, nowMillis + 20);
            case 2 -> execution.view().delete(key);
            case 3 -> execution.view().expire(key, nowMillis + 30);
            case 4 -> execution.view().write(key, new byte[] {'5'}, 0, 1, 0, new Context());
            default -> {
                boolean ignored = execution.view().read(key, record);
                execution.view().increment(key, 3, record);
            }
        }
    }

    /** Reads a key; all that was ever read of it has to be in there. */
    private void look(int number, String context) throws IOException {
        if (others.get(key(number), record, true) == Lookup.MISSING) {
            record.clear();
        }
        Record all = new Record().merge(seen[number]).merge(record).detach();
        assertThat(record.toString()).as(context).isEqualTo(all.toString());
        seen[number] = all;
    }

    @Test
    void nothingThatWasHeldIsUnheld() throws IOException {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        for (int i = 0; i < KEYS; i++) {
            seen[i] = new Record();
        }
        open();
        long prunedBefore = 0;
        for (int step = 0; step < 4_000; step++) {
            int number = random.nextInt(KEYS);
            nowMillis += random.nextInt(5);
            if (random.nextInt(4) == 0 && siblings(number) < 20) {
                // More than a context may name, so that writers have to prune.
                comeFrom(1_000 + random.nextInt(2 * Record.MAX_ACTORS), number, random.nextInt(10) > 0, random);
            } else {
                int kind = siblings(number) < 20 ? random.nextInt(7) : 0;
                write(() -> act(kind, number));
            }
            String context = "seed " + seed + " step " + step + " key " + number;
            look(number, context);
            if (random.nextInt(100) == 0) {
                store.flush();
                look(number, context);
            }
            if (random.nextInt(300) == 0) {
                prunedBefore += coordinator.contextsPruned();
                close();
                open();
                look(number, context);
            }
        }
        assertThat(prunedBefore + coordinator.contextsPruned()).as("seed %d", seed).isPositive();
        close();
    }

    @Test
    void prunedActorsStayAwayFromTheStoredRecord() throws IOException {
        seen[0] = new Record();
        open();
        for (int actor = 0; actor < Record.MAX_ACTORS + 6; actor++) {
            nowMillis++;
            comeFrom(1_000 + actor, 0, true, new Random(actor));
            look(0, "actor " + actor);
        }
        store.flush();
        write(() -> act(4, 0));
        look(0, "after the write");

        assertThat(record.causal().actorCount()).isLessThanOrEqualTo(Record.MAX_ACTORS);
        assertThat(siblings(0)).isEqualTo(2);
        close();
    }

    @Test
    void anOldSiblingKeepsNoOtherActorsFromBeingPruned() throws IOException {
        open();
        write(() -> others.merge(key(0), new Record().addSibling(1, 999, null, new byte[] {'1'}, 0, 1, 0)));
        Record rival = new Record();
        for (int actor = 0; actor < Record.MAX_ACTORS + 6; actor++) {
            rival.addSibling(2 + actor, 1_000 + actor, null, new byte[] {'2'}, 0, 1, 0);
            write(() -> others.merge(key(0), rival));
            if (actor == 0) {
                store.flush();
            }
        }
        write(() -> act(4, 0));
        store.flush();
        seen[0] = new Record();
        look(0, "after the write");

        assertThat(record.causal().actorCount()).isEqualTo(Record.MAX_ACTORS);
        assertThat(siblings(0)).isEqualTo(3);
        close();
    }

    private int siblings(int number) {
        return seen[number].isCausal() ? seen[number].causal().siblingCount() : 0;
    }
}
