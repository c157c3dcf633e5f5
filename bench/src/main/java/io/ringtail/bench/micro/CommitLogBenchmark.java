package io.ringtail.bench.micro;

import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.CommitLogListener;
import io.ringtail.engine.commitlog.CommitLogOptions;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * One turn of an event loop as the commit log sees it: records added under the write lock, then one append. Time is
 * that of the turn. Nothing is synced but segments that are full, which are released every {@value
 * #TURNS_BETWEEN_RELEASES} turns. Made and called by JMH.
 *
 * <p>Files are in memory ({@code /dev/shm}) where that is to be had: a turn of 64 records in a loop writes a gigabyte
 * a second, and it would be the disk that was measured.
 */
@SuppressWarnings("NullAway.Init") // JMH calls the setup before anything else
public class CommitLogBenchmark extends MicroBenchmark {
    private static final int TURNS_BETWEEN_RELEASES = 4_096;

    @Param({"1", "16", "64"})
    public int recordsPerTurn;

    private final Keys keys = new Keys();
    private final Key key = new Key();
    private final Record record = new Record();
    private final byte[] value = new byte[100];
    private final ReentrantLock writeLock = new ReentrantLock();
    private long hlc;
    private int turns;
    private TemporaryDirectory directory;
    private CommitLog log;

    @Setup(Level.Trial)
    public void open() throws IOException {
        Path inMemory = Path.of("/dev/shm");
        directory = TemporaryDirectory.create(Files.isWritable(inMemory) ? inMemory : null, "ringtail-log-");
        log = CommitLog.open(
                new LocalFileSystem(),
                directory.path(),
                CommitLogOptions.of(1, Thread.ofPlatform().daemon().name("log").factory()).withPolicy(SyncPolicy.NO),
                LogPosition.START,
                new CommitLogReplay.Ignoring(),
                writeLock,
                new CommitLogListener() {});
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
        log.close();
        directory.close();
    }

    @Benchmark
    public long turn() throws IOException {
        writeLock.lock();
        try {
            for (int i = 0; i < recordsPerTurn; i++) {
                log.add(
                        keys.set(key, keys.below(1_000_000)), record.setValue(++hlc, 1, 0, value, 0, value.length));
            }
        } finally {
            writeLock.unlock();
        }
        if (++turns % TURNS_BETWEEN_RELEASES == 0) {
            log.releaseBefore(log.position());
        }
        return log.append();
    }
}
