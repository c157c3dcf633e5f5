package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.memory.MemoryShare;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.wiring.ClientMemory;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.job.wiring.Pipelines;
import io.ringtail.server.job.wiring.WorkerPool;
import io.ringtail.server.loop.BusyPoll;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.waiting.BlockedClients;

/** Makes what the connections of one event loop share. It only wires. Confined to the loop, except {@link #durable}. */
public final class EventLoopContext {

    public final EventLoop loop;
    public final Services services;
    public final SharedReceiveBuffer receiveBuffer = new SharedReceiveBuffer();

    private final LoopShare share;

    public EventLoopContext(
            EventLoop loop, Services services, WorkerPool workers, Limits limits, ClientMemory clientMemory) {
        this.loop = loop;
        this.services = services;
        LoopTurns turns = new LoopTurns(loop, services);
        LoopData data = turns.data;
        Execution execution = data.execution();
        services.scripts().openLoop(data.links());
        services.security().openLoop(data.links());
        BlockedClients blockedClients = new BlockedClients(services.waiting(), loop, execution, data.links());
        Dispatcher dispatcher = turns.dispatcher;
        Pipelines pipelines = new Pipelines(
                new Pipelines.Context(
                        services, turns, loop, execution, data.links(), blockedClients, workers, clientMemory),
                dispatcher);
        MemoryShare memory = new MemoryShare(clientMemory.budget());
        share = new LoopShare(
                loop,
                services,
                limits,
                clientMemory,
                memory,
                turns,
                dispatcher,
                pipelines,
                turns.arrivals,
                blockedClients,
                turns.post);
    }

    LoopShare share() {
        return share;
    }

    public OwnCommands ownCommands() {
        return new OwnCommands(share.pipelines());
    }

    /** To be called before the loop serves. */
    public void polls(BusyPoll ofLoop) {
        share.turns().polls(ofLoop);
    }

    /** See {@link LoopTurns#durable}. */
    public void durable(long position) {
        share.turns().durable(position);
    }

    public void everySecond() {
        share.blockedClients().everySecond();
        share.turns().everySecond();
    }

    /** Sends or drops what waits and gives back what the loop holds; on the loop, after its last connection closed. */
    public void close() {
        share.turns().close();
        receiveBuffer.free();
    }
}
