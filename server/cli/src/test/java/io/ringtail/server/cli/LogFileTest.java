package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private long nanos;

    @Test
    void movedFileIsMadeAnewWhenToldSo() throws IOException {
        moveBetweenTwoLines(LogFile::reopen);
    }

    @Test
    void movedFileIsMadeAnewWithinASecondThoughNobodySaysSo() throws IOException {
        moveBetweenTwoLines(file -> nanos += 1_000_000_001L);
    }

    private void moveBetweenTwoLines(Consumer<LogFile> afterwards) throws IOException {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        Path path = directory.resolve("logs/ringtail.log");
        LogFile file = LogFile.open(context, path.toString(), () -> nanos);
        Logger log = context.getLogger("test");
        log.setLevel(Level.INFO);
        log.addAppender(file);
        log.info("one");
        Path moved = directory.resolve("logs/ringtail.log.1");
        Files.move(path, moved);
        afterwards.accept(file);
        log.info("two");
        context.stop();
        assertThat(Files.readString(moved)).contains("one").doesNotContain("two");
        assertThat(Files.readString(path)).contains("two").doesNotContain("one");
    }
}
