package io.ringtail.server.command.service;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.security.Security;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The data behind this server, as its assembly hands them over: an execution for each thread, and what the server has
 * to tell or to do about storage as a whole. Tests and the simulation have their own.
 *
 * <p>Safe for concurrent use.
 */
public interface DataSource extends AutoCloseable {
    /** In the place of a position: nothing more becomes durable, ever. */
    long DURABLE_NO_MORE = -1;

    /** What is under way for clients may occupy, here and in messages between nodes. The same each time. */
    MemoryBudget memory();

    /** What one worker runs commands with. The caller closes it. */
    Execution workerExecution();

    /** The node's wall clock. Waiting clients are served in the order of their arrival by this clock. */
    default long wallMillis() {
        return System.currentTimeMillis();
    }

    default SmallFile functions() {
        return SmallFile.NONE;
    }

    default SmallFile users() {
        return SmallFile.NONE;
    }

    /** Data without a directory have never had a backup. */
    default LastBackup lastBackup() {
        return new LastBackup(SmallFile.NONE, () -> 0, this::wallMillis);
    }

    /** Gives the links between nodes their secrets and their TLS. Called once, before {@link #start}. */
    default void secure(Security security) throws IOException {}

    /**
     * What one event loop has of the data. Called once for each, before anything else of the loop's.
     *
     * @param beginTurn called when there is something for the end of a turn, so that there will be one
     */
    LoopData openLoop(EventLoop loop, Runnable beginTurn);

    /**
     * Takes up the node's place among others. Called once, before clients are served.
     *
     * @param clientPort where they are
     * @throws IOException when that is not possible, in one line
     */
    default void start(int clientPort) throws IOException {}

    /**
     * Whether, at the end of {@link #start}, all other members of the cluster were there and clients were served by
     * them, so that this node may take some time to make itself ready. For the thread that called that.
     */
    default boolean othersServe() {
        return false;
    }

    /** Whether the last run has ended without a clean stop. */
    default boolean beganAfterCrash() {
        return false;
    }

    /**
     * What counts commands and the work of event loops, for who tells others of it. Called once, before {@link #start}.
     */
    default void metrics(Metrics counted) {}

    /** Says once a second that clients are busy, so that the store does not rest. */
    default void noteUse() {}

    /** Hands this node's work to other nodes. It has to be able to carry out their commands meanwhile. */
    default void retire() {}

    /** Ends what joins this node with others, while the event loops still run. */
    default void leave(long timeoutMillis) {}

    /**
     * Has {@code listener} told each time the log has become durable further on: everything up to and including the
     * position given; and once, with {@link #DURABLE_NO_MORE}, when syncing has failed. Called on any thread; the
     * listener does not block.
     */
    void whenDurable(LongConsumer listener);

    /**
     * Why writes are refused now, as an error reply ({@code MISCONF …}); null when they are taken. Costs one volatile
     * read.
     */
    @Nullable String writeRefusal();

    /** The same of one write of about so many bytes. A full disk still takes some kinds. */
    default @Nullable String writeRefusal(WriteKind kind, long bytes) {
        return writeRefusal();
    }

    /** Whether a write should wait a moment, until a full disk has got room back. Costs one volatile read. */
    default boolean asksToWait(WriteKind kind) {
        return false;
    }

    /** How long writers should wait after a turn that has written, so that flushes and syncs keep up. */
    default long throttleNanos() {
        return 0;
    }

    /** Whether a client that has only read waits for the sync of other clients' writes too. */
    default boolean readsAwaitSync() {
        return true;
    }

    /** How long an event loop runs commands before it sends their replies and looks for other clients. */
    default long turnNanosMax() {
        return 2_000_000;
    }

    /** Changes when writes are synced: {@code always}, {@code everysec} or {@code no}. */
    void syncPolicy(String policy);

    /** Writes all that is in memory to tables. Blocks until that is done. */
    void flush() throws IOException;

    /** Returns when all that was written before is durable. Blocks. */
    void sync() throws IOException;

    /** The node these data belong to, in its cluster; null when they belong to none. */
    default @Nullable ClusterView cluster() {
        return null;
    }

    /** Which node this is, the same for as long as its data live. */
    long nodeId();

    /** When {@link #flush} last ended well, or the store was opened, in milliseconds since 1970. */
    long lastFlushMillis();

    /** Numbers for {@code INFO}, as of about now. Does not block. */
    DataStatistics statistics();

    /** Begins to count reads anew. */
    default void resetReads() {}

    /** About how many keys a database has: a count that is at most a while old. May block. */
    long keys(int database);

    /** About how many of them end at some time. May block. */
    long keysWithExpiry(int database);

    /** Stops taking writes, makes what was taken durable, and closes all files. */
    @Override
    void close() throws IOException;
}
