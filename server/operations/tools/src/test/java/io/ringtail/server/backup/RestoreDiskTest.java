package io.ringtail.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreDiskTest {
    private static final Key KEY = new Key().set(0, new byte[] {'q'});

    @Test
    void changesThatARestoreLeavesOutAreReported(@TempDir Path directory) throws IOException {
        List<String> warnings = new ArrayList<>();
        StoreOptions scratch = StoreOptions.of(directory).withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        RestoreDisk disk = new RestoreDisk(directory, scratch, Files::copy, warnings::add);
        try (Store store = disk.open("node")) {
            CommitLogReplay replay = store.unlogged();
            replay.record(KEY, listWithRivalRoots());
            replay.delta(
                    KEY,
                    ByteBuffer.wrap(new EntryBytes().addLong(200).addByte(1).copy()));
            replay.end();
        }

        assertThat(warnings).singleElement().asString().contains("\"q\" in database 0 are left out");
    }

    /** A header takes deltas only if it has one root. */
    private static Record listWithRivalRoots() {
        Record header = new Record();
        for (long actor = 1; actor <= 2; actor++) {
            ElementChanges root = new ElementChanges().begin(CollectionType.LIST);
            root.put(new byte[0], 0, 0, new byte[1], 0, 1, 0, false);
            header.merge(new Record().changeElements(100 + actor, actor, root, new Context(), true, 0));
        }
        return header;
    }
}
