package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.Witnesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every shortcut has a witness that is reached, and a line in the manual. */
final class ShortcutsTest {
    @Test
    void everyShortcutIsWitnessed() throws IOException {
        assertThat(Witnesses.ARE_ON).as("-D" + Witnesses.PROPERTY).isTrue();
        long[] before =
                Stream.of(Shortcut.values()).mapToLong(Shortcut::witnessedCount).toArray();
        try (ScriptedCluster cluster = new ScriptedCluster()) {
            workAlone(cluster);
            workWithPeers(cluster);
        }
        assertThat(Shortcut.values())
                .filteredOn(each -> each.witnessedCount() == before[each.ordinal()])
                .as("never witnessed")
                .isEmpty();
    }

    private static void workAlone(ScriptedCluster cluster) throws IOException {
        cluster.makeWornSet("worn");
        cluster.ask(
                0,
                "SRANDMEMBER worn 9",
                "SADD vast a b c d " + "e".repeat(40_000),
                "SMEMBERS vast",
                "SET large " + "x".repeat(300_000),
                "COPY large copy");
        cluster.ask(0, "APPEND large y", "APPEND large z", "DEL large copy");
        cluster.ask(0, "HSET fields a 1 b 2 c 3 d 4 e 5", "HPEXPIRE fields 5 FIELDS 1 a");
        cluster.members.pass(10);
        for (int round = 0; round < 3; round++) {
            changeCollections(cluster, round);
            cluster.ask(
                    0, "HLEN fields", "SADD set a b c d " + round, "SMEMBERS set", "SET key" + round + " v", "DBSIZE");
            cluster.members.node(0).store().residents().writeBackAll();
            cluster.members.node(0).store().flush();
        }
    }

    private static void workWithPeers(ScriptedCluster cluster) {
        cluster.join();
        cluster.join();
        for (int round = 0; round < 3; round++) {
            cluster.awaitSync();
            changeCollections(cluster, round);
            cluster.ask(0, "SADD picked a b c d e f");
            cluster.ask(0, "HSET fields b " + round);
            cluster.ask(0, "MULTI", "SADD picked g" + round, "SPOP picked", "EXEC", "LRANGE list 0 -1");
            cluster.ask(0, "DEL set", "SADD set a", "SET key0 w");
            cluster.members.awaitCalm();
            new StampWitness(cluster.members).checkStampsAndTrust(List.of("hash", "list", "set", "key0"));
            // A sloppy keyspace has no stamps, so reads and anti-entropy compare its versions.
            for (int i = 0; i < 32; i++) {
                cluster.ask(0, "SET sloppy:" + i + " v");
                cluster.ask(0, "GET sloppy:" + i);
            }
            cluster.members.pass(3_000);
        }
    }

    private static void changeCollections(ScriptedCluster cluster, int round) {
        cluster.ask(0, "HSET hash a " + round, "HSET hash b " + round, "HGET hash a", "HGETALL hash");
        cluster.ask(0, "EXPIRE hash " + (1000 + round), "HGET hash a");
        cluster.ask(0, "RPUSH list" + " element".repeat(5), "RPUSH list" + " element".repeat(5), "LLEN list");
    }

    /** The second change of the member is made of a staged record, so it does not count as whole. */
    @Test
    void replicasCopyAHeaderBesideAnElementThatTheyMerge() {
        try (ScriptedCluster cluster = new ScriptedCluster()) {
            cluster.join();
            cluster.join();
            cluster.ask(0, "SADD set a b c d e f");
            cluster.awaitSync();
            // The leader asks its followers once a second whether it may trust its store.
            cluster.members.pass(3_000);
            long copiesBefore = Shortcut.WHOLE_RECORD.witnessedCount();

            cluster.ask(0, "MULTI", "SREM set a", "SADD set a", "EXEC");
            cluster.members.awaitCalm();

            assertThat(Shortcut.WHOLE_RECORD.witnessedCount() - copiesBefore).isGreaterThanOrEqualTo(3);
        }
    }

    @Test
    void aDifferenceThatACommandHasCaughtOnAnotherThreadFailsTheRun() throws InterruptedException {
        Witnesses run = Witnesses.beginRun();
        Thread.ofPlatform()
                .uncaughtExceptionHandler((_, _) -> {})
                .start(() -> Shortcut.KEY_COUNT.compare("slot 1", 1, 2))
                .join();

        assertThatThrownBy(run::checkAgreed).hasMessageContaining("KEY_COUNT");
    }

    @Test
    void aRecordThatOnlyClaimsToBeWholeIsFoundByItsWriterAndByAReader() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(1 << 20, 0, 1 << 20, 1 << 20)
                .withoutThreads();
        Key key = new Key().set(0, new byte[1]);
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            store.writeLock().runLocked(() -> session.merge(key, new Record().increment(1, 1, 5, false)));
            store.flush();
            Runnable write = () -> session.acceptWhole(key, new Record().increment(2, 2, 1, false));

            Witnesses run = Witnesses.beginRun();
            assertThatThrownBy(() -> store.writeLock().runLocked(write)).hasMessageContaining("WHOLE_RECORD");
            run.mute();
            store.writeLock().runLocked(write);

            Witnesses ignored = Witnesses.beginRun();
            assertThatThrownBy(() -> session.get(key, new Record(), true)).hasMessageContaining("EARLY_END_OF_LOOKUP");
        }
    }

    @Test
    void theManualListsEveryShortcut() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/shortcuts.md")))
                .contains(Stream.of(Shortcut.values())
                        .map(each -> "`" + each + "`")
                        .toList());
    }
}
