package io.ringtail.server.job.pipeline;

import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState.Blocked;
import io.ringtail.server.job.JobState.ForOwner;

/**
 * Has a command such as {@code BLPOP} look for elements before its client waits. In a lane, the try shares the round
 * trip and the group of the client's earlier writes. The command stays the head of its pipeline. Stateless.
 */
final class FirstTry {
    private FirstTry() {}

    static void begin(Job job, Blocked how, Delegates.Blocked waiting, Lanes lanes) {
        boolean followsOthers = !lanes.isEmpty() || !job.client().pending.isEmpty();
        switch (how) {
            case Blocked.Tried _ -> waiting.awaitElements();
            case Blocked.TryInLane(ForOwner route)
            when followsOthers || !waiting.seemsToFindNothing() -> {
                Job tried = waiting.newTry();
                tried.stopAt(route);
                tried.leavePipeline();
                lanes.add(tried, route.destination(), route.awaited());
            }
            case Blocked.Untried _, Blocked.TryInLane _ -> waiting.tryAside();
        }
    }
}
