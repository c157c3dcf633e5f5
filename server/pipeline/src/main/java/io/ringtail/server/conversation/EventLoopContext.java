package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.memory.MemoryShare;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.wiring.ClientMemory;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.job.wiring.Pipelines;
import io.ringtail.server.job.wiring.WorkerPool;
import io.ringtail.server.loop.BusyPoll;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.waiting.BlockedClients;

/** What the connections of one event loop share. It only wires. Confined to the loop, except {@link #durable}. */
public final class EventLoopContext {

    public final EventLoop loop;
    public final Services services;
    public final SharedReceiveBuffer receiveBuffer = new SharedReceiveBuffer();

    final Limits limits;
    final ClientMemory clientMemory;
    /** What the loop's connections hold. */
    final MemoryShare memory;

    final LoopTurns turns;
    final AdmissionControl admission;
    final Dispatcher dispatcher;
    final Pipelines pipelines;
    final BlockedClients blockedClients;

    public EventLoopContext(
            EventLoop loop, Services services, WorkerPool workers, Limits limits, ClientMemory clientMemory) {
        this.loop = loop;
        this.services = services;
        this.limits = limits;
        this.clientMemory = clientMemory;
        turns = new LoopTurns(loop, services);
        LoopData data = turns.data;
        Execution execution = data.execution();
        services.scripts().openLoop(data.links());
        services.security().openLoop(data.links());
        blockedClients = new BlockedClients(services.waiting(), loop, execution, data.links());
        dispatcher = turns.dispatcher;
        pipelines = new Pipelines(
                new Pipelines.Context(
                        services, turns, loop, execution, data.links(), blockedClients, workers, clientMemory),
                dispatcher);
        memory = new MemoryShare(clientMemory.budget());
        admission = new AdmissionControl(
                turns,
                clientMemory.budget(),
                services.configuration().integer(Settings.IO_THREADS),
                () -> services.pause().endMillis() > System.currentTimeMillis());
    }

    /** Any thread may ask. */
    boolean inEventLoop() {
        return loop.inEventLoop();
    }

    public OwnCommands ownCommands() {
        return new OwnCommands(pipelines);
    }

    /** To be called before the loop serves. */
    public void polls(BusyPoll ofLoop) {
        turns.polls(ofLoop);
    }

    /** See {@link LoopTurns#durable}. */
    public void durable(long position) {
        turns.durable(position);
    }

    public void everySecond() {
        blockedClients.everySecond();
        turns.everySecond();
    }

    /** Sends or drops what waits and gives back what the loop holds; on the loop, after its last connection closed. */
    public void close() {
        turns.close();
        receiveBuffer.free();
    }
}
