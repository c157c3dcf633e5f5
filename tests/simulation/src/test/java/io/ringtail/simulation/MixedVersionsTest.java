package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nodes of different versions of the node protocol in one simulated cluster. */
class MixedVersionsTest {
    private static final int NEWEST = ProtocolVersion.NEWEST;

    @Test
    void aNodeThatStartsRefusesNoJobOfAMemberWithoutLeaders() {
        try (Stage stage = new Stage(Set.of(), List.of(7, NEWEST, 7))) {
            // The starting node waits a second for the clock of the member that it cannot hear.
            stage.cut(2, 1, true);
            stage.crash(1, 1000);
            stage.pass(800);

            for (int i = 0; i < 300; i++) {
                assertThat(stage.ask(0, "INCR key" + i)).isEqualTo("1");
                stage.pass(5);
            }
        }
    }

    @Test
    void listsAndLeadersComeWhenTheLastOldNodeIsUpgraded() {
        try (Stage stage = new Stage(Set.of(), List.of(7, NEWEST, 7))) {
            assertThat(stage.ask(1, "INCR counter")).isEqualTo("1");
            stage.upgrade(0);
            assertThat(stage.ask(2, "INCR counter")).isEqualTo("2");
            assertThat(stage.ask(1, "RPUSH list a")).contains("needs version 11", "speaks 7");
            assertThat(stage.ask(1, "INFO cluster")).contains("cluster_linearizable:0");

            stage.upgrade(2);

            assertThat(stage.ask(0, "INCR counter")).isEqualTo("3");
            assertThat(stage.ask(2, "RPUSH list a")).isEqualTo("1");
            assertThat(stage.ask(1, "INFO cluster")).contains("cluster_linearizable:1");
        }
    }
}
