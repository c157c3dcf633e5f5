package io.ringtail.engine.commitlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Segments that version 0.1 named with the digits of the user's language, and did not find again. */
class MisnamedSegmentsTest {
    private static final Locale PERSIAN = Locale.of("fa", "IR");

    private final SimulatedFileSystem disk = new SimulatedFileSystem();
    private final LogFixture fixture = new LogFixture(disk, SyncPolicy.ALWAYS, 300);

    private void write(int from, int to) throws IOException {
        try (CommitLog log = fixture.open()) {
            for (int i = from; i < to; i++) {
                fixture.addAndAppend(log, i);
                log.runOnce();
            }
        }
    }

    /** What version 0.1 left: the same file under the name that it gave. */
    private void misname(long id, Locale locale) throws IOException {
        Path file = LogFormat.segmentFile(fixture.directory, id);
        disk.rename(file, file.resolveSibling(String.format(locale, "log-%016d.rtl", id)));
    }

    private List<Path> misnameAll(Locale locale) throws IOException {
        List<Path> files = disk.list(fixture.directory);
        for (Path file : files) {
            Long id = LogFormat.segmentId(file);
            if (id != null) {
                misname(id, locale);
            }
        }
        return files;
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    @Test
    void namesOfSegmentsDoNotDependOnTheLocale() {
        Locale before = Locale.getDefault();
        Locale.setDefault(PERSIAN);
        try {
            Path file = LogFormat.segmentFile(fixture.directory, 12);
            assertThat(file).hasFileName("log-0000000000000012.rtl");
            assertThat(LogFormat.segmentId(file)).isEqualTo(12);
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void aLogThatWasWrittenWithOtherDigitsIsReplayedWhole() throws IOException {
        for (String language : List.of("fa-IR", "ar-EG", "my-MM", "ne-NP", "mr-IN")) {
            write(0, 60);
            assertThat(misnameAll(Locale.forLanguageTag(language))).hasSizeGreaterThan(2);
            fixture.open().close();
            assertThat(fixture.replayed).as(language).isEqualTo(numbers(0, 60));
            assertThat(disk.list(fixture.directory)).allMatch(file -> LogFormat.segmentId(file) != null);
            fixture.open().close();
            assertThat(fixture.replayed).as(language + ", once more").isEqualTo(numbers(0, 60));
            for (Path file : disk.list(fixture.directory)) {
                disk.delete(file);
            }
        }
    }

    @Test
    void segmentsOfOneIdUnderTwoNamesAreBothReplayed() throws IOException {
        write(0, 40);
        misnameAll(PERSIAN);
        // As version 0.1 went on under another locale: it found nothing, and began at 1 again.
        SimulatedFileSystem other = new SimulatedFileSystem();
        LogFixture second = new LogFixture(other, SyncPolicy.ALWAYS, 300);
        try (CommitLog log = second.open()) {
            for (int i = 40; i < 70; i++) {
                second.addAndAppend(log, i);
            }
        }
        for (Path file : other.list(fixture.directory)) {
            disk.overwrite(file, other.content(file));
        }
        fixture.open().close();
        assertThat(fixture.replayed).containsExactlyInAnyOrderElementsOf(numbers(0, 70));
        try (CommitLog log = fixture.open()) {
            assertThat(fixture.replayed).containsExactlyInAnyOrderElementsOf(numbers(0, 70));
            fixture.addAndAppend(log, 70);
        }
        fixture.open().close();
        assertThat(fixture.replayed).containsExactlyInAnyOrderElementsOf(numbers(0, 71));
    }

    @Test
    void damageIsNoTornEnd() throws IOException {
        write(0, 12);
        misnameAll(PERSIAN);
        Path file = disk.list(fixture.directory).getFirst();
        byte[] content = disk.content(file);
        content[LogFormat.FRAMES_OFFSET + 40] ^= 1;
        disk.overwrite(file, content);
        assertThatThrownBy(fixture::open).isInstanceOf(CorruptionException.class).hasMessageContaining(file.toString());

        CommitLogRepair.Report report = CommitLogRepair.repair(disk, fixture.directory, false);
        assertThat(report.damages()).hasSize(1);
        fixture.open().close();
        assertThat(fixture.replayed).containsExactlyInAnyOrderElementsOf(numbers(1, 12));
    }

    @Test
    void otherFilesAreNamedAndLeftAlone() throws IOException {
        write(0, 3);
        Path stray = fixture.directory.resolve("log-0000000000000001.rtl.bak");
        disk.overwrite(stray, new byte[] {1});
        List<Path> told = new ArrayList<>();
        fixture.listener = new CommitLogListener() {
            @Override
            public void unknownFile(Path file) {
                told.add(file);
            }
        };
        fixture.open().close();
        assertThat(told).containsExactly(stray);
        assertThat(disk.exists(stray)).isTrue();
    }

    @Test
    void aLogThatHasGoneStopsTheStart() throws IOException {
        write(0, 12);
        try (CommitLog log = fixture.open()) {
            fixture.options = fixture.options.withDurableUntil(log.position());
        }
        fixture.open().close();
        for (Path file : disk.list(fixture.directory)) {
            disk.delete(file);
        }
        assertThatThrownBy(fixture::open)
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("the commit log is missing")
                .hasMessageContaining("/log/lost.damaged");
        disk.overwrite(fixture.directory.resolve("lost.damaged"), new byte[0]);
        fixture.open().close();
        assertThat(fixture.replayed).isEmpty();
    }
}
