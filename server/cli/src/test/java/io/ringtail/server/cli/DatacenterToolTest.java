package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DatacenterToolTest {
    private static String sent(String line) {
        return String.join(
                " ",
                CommandLine.populateCommand(new DatacenterTool(), line.split(" ", -1))
                        .words());
    }

    @Test
    void everyOptionReachesTheNode() {
        assertThat(sent("add dc2 --replicas 2 --except a: --except b,c: --dry-run"))
                .isEqualTo("RT.DATACENTER add dc2 REPLICAS 2 EXCEPT a: EXCEPT b,c: DRYRUN");
        assertThat(sent("lose dc2,dc3 --partial")).isEqualTo("RT.DATACENTER lose dc2,dc3 PARTIAL");
        assertThat(sent("remove dc2")).isEqualTo("RT.DATACENTER remove dc2");
    }

    @Test
    void anOptionOfAnotherActionIsRefused() {
        assertThatThrownBy(() -> sent("remove dc2 --except a:")).hasMessageContaining("options of 'add'");
        assertThatThrownBy(() -> sent("remove dc2 --partial")).hasMessageContaining("option of 'lose'");
        assertThatThrownBy(() -> sent("lose")).hasMessageContaining("NAME");
    }
}
