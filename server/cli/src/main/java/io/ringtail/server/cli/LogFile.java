package io.ringtail.server.cli;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.FileFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log as a file, in the form that the console has. When the file was moved or deleted, as {@code logrotate} does,
 * it is made anew within a second, or with {@link #reopen} at once.
 *
 * <p>Safe for concurrent use: Logback writes one event at a time.
 */
final class LogFile extends FileAppender<ILoggingEvent> {
    private static final long LOOK_NANOS = 1_000_000_000L;

    private final Path path;
    private final LongSupplier nanoTime;
    private @Nullable Object openedKey;
    private long lookedNanos;
    private volatile boolean isToReopen;

    private LogFile(Path path, LongSupplier nanoTime) {
        this.path = path;
        this.nanoTime = nanoTime;
    }

    /**
     * An appender that is started.
     *
     * @throws ConfigurationException when the file cannot be written to
     */
    static LogFile open(LoggerContext context, String path, LongSupplier nanoTime) {
        Path parent = Path.of(path).toAbsolutePath().getParent();
        try {
            if (parent != null) {
                Files.createDirectories(parent);
            }
        } catch (IOException e) {
            throw new ConfigurationException("cannot make the directory of logfile " + path + ": " + FileFailure.reason(e));
        }
        try (FileChannel ignored = FileChannel.open(Path.of(path), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            // Logback would say nothing to anybody.
        } catch (IOException e) {
            throw new ConfigurationException("cannot write to logfile " + path + ": " + FileFailure.reason(e));
        }
        LogFile file = new LogFile(Path.of(path), nanoTime);
        file.setContext(context);
        file.setName("file");
        file.setFile(path);
        file.setEncoder(ServerLogging.encoder(context));
        file.start();
        file.openedKey = file.key();
        file.lookedNanos = nanoTime.getAsLong();
        return file;
    }

    /** Has the next event go to whatever file has the name then. */
    void reopen() {
        isToReopen = true;
    }

    @Override
    protected void writeOut(ILoggingEvent event) throws IOException {
        streamWriteLock.lock();
        try {
            long now = nanoTime.getAsLong();
            if (isToReopen || now - lookedNanos > LOOK_NANOS) {
                lookedNanos = now;
                openMoved();
            }
            super.writeOut(event);
        } finally {
            streamWriteLock.unlock();
        }
    }

    private void openMoved() {
        Object key = key();
        if (!isToReopen && key != null && key.equals(openedKey)) {
            return;
        }
        isToReopen = false;
        try {
            openFile(getFile());
            openedKey = key();
        } catch (IOException e) {
            // The old file is still open, and better than none. The next look tries again.
            addError("cannot open " + path + " anew", e);
        }
    }

    /** What tells the file from another one of its name; null when there is none. */
    private @Nullable Object key() {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }
}
