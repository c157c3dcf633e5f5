package io.ringtail.server.command.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeIdsTest {
    private static final long ID = 0x0012ab34cd56L;

    @Test
    void theLongFormBeginsAndEndsWithTheShortOne() {
        assertThat(NodeIds.longName(ID)).hasSize(40).startsWith("0012ab34cd56").endsWith("0012ab34cd56");
    }

    @Test
    void everyFormThatWasEverWrittenIsRead() {
        assertThat(NodeIds.parseOrZero(NodeIds.longName(ID))).isEqualTo(ID);
        assertThat(NodeIds.parseOrZero("0012AB34CD56")).isEqualTo(ID);
        assertThat(NodeIds.parseOrZero("0".repeat(28) + "0012ab34cd56")).isEqualTo(ID);
    }

    @Test
    void nothingElseIsAnId() {
        assertThat(NodeIds.parseOrZero("0012ab34cd57" + "0".repeat(16) + "0012ab34cd56")).as("of two").isZero();
        assertThat(NodeIds.parseOrZero("0012ab34cd56" + "0".repeat(28))).isZero();
        assertThat(NodeIds.parseOrZero("12ab34cd56")).isZero();
        assertThat(NodeIds.parseOrZero("")).isZero();
    }
}
