package io.ringtail.server.data;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.peer.LoopLinks;
import org.jspecify.annotations.Nullable;

/** One event loop's part of the cluster, and the links it is reached by. Confined to the loop. */
record ClusterLoopData(DataLoop data, LoopLinks peers) implements LoopData {
    @Override
    public Execution execution() {
        return data.execution();
    }

    @Override
    public DataLoop links() {
        return data;
    }

    @Override
    public void endTurn(long position, @Nullable String failure) {
        data.endTurn(position, failure);
    }

    @Override
    public void flush(boolean mayLinger) {
        peers.endTurn(mayLinger);
    }

    @Override
    public void durable(long position) {
        data.durable(position);
        peers.flush();
    }

    @Override
    public void durableNoMore(String failure) {
        data.durableNoMore(failure);
        peers.flush();
    }

    @Override
    public void close() {
        data.close();
    }
}
