package io.ringtail.engine.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A rewrite may log its copy of a record behind the record's deletion. A replay that took the copy without the deletion
 * would bring the key back. Here entry 1 is the deletion and 2 the copy, and a new memtable begins with entry 3.
 */
class StaleCopyTest {
    private final LogFixture fixture = new LogFixture(new SimulatedFileSystem(), SyncPolicy.NO, 10);
    private LogPosition restart;

    @BeforeEach
    void write() throws IOException {
        try (CommitLog log = fixture.open();
                FrameBuffer copies = new FrameBuffer()) {
            fixture.addAndAppend(log, 1);
            fixture.add(log, 2);
            log.addAll(copies);
            restart = log.restart();
            fixture.addAndAppend(log, 3);
        }
    }

    @Test
    void aReplayFromTheNewMemtableLeavesTheCopyOut() throws IOException {
        fixture.open(restart).close();
        assertThat(fixture.replayed).containsExactly(3);
    }

    @Test
    void aReplayThatBeginsEarlierForDeltasDoesNotNeedTheCopy() throws IOException {
        fixture.recordsFrom = restart.toLong();
        fixture.open().close();
        assertThat(fixture.replayed).containsExactly(1, 2, 3);
        assertThat(fixture.coveredCount).isEqualTo(2);
    }

    @Test
    void aRepairedLogIsNeededWhole() throws IOException {
        fixture.recordsFrom = restart.toLong();
        fixture.fileSystem
                .create(fixture.directory.resolve("lost" + LogFormat.ASIDE))
                .close();
        fixture.open().close();
        assertThat(fixture.coveredCount).isZero();
    }
}
