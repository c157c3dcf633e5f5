package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.SCAN;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.simulation.node.NodeSizes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sets and hashes that have just become large, so that their headers still hold their first elements. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GrownCollectionsTest {
    private static final int NODES = 4;
    private static final int HELD = NodeSizes.TINY.heldElementsMax();
    private static final int ALL = HELD + 2;

    private final Stage stage = new Stage(Set.of(), NODES);
    private final List<MessageType> requests = new ArrayList<>();
    private final Map<String, String> fields = new HashMap<>();
    private String key = "";
    private int keys;

    @BeforeEach
    void begin() {
        key = "grown" + keys++;
        fields.clear();
        stage.awaitSync();
        stage.lose((from, to, type) -> {
            requests.add(type);
            return false;
        });
    }

    @AfterAll
    void close() {
        stage.close();
    }

    private void putFields(int from, int to) {
        StringBuilder request = new StringBuilder("HSET " + key);
        for (int i = from; i < to; i++) {
            fields.put("field:" + i, String.valueOf(i));
            request.append(" field:").append(i).append(' ').append(fields.get("field:" + i));
        }
        assertThat(stage.ask(0, request.toString())).isEqualTo(String.valueOf(to - from));
    }

    private static String members(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m:" + i).collect(joining(" "));
    }

    private List<String> words(int node, String request) {
        return Stream.of(stage.ask(node, request).split("[\\[\\], ]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private void assertAllFieldsAtEachNode() {
        for (int node = 0; node < NODES; node++) {
            List<String> words = words(node, "HGETALL " + key);
            Map<String, String> shown = new HashMap<>();
            for (int i = 0; i < words.size(); i += 2) {
                assertThat(shown.put(words.get(i), words.get(i + 1))).isNull();
            }
            assertThat(shown).as("at node " + node).isEqualTo(fields);
        }
    }

    /** A change could not have left so many bytes in the header. */
    @Test
    void aNewHashOfThreeKilobytesIsOneRecordUntilItChanges() {
        IntStream.range(0, HELD)
                .forEach(i -> fields.put("field:" + i, String.valueOf(i).repeat(3000 / HELD)));
        String pairs = fields.entrySet().stream()
                .map(field -> field.getKey() + " " + field.getValue())
                .collect(joining(" "));
        assertThat(stage.ask(0, "HSET " + key + " " + pairs)).isEqualTo(String.valueOf(HELD));
        assertThat(stage.ask(1, "EXPIRE " + key + " 1000;OBJECT ENCODING " + key))
                .isEqualTo("listpack");
        assertAllFieldsAtEachNode();

        for (int i = 0; i < NODES; i++) {
            fields.put("field:1", "changed" + i);
            assertThat(stage.ask(i, "HSET " + key + " field:1 changed" + i)).isEqualTo("0");
            assertAllFieldsAtEachNode();
        }
        assertThat(stage.ask(1, "OBJECT ENCODING " + key)).isEqualTo("hashtable");
    }

    /** The first reads have the replicas pack the hash. */
    private void assertFieldsNeedNoScan() {
        assertAllFieldsAtEachNode();
        stage.pass(200);
        assertAllFieldsAtEachNode();
        stage.pass(200);
        requests.clear();
        assertAllFieldsAtEachNode();
        assertThat(requests).doesNotContain(SCAN);
    }

    @ParameterizedTest
    @CsvSource({
        "HSET %s field:1 new, field:1, new",
        "HSET %s field:4 new, field:4, new",
        "HSET %s other new, other, new",
        "HINCRBY %s field:1 5, field:1, 6",
        "HINCRBY %s field:4 5, field:4, 9",
        "HDEL %s field:1, field:1,",
        "HDEL %s field:4, field:4,",
        "HPEXPIRE %s 50 FIELDS 1 field:1, field:1,",
        "HPEXPIRE %s 50 FIELDS 1 field:4, field:4,"
    })
    void aHashIsReadWholeWithoutScansBeforeAndAfterAChange(String change, String field, String value) {
        putFields(0, HELD);
        assertThat(stage.ask(0, "OBJECT ENCODING " + key)).isEqualTo("listpack");
        putFields(HELD, ALL);
        assertThat(stage.ask(0, "OBJECT ENCODING " + key)).isEqualTo("hashtable");
        assertFieldsNeedNoScan();

        String ignored = stage.ask(1, change.formatted(key));
        fields.compute(field, (_, _) -> value);
        stage.pass(100);
        assertFieldsNeedNoScan();

        // These changes move the first fields out of the header.
        for (int i = 0; i < 3; i++) {
            putFields(ALL + i, ALL + i + 1);
            assertAllFieldsAtEachNode();
        }
    }

    @Test
    void aFieldExpiresWhileTheHeaderHoldsIt() {
        putFields(0, HELD);
        assertThat(words(0, "HEXPIRE " + key + " 2 FIELDS 1 field:1")).containsExactly("1");
        putFields(HELD, ALL);
        assertFieldsNeedNoScan();

        stage.pass(2000);
        fields.remove("field:1");

        assertAllFieldsAtEachNode();
    }

    @Test
    void aFieldIsCountedBeforeAndAfterTheHashGrows() {
        putFields(0, HELD);
        assertThat(stage.ask(1, "HINCRBY " + key + " field:1 10")).isEqualTo("11");
        putFields(HELD, ALL);
        for (int count = 11; count < 15; count++) {
            fields.put("field:1", String.valueOf(count));
            assertFieldsNeedNoScan();
            assertThat(stage.ask(2, "HINCRBY " + key + " field:1 1")).isEqualTo(String.valueOf(count + 1));
        }
    }

    @Test
    void popsTakeEachMemberOfASetOnce() {
        List<String> all = List.of(members(0, ALL).split(" ", -1));
        String ignored = stage.ask(0, "SADD " + key + " " + members(0, HELD));
        ignored = stage.ask(0, "SADD " + key + " " + members(HELD, ALL));
        for (int round = 0; round < 3; round++) {
            stage.pass(200);
            requests.clear();
            for (int node = 0; node < NODES; node++) {
                assertThat(words(node, "SRANDMEMBER " + key + " " + ALL)).containsExactlyInAnyOrderElementsOf(all);
            }
        }
        assertThat(requests).doesNotContain(SCAN);

        List<String> popped = new ArrayList<>();
        for (int i = 0; i < ALL; i++) {
            popped.addAll(words(i % NODES, "SPOP " + key));
        }

        assertThat(popped).containsExactlyInAnyOrderElementsOf(all);
        assertThat(stage.ask(0, "EXISTS " + key)).isEqualTo("0");
    }
}
