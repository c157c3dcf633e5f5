package io.ringtail.server.net;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Source;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.MemoryStore;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.DataStatistics;
import io.ringtail.server.command.service.LoopData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store in memory with switches to make it misbehave: keys whose reads are cold, a log that refuses, a log that is
 * durable only when told so.
 */
final class HeapData implements DataSource {
    private final MemoryStore data = new MemoryStore(0);
    private final AtomicLong logged = new AtomicLong();
    private @Nullable LongConsumer durableListener;

    final AtomicInteger blockingReads = new AtomicInteger();
    /** User keys starting with this are cold. */
    volatile String coldPrefix = "";
    /** Whether replies wait until {@link #makeDurable}. */
    volatile boolean holdReplies;
    /** What the log says to a turn that wrote; null: nothing. */
    volatile @Nullable String refuseTurns;

    volatile @Nullable String refusal;

    volatile long throttleNanos;
    volatile boolean readsAwaitSync = true;
    /** To be changed before the server is made. Tests that count turns must not depend on the clock. */
    long turnNanosMax = Long.MAX_VALUE;

    @Override
    public long throttleNanos() {
        return throttleNanos;
    }

    @Override
    public boolean readsAwaitSync() {
        return readsAwaitSync;
    }

    @Override
    public long turnNanosMax() {
        return turnNanosMax;
    }

    /** What clients may occupy; to be changed before the server is made. */
    MemoryBudget memory = new MemoryBudget(512 << 20);

    /** Told the port when the server has it and serves nobody yet. */
    IntConsumer whenStarted = port -> {};
    /** Whether there are others that serve clients meanwhile. */
    boolean othersServe;

    boolean beganAfterCrash;

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public void start(int clientPort) {
        whenStarted.accept(clientPort);
    }

    @Override
    public boolean othersServe() {
        return othersServe;
    }

    @Override
    public boolean beganAfterCrash() {
        return beganAfterCrash;
    }

    /** Whether every turn that writes has a little for other nodes. */
    volatile boolean hasOtherNodes;
    /** Told of each key that is written, by the thread that writes it. */
    volatile Consumer<String> written = unused -> {};

    void makeDurable() {
        LongConsumer listener = durableListener;
        if (listener != null) {
            listener.accept(logged.get());
        }
    }

    long loggedPosition() {
        return logged.get();
    }

    @Override
    public Execution workerExecution() {
        return open(true, new AtomicBoolean());
    }

    @Override
    public LoopData openLoop(EventLoop loop, Runnable beginTurn) {
        AtomicBoolean wrote = new AtomicBoolean();
        Execution execution = open(false, wrote);
        return new LoopData() {
            @Override
            public Execution execution() {
                return execution;
            }

            @Override
            public boolean hasFewRequests() {
                return hasOtherNodes && wrote.get();
            }
        };
    }

    @Override
    public void whenDurable(LongConsumer listener) {
        durableListener = listener;
    }

    @Override
    public @Nullable String writeRefusal() {
        return refusal;
    }

    @Override
    public void syncPolicy(String policy) {}

    @Override
    public void flush() {}

    @Override
    public void sync() {}

    @Override
    public long keys(int database) {
        return data.node.estimateKeys(database);
    }

    @Override
    public long keysWithExpiry(int database) {
        return data.node.estimateExpiringKeys(database);
    }

    @Override
    public long nodeId() {
        return 1;
    }

    @Override
    public long lastFlushMillis() {
        return 0;
    }

    @Override
    public DataStatistics statistics() {
        return DataStatistics.NONE;
    }

    @Override
    public void close() throws IOException {
        data.close();
    }

    private Execution open(boolean mayBlock, AtomicBoolean wrote) {
        Execution execution = Execution.alone(data.node, mayBlock);
        MemoryStore.intercept(execution, MemoryStore.around(Source.class, (method, arguments, original) -> {
            if (method.equals("read") && !coldPrefix.isEmpty() && name(arguments[0]).startsWith(coldPrefix)) {
                if (!mayBlock) {
                    throw Pause.WORKER.restart();
                }
                blockingReads.incrementAndGet();
            }
            return original.call();
        }), MemoryStore.around(Commit.class, (method, arguments, original) -> {
            Object result = original.call();
            if (method.equals("write")) {
                wrote.set(true);
                written.accept(name(arguments[0]));
            }
            return method.equals("endTurn") && wrote.getAndSet(false) ? logTurn() : result;
        }));
        return execution;
    }

    private static String name(Object key) {
        return new String(((Key) key).userKey(), StandardCharsets.UTF_8);
    }

    private long logTurn() {
        String reason = refuseTurns;
        if (reason != null) {
            throw new WriteRefusedException(reason);
        }
        long position = logged.incrementAndGet();
        return holdReplies ? position : 0;
    }
}
