package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.memory.MemoryShare;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.wiring.ClientMemory;
import io.ringtail.server.job.wiring.Pipelines;
import io.ringtail.server.messaging.PostOffice;
import io.ringtail.server.waiting.BlockedClients;

/**
 * What the conversations of one event loop share. Confined to the loop.
 *
 * @param memory what the loop's connections hold
 */
record LoopShare(
        EventLoop eventLoop,
        Services services,
        Limits limits,
        ClientMemory clientMemory,
        MemoryShare memory,
        LoopTurns turns,
        Dispatcher dispatcher,
        Pipelines pipelines,
        Arrivals arrivals,
        BlockedClients blockedClients,
        PostOffice post) {}
