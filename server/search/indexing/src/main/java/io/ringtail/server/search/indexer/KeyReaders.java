package io.ringtail.server.search.indexer;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.node.ClusterNode;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Lends {@link KeyReader}s. There are as many as threads have used at one time. Safe for concurrent use. */
public final class KeyReaders implements AutoCloseable {
    private final ClusterNode node;
    private final int valueBytesMax;
    private final Deque<KeyReader> idle = new ConcurrentLinkedDeque<>();

    public KeyReaders(ClusterNode node, int valueBytesMax) {
        this.node = node;
        this.valueBytesMax = valueBytesMax;
    }

    /** The caller closes it. */
    public KeyReader borrow() {
        KeyReader reader = idle.pollFirst();
        reader = reader != null
                ? reader
                : new KeyReader(Execution.alone(node.local(), true), valueBytesMax, idle::addFirst);
        reader.readsOneReplica(!node.isAlone());
        return reader;
    }

    /** After all readers were given back. */
    @Override
    public void close() {
        for (KeyReader reader = idle.poll(); reader != null; reader = idle.poll()) {
            reader.free();
        }
    }
}
