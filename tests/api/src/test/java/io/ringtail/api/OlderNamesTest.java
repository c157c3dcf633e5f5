package io.ringtail.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.ClearFloors;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.lua.vm.Builtin;
import io.ringtail.lua.vm.Table;
import io.ringtail.server.backup.Backup;
import io.ringtail.server.backup.BackupDirectory;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What programs for 0.3.0 may use and 0.4.0 lacks. Nothing else in the source calls these. */
@SuppressWarnings("deprecation")
final class OlderNamesTest {
    @Test
    void theirSignaturesStay() throws NoSuchMethodException {
        assertThat(StoreSession.class
                        .getMethod("getToChange", Key.class, Record.class, ValuePart.class)
                        .getReturnType())
                .isEqualTo(Lookup.class);
        assertThat(Table.class
                        .getMethod("define", String.class, Builtin.Body.class)
                        .getReturnType())
                .isEqualTo(Table.class);
    }

    @Test
    void floorsMergeByTheGreaterTime() {
        assertThat(ClearFloors.NONE
                        .raise(0, 5)
                        .merge(ClearFloors.NONE.raise(0, 3).raise(2, 4)))
                .isEqualTo(ClearFloors.NONE.raise(0, 5).raise(2, 4));
    }

    @Test
    void aCommandNamesItsFlags() {
        Command command = new CommandTable().add("x", 1, _ -> {}).flags(CommandFlag.FAST, CommandFlag.WRITE);
        assertThat(command.flags()).containsExactly(CommandFlag.WRITE, CommandFlag.FAST);
    }

    @Test
    void aPlaceListsBackupsUnderTheirOldName(@TempDir Path place) throws IOException {
        Files.createDirectory(place.resolve("files"));
        List<Backup> backups = new BackupDirectory(place).backups();
        assertThat(backups).isEmpty();
    }
}
