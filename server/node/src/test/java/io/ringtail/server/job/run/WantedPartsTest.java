package io.ringtail.server.job.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.ValuePart;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.DataCommands;
import org.junit.jupiter.api.Test;

class WantedPartsTest {
    /** Else one {@code DEL} of a few large values takes all the memory of clients. */
    @Test
    void ofTheWritesOfManyKeysOnlyDeletionsFetchNoValues() {
        CommandTable table = new CommandTable();
        DataCommands.register(table);
        assertThat(table.all().stream()
                        .filter(command -> command.firstKey() != command.lastKey())
                        .filter(command -> Plan.wanted(command) == ValuePart.NONE)
                        .map(Command::name))
                .containsExactlyInAnyOrder("del", "unlink");
    }
}
