package io.ringtail.server.psync;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.lua.Library;
import io.ringtail.server.changes.ChangeReader;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.changes.StateCommand;
import io.ringtail.server.changes.StateReads;
import io.ringtail.server.changes.WantedKeys;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.NodeThreads;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.migration.KeyExport;
import io.ringtail.server.migration.Spool;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one follower on a thread of its own, over all its connections. The methods are safe for concurrent use.
 *
 * <ol>
 *   <li>All members list all keys, and a {@link ChangeReader} notes the ends of their lists.
 *   <li>A scan writes the snapshot to a file, and the file is sent with its length.
 *   <li>The changes since step 1 follow.
 * </ol>
 */
final class FollowerRun {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerRun.class);
    private static final long AWAY_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
    private static final long LOOK_MILLIS = 100;
    private static final int ID_BYTES = 20;

    /** What all followers of a node share. */
    record Parts(Services services, ClusterNode node, NameMessages messages, OwnCommands own, Path directory) {

        Loop loop() {
            return node.dataLoops().getFirst().loop();
        }

        <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> work) {
            return CompletableFuture.supplyAsync(work, loop()).thenCompose(result -> result);
        }
    }

    /**
     * What a client has asked for.
     *
     * @param mayResume whether it has sent {@code PSYNC}, and not {@code SYNC}
     */
    record Terms(String address, Handshake.Extent extent, boolean mayResume, ExportTarget target, boolean takesJson) {}

    /** What the snapshot and the changes of one follower are read with. */
    record Tools(
            StateReads reads,
            OwnAnswers answers,
            OwnAnswers.Waiter waiter,
            LeftOut leftOut,
            Function<KeyExport.Sink, StateExport> exports) {

        StateExport exportTo(KeyExport.Sink sink) {
            return exports.apply(sink);
        }
    }

    final String id;
    final Terms terms;
    final FollowerLag lag = new FollowerLag(System.nanoTime());
    final LeftOut leftOut;
    private final Parts parts;
    private final FollowerLink first;
    private final StateReads reads;
    private final Thread thread;
    private volatile @Nullable ChangeReader reader;
    private volatile @Nullable ReplicationStream stream;
    private volatile boolean isEnded;

    /** When its snapshot was begun, and when it had been sent. */
    private volatile long copyStartNanos;

    private volatile long copyEndNanos;

    // Confined to the thread.
    private @Nullable ChangeSender sender;
    private boolean hasSentLength;

    /** @param copying lets one follower at a time make its snapshot */
    FollowerRun(Parts parts, FollowerLink first, Terms terms, WatchOfAll watch, Semaphore copying) {
        this.parts = parts;
        this.first = first;
        this.terms = terms;
        byte[] random = new byte[ID_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        id = HexFormat.of().formatHex(random);
        leftOut = new LeftOut(terms.address, terms.takesJson);
        reads = new StateReads(parts.node, parts.own, StateCommand.Form.DUMP);
        thread = NodeThreads.unstarted("follower", () -> run(watch, copying));
    }

    void start() {
        thread.start();
    }

    boolean hasEnded() {
        return isEnded;
    }

    FollowerLink link() {
        ReplicationStream begun = stream;
        return begun == null ? first : begun.link();
    }

    String state() {
        if (!link().isOpen()) {
            return "away";
        }
        return stream == null ? "snapshot" : reads.obstacle() != null ? "stalled" : "online";
    }

    /** Returns false if the follower needs a full copy. */
    boolean resume(FollowerLink link, long offset) {
        ReplicationStream begun = stream;
        return begun != null && !isEnded && terms.mayResume && begun.resume(link, offset);
    }

    /** Whether it has left without loading its snapshot, and a rest since that copy is not over yet. */
    boolean hasRefusedSnapshotWithin(int timesTheCopy, long leastNanos) {
        long restNanos = Math.max(leastNanos, timesTheCopy * (copyEndNanos - copyStartNanos));
        return stream != null
                && !link().isOpen()
                && lag.acknowledgedOffset() < 0
                && System.nanoTime() - copyEndNanos < restNanos;
    }

    /** See {@link FollowerLag#offsetCovering}. */
    CompletableFuture<Long> offsetCovering() {
        CompletableFuture<Long> offset = lag.offsetCovering(System.nanoTime());
        if (reader instanceof ChangeReader hurried) {
            parts.loop().execute(hurried::hurry);
        }
        return offset;
    }

    void end() {
        isEnded = true;
        reads.close();
        link().close();
    }

    void awaitEnd() throws InterruptedException {
        thread.join();
    }

    private void run(WatchOfAll watch, Semaphore copying) {
        try {
            serve(watch, copying);
        } catch (CancellationException e) {
            LOG.info("the follower {} has gone", terms.address);
        } catch (IOException | CommandException e) {
            refuse(String.valueOf(e.getMessage()));
            LOG.warn("the follower {} is given up: {}", terms.address, e.getMessage());
        } catch (RuntimeException | OutOfMemoryError e) {
            refuse("internal error");
            LOG.error("the follower {} is given up", terms.address, e);
        } finally {
            end();
        }
    }

    /** A replica takes an error in place of the answer, or of the snapshot. */
    private void refuse(String reason) {
        first.endLineFeeds();
        if (!hasSentLength
                && first.sendLine("-ERR " + reason.replaceFirst("^ERR ", "").replaceAll("\\p{Cntrl}", " "))) {
            first.closeWhenSent();
        }
    }

    private void serve(WatchOfAll watch, Semaphore copying) throws IOException {
        OwnAnswers answers = new OwnAnswers(parts.own, this::await);
        Tools tools = new Tools(
                reads,
                answers,
                this::await,
                leftOut,
                sink -> new StateExport(answers, terms.target, parts.directory, sink, leftOut));
        List<Library> libraries = libraries();
        first.beginLineFeeds();
        long watchVersion;
        try (FileChannel file = Spool.temporaryFile(parts.directory)) {
            while (!copying.tryAcquire()) {
                pause();
            }
            try {
                copyStartNanos = System.nanoTime();
                watchVersion = terms.extent == Handshake.Extent.ALL ? beginReader(watch) : 0;
                copy(tools, file);
            } finally {
                copying.release();
            }
            send(file);
        }
        if (terms.extent == Handshake.Extent.ALL) {
            follow(tools, () -> watch.isHeld(watchVersion), libraries);
        } else {
            first.closeWhenSent();
        }
    }

    private List<Library> libraries() {
        return parts.services.scripts().libraries().all();
    }

    private int databases() {
        return parts.services.configuration().integer(Settings.DATABASES);
    }

    private long beginReader(WatchOfAll watch) throws IOException {
        long version = await(watch.hold());
        WantedKeys all = new WantedKeys(0, databases() - 1, "", version);
        ChangeReader made = await(parts.onLoop(
                () -> CompletableFuture.completedFuture(new ChangeReader(parts.messages, reads, all, null))));
        while (!await(parts.onLoop(() -> made.next().thenApply(_ -> made.position() != null)))) {
            checkWanted();
        }
        reader = made;
        return version;
    }

    private void copy(Tools tools, FileChannel file) throws IOException {
        if (terms.mayResume) {
            boolean ignored = first.sendLine("+FULLRESYNC " + id + " 0");
        }
        boolean hasKeys = terms.extent != Handshake.Extent.FUNCTIONS;
        long keys = new SnapshotFile(parts, tools, file).write(hasKeys ? databases() : 0);
        // An import asks for the indexes itself.
        if (hasKeys && !terms.target.isRingtail()) {
            leftOut.leaveOutIndexes(parts.node.catalog().current().entries().size());
        }
        LOG.info("the follower {} gets a snapshot of {} keys and {} bytes", terms.address, keys, file.size());
    }

    private void send(FileChannel file) throws IOException {
        first.endLineFeeds();
        hasSentLength = true;
        boolean ignored = first.sendLine("$" + file.size());
        for (long offset = 0; offset < file.size(); offset += first.send(file, offset, file.size())) {
            checkWanted();
        }
        copyEndNanos = System.nanoTime();
    }

    private void follow(Tools tools, BooleanSupplier isWatched, List<Library> ofSnapshot) throws IOException {
        record Taken(ChangeReader.Batch batch, long coveredNanos) {}
        ChangeReader begun = Objects.requireNonNull(reader);
        List<Library> libraries = ofSnapshot;
        try (ReplicationStream opened =
                new ReplicationStream(parts.directory, first, terms.mayResume ? AWAY_NANOS_MAX : 0, () -> isEnded)) {
            stream = opened;
            ChangeSender changes = new ChangeSender(opened, tools, lag, copyStartNanos);
            sender = changes;
            while (isWatched.getAsBoolean()) {
                Taken taken =
                        await(parts.onLoop(() -> begun.next().thenApply(of -> new Taken(of, begun.coveredNanos()))));
                switch (taken.batch) {
                    case ChangeReader.States(List<KeyState> states) -> changes.send(states);
                    case ChangeReader.Reset reset
                    when reset.cause() == ChangeReader.Cause.CLEARING -> changes.clear(reset.databases());
                    case ChangeReader.Reset _ ->
                        throw new IOException("it needs a full copy, because the change lists lack what it has missed."
                                + " If it was too far behind, raise change-list-bytes-max");
                }
                if (!libraries.equals(libraries())) {
                    libraries = libraries();
                    changes.sendLibraries();
                }
                changes.endBatch(taken.coveredNanos);
            }
            throw new IOException("the members no longer list all keys");
        }
    }

    private void pause() {
        checkWanted();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
    }

    private void checkWanted() {
        if (isEnded || (stream == null && !first.isOpen())) {
            throw new CancellationException();
        }
    }

    /** The result may never come: a quorum may stay away, and the server may stop. */
    private <T> T await(CompletableFuture<T> result) throws IOException {
        while (true) {
            checkWanted();
            try {
                return result.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (sender != null) {
                    sender.keepAlive();
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof CommandException refusal ? refusal : new IllegalStateException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }
    }
}
