package io.ringtail.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaveTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {"3 3", "dc1:3,dc2:2 5", "3->2 2", "3->dc1:3,dc2:2 5"})
    void eachFormOfAReplicationFactorCountsItsReplicas(String factor, int replicas) {
        assertThat(Leave.replicasOf(factor)).isEqualTo(replicas);
    }
}
