package io.ringtail.server.psync;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.ReaderCatalog;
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
import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.migration.Spool;
import io.ringtail.server.session.Session;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RIVALRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int ID_BYTES = 20;

    /** What all followers of a node share. */
    record Parts(
            Services services,
            ClusterNode node,
            NameMessages messages,
            OwnCommands own,
            FollowerSetup setup,
            KeptSettings settings) {

        Path directory() {
            return setup.directory();
        }

        ThreadHost threads() {
            return setup.threads();
        }

        long nanoTime() {
            return threads().nanoTime();
        }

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
    record Terms(String address, Handshake.Extent extent, boolean mayResume, ExportTarget target, boolean takesJson) {

        /** After {@code ERR}, Redis falls back to {@code SYNC} at once, and never reports an offset. */
        String refusalCode() {
            return mayResume ? "NOMASTERLINK" : "ERR";
        }
    }

    /** What the snapshot and the changes of one follower are read with. */
    record Tools(FollowerSetup setup, ExportTarget target, OwnAnswers answers, LeftOut leftOut, ShadowCache shadows) {}

    /** How long a snapshot has taken to make and to send, and when that was done. */
    private record SentCopy(long tookNanos, long endNanos) {}

    final String id;
    final Terms terms;
    final FollowerLag lag;
    private final LeftOut leftOut;
    private final Parts parts;
    private final FollowerLink first;
    private final StateReads reads;
    private volatile CompletableFuture<?> thread = CompletableFuture.completedFuture(true);
    private volatile @Nullable ChangeReader reader;
    private volatile @Nullable ReplicationStream stream;
    private volatile boolean isEnded;

    /** Null until the end of the snapshot leaves. */
    private volatile @Nullable SentCopy sentCopy;

    /** When a connection last took the place of an open one. Guarded by this. */
    private long displacedNanos;

    // Confined to the thread.
    private @Nullable ChangeSender sender;
    private long copyStartNanos;
    private boolean hasSentLength;
    private List<Library> sentLibraries = List.of();

    FollowerRun(Parts parts, FollowerLink first, Terms terms) {
        this.parts = parts;
        this.first = first;
        this.terms = terms;
        byte[] random = new byte[ID_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        id = HexFormat.of().formatHex(random);
        leftOut = new LeftOut(terms.address, terms.takesJson);
        reads = new StateReads(parts.node, parts.own, StateCommand.Form.DUMP);
        lag = new FollowerLag(parts.nanoTime());
        displacedNanos = parts.nanoTime() - RIVALRY_NANOS;
    }

    /** @param copying lets one follower at a time make its snapshot */
    void start(WatchOfAll watch, Semaphore copying) {
        thread = parts.threads().start("follower", () -> run(watch, copying));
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

    /**
     * Returns false if the follower needs a full copy. A copy of a follower has its replication id, and must not take
     * its link. Behind one address, two such rivals show by taking the link in turn.
     */
    synchronized boolean resume(FollowerLink link, long offset) {
        if (link().isOpen()) {
            if (!link.address.equals(link().address) || parts.nanoTime() - displacedNanos < RIVALRY_NANOS) {
                return false;
            }
            displacedNanos = parts.nanoTime();
        }
        ReplicationStream begun = stream;
        if (begun == null || isEnded || !terms.mayResume || !begun.resume(link, offset)) {
            return false;
        }
        leftOut.json.resumed();
        // The follower may have gone back to an older file, and an import has not applied all that it has read.
        lag.acknowledged(Math.min(offset, lag.acknowledgedOffset()), parts.nanoTime());
        return true;
    }

    synchronized void acknowledged(Session session, long offset) {
        if (link().session == session) {
            boolean wasRefused = leftOut.json.isRefused();
            leftOut.json.acknowledged(offset);
            if (!wasRefused && leftOut.json.isRefused()) {
                LOG.warn(
                        "left out for the follower {}: all JSON documents, because it lacks the module",
                        link().address);
            }
            lag.acknowledged(offset, parts.nanoTime());
        }
    }

    /** Keys, the two keys of each feed, and search indexes. An import asks for the indexes itself. */
    long leftOutCount() {
        ReaderCatalog catalog = parts.node.catalog().current();
        return leftOut.count()
                + 2L * catalog.feeds().size()
                + (terms.target.isRingtail() ? 0 : catalog.entries().size());
    }

    /** Whether it has left without loading its snapshot, and a rest since that copy is not over yet. */
    boolean hasRefusedSnapshotWithin(int timesTheCopy, long leastNanos) {
        return sentCopy instanceof SentCopy(long tookNanos, long endNanos)
                && !link().isOpen()
                && lag.acknowledgedOffset() < 0
                && parts.nanoTime() - endNanos < Math.max(leastNanos, timesTheCopy * tookNanos);
    }

    /** Asks when the follower has all writes until now. */
    FollowerLag.Question ask(boolean isUrgent) {
        FollowerLag.Question question = lag.ask(parts.nanoTime(), isUrgent);
        if (reader instanceof ChangeReader hurried) {
            parts.loop().execute(hurried::hurry);
        }
        return question;
    }

    void end() {
        isEnded = true;
        first.endLineFeeds();
        reads.close();
        link().close();
    }

    void awaitEnd() {
        thread.join();
    }

    private void run(WatchOfAll watch, Semaphore copying) {
        try (ShadowFile file = new ShadowFile(parts.directory())) {
            parts.settings.maybeSave();
            OwnAnswers answers = new OwnAnswers(parts.own::runAtQuorum, this::await, parts.threads());
            ShadowCache shadows = new ShadowCache(file, parts.setup, terms.target, parts.node::allSpeak);
            serve(watch, copying, new Tools(parts.setup, terms.target, answers, leftOut, shadows));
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
                && first.sendLine("-" + terms.refusalCode() + " "
                        + reason.replaceFirst("^ERR ", "").replaceAll("\\p{Cntrl}", " "))) {
            first.closeWhenSent();
        }
    }

    private void serve(WatchOfAll watch, Semaphore copying, Tools tools) throws IOException {
        sentLibraries = libraries();
        first.beginLineFeeds();
        long watchVersion;
        try (FileChannel file = Spool.temporaryFile(parts.directory())) {
            while (!copying.tryAcquire()) {
                checkWanted();
                parts.threads().sleep(LOOK_NANOS);
            }
            try {
                copyStartNanos = parts.nanoTime();
                watchVersion = terms.extent.hasChanges() ? beginReader(watch) : 0;
                copy(tools, file);
            } finally {
                copying.release();
            }
            send(file);
        }
        if (terms.extent.hasChanges()) {
            follow(tools, () -> watch.isHeld(watchVersion));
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
        ChangeReader made = await(
                CompletableFuture.supplyAsync(() -> new ChangeReader(parts.messages, reads, all, null), parts.loop()));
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
        long keys = new SnapshotFile(parts, tools, reads, terms.extent).write(file, databases());
        leftOut.json.snapshotSent();
        if (!terms.extent.hasChanges()
                && leftOut.count() > 0
                && terms.target.equals(ExportTarget.UNKNOWN)
                && terms.takesJson) {
            // Such a client has no other way to learn of it.
            throw new IOException(
                    "the file would lack " + leftOut.count() + " keys, which the log names. Set psync-target to"
                            + " ringtail to get them, or to another server to do without them");
        }
        if (leftOutCount() > leftOut.count()) {
            LOG.warn("left out for the follower {}: search indexes, or the keys of feeds", terms.address);
        }
        LOG.info("the follower {} gets a snapshot of {} keys and {} bytes", terms.address, keys, file.size());
    }

    private void send(FileChannel file) throws IOException {
        first.endLineFeeds();
        hasSentLength = true;
        boolean ignored = first.sendLine("$" + file.size());
        for (long offset = 0; offset < file.size(); offset += first.send(file, offset, file.size())) {
            checkWanted();
            if (file.size() - offset <= FollowerLink.CHUNK_BYTES) {
                // The follower may fail to load the snapshot and ask again before this thread takes its next step.
                long nowNanos = parts.nanoTime();
                sentCopy = new SentCopy(nowNanos - copyStartNanos, nowNanos);
            }
        }
    }

    private void follow(Tools tools, BooleanSupplier isWatched) throws IOException {
        try (ReplicationStream opened =
                new ReplicationStream(parts.directory(), first, terms.mayResume ? AWAY_NANOS_MAX : 0, () -> isEnded)) {
            stream = opened;
            ChangeSender changes = new ChangeSender(parts, opened, tools, lag, copyStartNanos);
            sender = changes;
            while (true) {
                sendBatch(changes, isWatched);
                changes.sendWholeKeys(() -> sendBatch(changes, isWatched));
            }
        }
    }

    private void sendBatch(ChangeSender changes, BooleanSupplier isWatched) throws IOException {
        record Taken(ChangeReader.Batch batch, long coveredNanos) {}
        if (!isWatched.getAsBoolean()) {
            throw new IOException("the members no longer list all keys");
        }
        ChangeReader begun = Objects.requireNonNull(reader);
        Taken taken = await(parts.onLoop(() -> begun.next().thenApply(of -> new Taken(of, begun.coveredNanos()))));
        switch (taken.batch) {
            case ChangeReader.States(List<KeyState> states) -> changes.send(states);
            case ChangeReader.Reset reset
            when reset.cause() == ChangeReader.Cause.CLEARING -> changes.clear(reset.databases());
            case ChangeReader.Reset _ ->
                throw new IOException("it needs a full copy, because the change lists lack what it has missed."
                        + " If it was too far behind, raise change-list-bytes-max");
        }
        if (!sentLibraries.equals(libraries())) {
            sentLibraries = libraries();
            changes.sendLibraries();
        }
        if (changes.endBatch(taken.coveredNanos)) {
            parts.loop().execute(begun::hurry);
        }
    }

    private void checkWanted() {
        if (isEnded || (stream == null && !first.isOpen())) {
            throw new CancellationException();
        }
    }

    /** The result may never come: a quorum may stay away, and the server may stop. */
    private <T> T await(CompletableFuture<T> result) throws IOException {
        checkWanted();
        while (!parts.threads().await(result, LOOK_NANOS)) {
            checkWanted();
            if (sender != null) {
                sender.keepAlive();
            }
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CommandException refusal ? refusal : e;
        }
    }
}
