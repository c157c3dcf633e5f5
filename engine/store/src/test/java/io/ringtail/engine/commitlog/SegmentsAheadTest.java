package io.ringtail.engine.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SegmentsAheadTest {
    @Test
    void theLogsThreadMakesTheNextSegmentAsSoonAsOneIsFull() throws IOException {
        LogFixture fixture = new LogFixture(new SimulatedFileSystem(), SyncPolicy.NO, 10);
        try (CommitLog log = fixture.open()) {
            fixture.addAndAppend(log, 0);
            long firstId = log.position().segmentId();
            for (int i = 1; log.position().segmentId() == firstId; i++) {
                fixture.addAndAppend(log, i);
            }
            int before = fixture.fileSystem.list(fixture.directory).size();
            long ignored = log.runOnce();
            assertThat(fixture.fileSystem.list(fixture.directory)).hasSize(before + 1);
        }
    }
}
