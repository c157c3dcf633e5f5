package io.ringtail.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.KeyspaceSyntax;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Proposals that are under way while a keyspace changes. */
final class KeyspaceChangeTest {
    private static final int CHANGES = 12;
    private static final int KEYS = 8;
    private static final int CHANGE_MILLIS = 30;

    private static Topology with(Topology now, Keyspace added) {
        List<Keyspace> all = Stream.concat(now.keyspaces().stream(), Stream.of(added))
                .distinct()
                .toList();
        return now.next(now.members(), now.owners(), all);
    }

    /** The change ends all stamps, so nobody can confirm what such a proposal has read. Its commands run again. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aChangeFailsNoIncrement(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            stage.slowLinks(1);
            List<CompletableFuture<String>> replies = new ArrayList<>();
            for (int change = 0; change < CHANGES; change++) {
                stage.awaitSync();
                Keyspace added = KeyspaceSyntax.parse("p" + change + ":", Keyspace.DEFAULT);
                stage.node(change % nodes).propose(now -> with(now, added));
                for (int millis = 0; millis < CHANGE_MILLIS; millis++) {
                    for (int key = 0; key < KEYS; key++) {
                        replies.add(stage.send(replies.size() % nodes, "INCR key" + key));
                    }
                    stage.pass(1);
                }
                assertThat(stage.ask(0, "RT.KEYSPACE")).contains(added.prefix());
                stage.passUntil(() -> replies.stream().allMatch(CompletableFuture::isDone));
            }

            assertThat(replies)
                    .map(CompletableFuture::join)
                    .filteredOn(reply -> !reply.matches("\\d+"))
                    .isEmpty();
            for (int key = 0; key < KEYS; key++) {
                assertThat(stage.ask(0, "GET key" + key)).isEqualTo(Integer.toString(replies.size() / KEYS));
            }
        }
    }

    /** One follower doubts the first round, and the other one is in the next epoch already. */
    @Test
    void aFollowerThatHasOnlyDoubtedAnEarlierRoundDoesNotKeepAProposalFromBeingTakenBack() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(0).getFirst();
            stage.awaitSync();
            Keyspace added = KeyspaceSyntax.parse("p:", Keyspace.DEFAULT);
            long epoch = stage.node(0).epoch();
            StampLayout ofDoubter = stage.node(1).leadership().stamps.layout();
            Objects.requireNonNull(ofDoubter.of(new Key().set(0, key.getBytes(UTF_8))))
                    .lose();
            stage.cut(0, 2, true);
            CompletableFuture<String> reply = stage.send(0, "INCR " + key);
            stage.pass(5);
            stage.node(1).propose(now -> with(now, added));
            stage.passUntil(() -> stage.node(0).epoch() > epoch && stage.node(2).epoch() > epoch);

            stage.cut(0, 2, false);

            stage.passUntil(reply::isDone);
            assertThat(reply).isCompletedWithValue("1");
        }
    }
}
