package io.ringtail.engine;

import io.ringtail.engine.commitlog.SpillNote;
import io.ringtail.engine.io.ChunkFile;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.Threads;
import io.ringtail.engine.lock.WriteLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges committed {@link Spill}s into the store, a few records at a time, while other keys are used.
 *
 * <ol>
 *   <li>A spill is synced before its commit. The commit is a {@link SpillNote} in the frame of the command's headers.
 *   <li>Until its last record is merged, {@link #isMerging} tells readers of its keys to wait.
 *   <li>The note goes after the last record, and the file when that is durable. So a start finds the file of each spill
 *       that the log names, and merges it again.
 * </ol>
 *
 * <p>One for each store. Safe for concurrent use; the queue of spills is guarded by the store's write lock.
 */
public final class Spills {
    static final String DIRECTORY = StoreDirectory.SPILLS;

    /** What is merged in one hold of the write lock: a fraction of a millisecond. */
    private static final int STEP_RECORDS = 256;

    private static final long PAUSE_NANOS = 10_000_000;
    private static final long[] NONE = {};

    /** A committed spill. */
    private static final class Merge {
        final long number;
        final ChunkFile file;
        final Set<Long> tokens;

        /** Those before this one are in the store. */
        int nextChunk;

        Merge(long number, ChunkFile file, Set<Long> tokens) {
            this.number = number;
            this.file = file;
            this.tokens = tokens;
        }
    }

    private final StoreContext context;
    private final StoreListener listener;
    private final WriteLock writeLock;
    private final StoreWrites writes;
    private final LongSupplier throttleNanos;
    private final FileSystem files;
    private final Path directory;
    private final AtomicLong nextNumber = new AtomicLong(1);
    private final ArrayDeque<Merge> merges = new ArrayDeque<>();

    /** What may wait for the disk: deleting files. */
    private final Queue<Runnable> chores = new ConcurrentLinkedQueue<>();

    private final MergeListeners listeners = new MergeListeners(this::isMerging);
    private final @Nullable ThreadFactory threads;
    private @Nullable Thread thread;
    private volatile long[] mergingTokens = NONE;
    private volatile boolean isStopped;

    Spills(StoreContext context, StoreWrites writes, LongSupplier throttleNanos) {
        this.context = context;
        this.listener = context.listener();
        this.writeLock = context.writeLock();
        this.writes = writes;
        this.throttleNanos = throttleNanos;
        this.files = context.options().fileSystem();
        this.directory = context.options().directory().resolve(DIRECTORY);
        this.threads = context.options().threads();
    }

    /** Goes on with the spills that the log names, and deletes all other files. */
    void recover() throws IOException {
        byte[] note = context.log().notes().all().getOrDefault(SpillNote.ID, new byte[0]);
        Map<Long, Set<Long>> committed = SpillNote.decode(note).stream()
                .collect(Collectors.groupingBy(
                        SpillNote.Item::spillNumber,
                        TreeMap::new,
                        Collectors.mapping(SpillNote.Item::token, Collectors.toSet())));
        Set<Path> named = committed.keySet().stream().map(this::path).collect(Collectors.toSet());
        for (Path file : files.exists(directory) ? files.list(directory) : List.<Path>of()) {
            if (!named.contains(file)) {
                files.delete(file);
            }
        }
        for (Map.Entry<Long, Set<Long>> each : committed.entrySet()) {
            nextNumber.set(each.getKey() + 1);
            try {
                merges.add(new Merge(
                        each.getKey(), ChunkFile.open(files, path(each.getKey()), this::later), each.getValue()));
            } catch (IOException e) {
                tellLoss(e);
            }
        }
    }

    /** Follows {@link #recover}, when the store takes writes. */
    void start() {
        writeLock.runLocked(this::changed);
    }

    private void tellLoss(IOException cause) {
        listener.backgroundFailure("merge of a long command's changes, whose key is incomplete now", cause);
    }

    private Path path(long number) {
        return directory.resolve(Long.toString(number));
    }

    // ---- for commands

    /** Waits for the disk. */
    public Spill create() {
        long number = nextNumber.getAndIncrement();
        return new Spill(number, createFile(number));
    }

    /** A file for what a command sorts. Waits for the disk. */
    public ChunkFile createScratch() {
        return createFile(nextNumber.getAndIncrement());
    }

    private ChunkFile createFile(long number) {
        try {
            if (!files.exists(directory)) {
                files.createDirectories(directory);
                files.syncDirectory(Objects.requireNonNull(directory.getParent()));
            }
            return ChunkFile.create(files, path(number), this::later);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes over a spill that is synced. The caller holds the write lock, and merges the headers next. */
    public void commit(Spill spill) {
        merges.add(new Merge(spill.number, spill.file, spill.tokens()));
        changed();
    }

    /** Whether any spill is committed and not merged yet. */
    public boolean isMerging() {
        return mergingTokens.length > 0;
    }

    /** Whether elements or pages of the key with this token are still missing. */
    public boolean isMerging(long token) {
        for (long each : mergingTokens) {
            if (each == token) {
                return true;
            }
        }
        return false;
    }

    /** Calls a listener once, when {@link #isMerging} is false. It may be called under the write lock. */
    public void whenMerged(long token, Runnable listener) {
        listeners.add(token, listener);
    }

    /** Merges all that is committed on this thread, while everybody waits: for who cannot wait for it otherwise. */
    public void finish() {
        if (mergingTokens.length == 0) {
            return;
        }
        writeLock.runLocked(() -> {
            while (mergeChunk()) {
                // Each call goes on where the last one has ended.
            }
        });
    }

    /** Waits until the spills that are committed now are merged. */
    void awaitMerged() {
        for (Merge last = writeLock.callLocked(merges::peekLast); last != null && !isStopped; ) {
            if (threads == null) {
                finish();
            }
            if (!writeLock.callLocked(() -> merges.contains(last))) {
                return;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void changed() {
        List<SpillNote.Item> items = new ArrayList<>();
        merges.forEach(merge -> merge.tokens.forEach(token -> items.add(new SpillNote.Item(merge.number, token))));
        mergingTokens = items.stream().mapToLong(SpillNote.Item::token).toArray();
        if (items.isEmpty()) {
            context.log().notes().remove(SpillNote.ID);
        } else {
            context.log().notes().put(SpillNote.ID, SpillNote.encode(items));
            wake();
        }
    }

    // ---- the thread

    private void later(Runnable chore) {
        chores.add(chore);
        wake();
    }

    /** Most stores never have a spill, so the thread starts with the first. */
    private synchronized void wake() {
        if (thread == null && threads != null && !isStopped) {
            thread = threads.newThread(this::run);
            thread.setName("spill-merger");
            thread.start();
        }
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!isStopped) {
            if (mergingTokens.length > 0 && throttleNanos.getAsLong() > 0) {
                // Other writers would be slowed too if this went on.
                LockSupport.parkNanos(PAUSE_NANOS);
            } else if (!runOnce()) {
                LockSupport.park();
            }
        }
    }

    /** Returns whether there was anything to do. Called by the thread; by somebody else where there is none. */
    boolean runOnce() {
        Runnable chore = chores.poll();
        try {
            if (chore != null) {
                chore.run();
                return true;
            }
            if (mergingTokens.length == 0 || !mergeChunk()) {
                return false;
            }
            long ignored = writes.append();
        } catch (IOException e) {
            listener.backgroundFailure("logging of a long command's changes, which the log keeps for later", e);
        } catch (UncheckedIOException e) {
            listener.backgroundFailure(
                    "removal of a spill, which is left to the next start", Objects.requireNonNull(e.getCause()));
        }
        return true;
    }

    /** Merges the next chunk, or ends a spill. Returns false if there is none. */
    private boolean mergeChunk() {
        Merge merge = writeLock.callLocked(merges::peek);
        if (merge == null) {
            return false;
        }
        int chunk = writeLock.callLocked(() -> merge.nextChunk);
        try {
            if (chunk < merge.file.count()) {
                SpillCursor cursor = new SpillCursor(merge.file.read(chunk));
                while (writeLock.callLocked(() -> merge.nextChunk == chunk && mergeSome(merge, cursor))) {
                    // The lock is not fair: this thread would get it again before a waiting one wakes up.
                    writeLock.giveWay();
                }
                return true;
            }
        } catch (IOException e) {
            tellLoss(e);
        }
        return writeLock.callLocked(() -> end(merge));
    }

    /** Returns whether the chunk has more records. */
    private boolean mergeSome(Merge merge, SpillCursor cursor) {
        for (int i = 0; i < STEP_RECORDS; i++) {
            if (!cursor.next()) {
                merge.nextChunk++;
                return false;
            }
            writes.merge(cursor.key, cursor.record(), false);
        }
        return true;
    }

    private boolean end(Merge merge) {
        if (merges.remove(merge)) {
            changed();
            later(() -> deleteWhenDurable(merge.file));
            merge.tokens.forEach(listeners::maybeTell);
        }
        return true;
    }

    private void deleteWhenDurable(ChunkFile file) {
        try {
            try {
                long ignored = writes.append();
                context.log().commitLog().sync();
            } catch (IOException e) {
                boolean ignored = file.leave();
                throw e;
            }
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What is not merged yet is left to the next start. */
    void stop() throws IOException {
        Thread running;
        synchronized (this) {
            isStopped = true;
            running = thread;
        }
        LockSupport.unpark(running);
        Threads.join(running);
        for (Merge merge : merges) {
            boolean ignored = merge.file.leave();
        }
    }
}
