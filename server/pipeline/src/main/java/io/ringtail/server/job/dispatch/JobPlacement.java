package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.EarlierOperations;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.PendingOperations;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.route.Route;
import io.ringtail.cluster.route.Router;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.view.Obstacle;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.ForOwner;
import io.ringtail.server.job.JobState.HandedBack;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.parts.PartsCutter;
import io.ringtail.server.job.run.Plan;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import java.util.List;

/**
 * Takes a job of a cluster as far as it gets without waiting. It runs the job, and when a run ends with a {@link
 * Restart}, it gets what was missing or finds the job's route. Pipelines and the queues of slots use it alike.
 *
 * <p>Reads of this node's keys and blind writes of one key run at once. Any other job is routed first. Confined to its
 * event loop.
 */
final class JobPlacement {

    private final Execution execution;
    private final Runner runner;
    private final LocalRuns local;
    private final JobRoutes routes;
    private final Plan plan;
    private final PartsCutter cutter;

    JobPlacement(Runner runner, LocalRuns local, JobRoutes routes) {
        this.local = local;
        this.execution = runner.call.execution();
        this.runner = runner;
        this.routes = routes;
        this.plan = routes.plan;
        this.cutter = new PartsCutter(runner.call);
    }

    /**
     * Runs a job on an event loop of a cluster.
     *
     * @param followers {@link Followers#NONE} unless the job is the first in a slot's queue
     */
    JobState run(Job job, ReplyWriter reply, Followers followers) {
        try {
            JobState state = job.client().isPlaced() ? JobState.READY : begin(job, followers);
            while (state == JobState.READY) {
                state = attempt(job, reply, followers);
            }
            return state;
        } catch (QuorumException | CommandException e) {
            execution.fetcher().release(job.client());
            return runner.fail(job, job.command(), reply, String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError e) {
            execution.fetcher().release(job.client());
            throw e;
        }
    }

    /** Notes what the scripts and the long commands of a job need. Returns false if the job has to be postponed. */
    private boolean describeScripts(Job job) {
        if (job.has(CommandFlag.MAY_TAKE_LONG)) {
            job.findings().mayTakeMillis(Calls.LONG_COMMAND_MILLIS);
        }
        if (!job.hasScripts()) {
            return true;
        }
        runner.services.messaging().checkAllUpgraded("a script");
        job.findings().note(Finding.NEEDS_REPLICA);
        job.findings().mayTakeMillis(runner.services.scripts().timeLimitMillis());
        Session session = job.session();
        return session == null || session.unannouncedScripts().get() == 0;
    }

    /** Routes a job as far as the table tells. */
    private JobState begin(Job job, Followers followers) {
        JobFindings findings = job.findings();
        ClientState client = job.client();
        Command command = job.command();
        boolean writes = command.has(CommandFlag.WRITE)
                || job.queued() != null
                || findings.has(Finding.NEEDS_LOCKS)
                || job.hasScripts();
        Tracker tracker = job.tracker();
        client.intent.declare(writes, tracker != null && tracker.noLoop);
        if (!describeScripts(job)) {
            return Wait.POSTPONED;
        }
        if (!command.has(CommandFlag.READONLY) || command.has(CommandFlag.NO_MULTI) || routes.announcesMisses()) {
            client.reply.forbidShowing();
        }
        if (!writes && findings.isOvertaken()) {
            keepWritersOut(job);
        }
        if (findings.has(Finding.FOLLOWS_EARLIER_WRITES) && !client.pending.mayPublish()) {
            return Wait.BEHIND;
        }
        QueuedTransaction queued = job.queued();
        if (!client.intent.writes() || (queued != null && queued.transaction().failed())) {
            return beginRead(job);
        }
        return beginWrite(job, followers);
    }

    /**
     * Until earlier writes have ended, no store shows a clearing, and nobody counts the copies of a write. A pattern
     * may name any of their keys.
     */
    private JobState beginRead(Job job) {
        PendingOperations pending = job.client().pending;
        boolean followsWrites = job.command().has(CommandFlag.COUNTS_COPIES)
                || (job.command().has(CommandFlag.READS_BY_PATTERN) && routes.followsAll(job));
        boolean waits = followsWrites ? pending.hasWrites() : pending.hasBarrier();
        if (waits) {
            return Wait.BEHIND;
        }
        // Its record may have been fetched ahead.
        if (!job.client().hasFetched()
                && routes.seemsForeign(job)
                && routes.route(job, job.client(), false) instanceof Route.AtOwner replica) {
            return leaveFor(job, replica);
        }
        return JobState.READY;
    }

    private JobState beginWrite(Job job, Followers followers) {
        JobFindings findings = job.findings();
        Command command = job.command();
        PendingOperations pending = job.client().pending;
        // A clearing and a write may each be repeated with a later time, so one has to end before the other begins.
        if (pending.hasBarrier() || (Plan.clears(command) && pending.hasWrites())) {
            return Wait.BEHIND;
        }
        job.client().fetched.want(findings.has(Finding.NEEDS_REPLICA) ? ValuePart.ALL : Plan.wanted(command));
        if (job.queued() != null
                || findings.has(Finding.NEEDS_REPLICA)
                || findings.has(Finding.NEEDS_LOCKS)
                || findings.has(Finding.NEEDS_PARTS)
                || Plan.readsThenWrites(command)
                // In its queue the job still runs first, which tells how much of large values it needs.
                || (followers == Followers.NONE
                        && !Plan.mayBeBlind(job)
                        && !plan.keysOf(job).isEmpty())) {
            return place(job, followers);
        }
        // It must not change what an earlier read has shown and may have to show again.
        boolean overtakesRead = pending.hasReads() && (plan.keysOf(job).isEmpty() || plan.any(pending::hasRead));
        if (!overtakesRead) {
            return JobState.READY;
        }
        return plan.isEmpty() || command.has(CommandFlag.OVERWRITES) ? Wait.BEHIND : place(job, followers);
    }

    /** A read keeps writers out as a write does: under its locks. */
    private void keepWritersOut(Job job) {
        ClientState client = job.client();
        Places places = execution.owners().placesOf(job.client());
        boolean locks = Router.haveOneSlot(plan.keysOf(job)) || plan.any(key -> places.isLed(key, false));
        client.intent.declare(locks, client.intent.writesHere());
        client.reply.forbidShowing();
        job.findings().note(Finding.NEEDS_REPLICA);
        execution.fetcher().release(job.client());
    }

    private JobState attempt(Job job, ReplyWriter reply, Followers followers) {
        ClientState client = job.client();
        Fetcher fetcher = execution.fetcher();
        if (client.locks.isLacking()) {
            boolean isFirst = !job.findings().has(Finding.AWAITS_LOCKS);
            fetcher.release(client);
            return isFirst ? place(job, followers) : awaitLeader(client);
        }
        if (client.isPlaced() && job.queued() != null) {
            client.fetched.checkAllRead();
        }
        int shownBefore = client.pending.shownInTurn();
        Restart.Cause cause = runner.run(job, job.origin(), reply, followers);
        if (cause == null) {
            if (client.isPlaced() && client.intent.writes()) {
                execution.entries().confirm(client);
                fetcher.release(client);
            } else if (client.isPlaced()) {
                fetcher.leave(client);
            }
            return JobState.ANSWERED;
        }
        if (cause == Pause.SUSPENDED) {
            return local.leave(job);
        }
        client.pending.unshow(shownBefore);
        if (followers != Followers.NONE && job.isBriefRead() && client.fetched.awaitsLongGathering()) {
            // The writers of the slot would wait for each page of the walk.
            fetcher.release(client);
            return Wait.FOR_WORKER;
        }
        if (cause == Reroute.FETCH && client.isPlaced()) {
            boolean isHere = !execution.borrowedLocks().tryMissing(client) && fetcher.fetchMissing(client);
            return isHere ? JobState.READY : Wait.CALLBACK;
        }
        fetcher.release(client);
        return switch (cause) {
            case Reroute.FETCH -> place(job, followers);
            case Reroute.LOCK -> client.intent.writes() ? placeAtReplica(job, followers) : begin(job, followers);
            case Reroute.ORDER -> begin(job, followers);
            case Reroute.PARTS -> inParts(job, followers);
            case Pause.WORKER -> followers == Followers.NONE && mayMissOwnWrite(job) ? Wait.BEHIND : Wait.FOR_WORKER;
            case Pause _, Obstacle _, Rerun _ -> local.await(cause, job, reply);
        };
    }

    /** A worker does not wait for the writes of its pipeline, and the job may not have come to their keys yet. */
    private boolean mayMissOwnWrite(Job job) {
        PendingOperations pending = job.client().pending;
        return pending.hasWrites() && plan.keysOf(job).any(key -> pending.hasWrite(key) || pending.mayLackWrite(key));
    }

    private JobState placeAtReplica(Job job, Followers followers) {
        if (job.findings().has(Finding.NEEDS_REPLICA) && plan.keysOf(job).isEmpty()) {
            throw new IllegalStateException(job.command().fullName() + " changes a collection and names no key");
        }
        job.findings().note(Finding.NEEDS_REPLICA);
        job.client().fetched.want(ValuePart.ALL);
        return place(job, followers);
    }

    /** Brings the records of a job here, or finds the queue that it has to go to. */
    private JobState place(Job job, Followers followers) {
        ClientState client = job.client();
        boolean isQueued = followers != Followers.NONE;
        // What was read ahead stays, if the job only passes through.
        if (client.isPlaced() || !client.hasFetched() || client.suspension() != null) {
            execution.fetcher().release(client);
        }
        if (job.command().has(CommandFlag.CHANGES_COLLECTION)) {
            job.findings().note(Finding.NEEDS_REPLICA);
        }
        Route route = routes.route(job, client, isQueued);
        boolean waitsInLane = !isQueued && route instanceof Route.AtOwner;
        if (!waitsInLane && overtakesPending(job)) {
            return Wait.BEHIND;
        }
        return switch (route) {
            case Route.QuorumRead _ -> fetch(job, -1, false);
            case Route.UnderLocks(boolean isLed) -> borrowLocks(job, isLed, followers);
            case Route.InParts _ -> inParts(job, followers);
            case Route.AtOwner(long memberId, int keyIndex, int slot, boolean isLed)
            when isQueued && memberId == Places.SELF -> {
                if (!isLed) {
                    execution.owners().actAsPrimary(client, plan.get(keyIndex));
                }
                yield fetch(job, slot, isLed);
            }
            case Route.AtOwner _, Route.NoLeader _ -> isQueued ? HandedBack.MOVED : leaveFor(job, route);
        };
    }

    /** Whether a job of the plan's keys conflicts with reads or writes that its pipeline has made by itself. */
    private boolean overtakesPending(Job job) {
        PendingOperations pending = job.client().pending;
        return !pending.isEmpty()
                && (Plan.clears(job) || plan.any(key -> pending.hasWrite(key) || pending.hasRead(key)));
    }

    /** Finds a job's destination. It waits in its lane for what its pipeline has read and written of its keys. */
    private JobState leaveFor(Job job, Route route) {
        PendingOperations pending = job.client().pending;
        Destination destination = routes.destination(job, job.client(), route);
        boolean overtakes = overtakesPending(job);
        // A plain write outlives the loss of its leader only outside of a group, so it waits here.
        if (destination == null || (overtakes && job.command().has(CommandFlag.OVERWRITES))) {
            return Wait.BEHIND;
        }
        // Without a leader, an earlier write may be given a later version than what the job writes.
        if (!pending.isEmpty() && (routes.followsAll(job) || (!destination.isLed() && pending.hasWrites()))) {
            return Wait.BEHIND;
        }
        if (destination.isLed() && destination.way() == Destination.Way.IN_GROUP) {
            execution.owners().countOwnCommand(destination.slot());
        }
        if (destination.touchesOtherSlots()) {
            execution.fetcher().release(job.client());
        } else {
            job.client().fetched.skipSlot(destination.slot());
        }
        return new ForOwner(destination, overtakes ? pending.soFar() : EarlierOperations.NONE);
    }

    /** See {@link io.ringtail.server.job.JobExecutor#queueAt}. */
    JobState queueAt(Job job, int slot, boolean needsLeader) {
        ClientState client = job.client();
        try {
            if (!describeScripts(job) || client.pending.hasBarrier()) {
                return Wait.BEHIND;
            }
            Route route = routes.routeToQueue(job, client, true);
            boolean isThere =
                    route instanceof Route.AtOwner owner && owner.slot() == slot && (owner.isLed() || !needsLeader);
            JobState state = isThere ? leaveFor(job, route) : Wait.BEHIND;
            if (state instanceof ForOwner) {
                job.findings().note(Finding.NEEDS_LOCKS);
                if (job.session() != null && Plan.isPlainWrite(job)) {
                    job.findings().note(Finding.AWAITS_SUBMISSION);
                }
            }
            return state;
        } catch (QuorumException | CommandException e) {
            // The job meets this again when its turn has come.
            return Wait.BEHIND;
        }
    }

    /** Whether a job may join the group of a job that has its locks. */
    boolean mayFollow(Job job, Job first) {
        try {
            boolean ignored = describeScripts(job);
            boolean isGroupLed = first.client().isLed();
            Route route = routes.route(job, first.client(), true);
            boolean isLedHere = route instanceof Route.AtOwner at && at.isLed() && at.memberId() == Places.SELF;
            if (isGroupLed && isLedHere && !execution.fetcher().leaderLocks.tryFor(first.client(), plan)) {
                return false;
            }
            // Each key of a led job is checked against the locks when the job comes to it.
            return switch (route) {
                case Route.AtOwner owner ->
                    owner.isLed() == isGroupLed
                            && (owner.isLed() || first.client().locks.holds(owner.slot()));
                case Route.UnderLocks(boolean isLed) -> isLed && isGroupLed && !Plan.clears(job);
                case Route.QuorumRead _, Route.InParts _, Route.NoLeader _ -> false;
            };
        } catch (QuorumException | CommandException e) {
            return false;
        }
    }

    private JobState inParts(Job job, Followers followers) {
        execution.fetcher().release(job.client());
        return followers == Followers.NONE ? cutter.begin(job) : HandedBack.FOR_PARTS;
    }

    private JobState awaitLeader(ClientState client) {
        if (!execution.owners().isPatient(client)) {
            throw new QuorumException(FailureTexts.of(Failure.NO_LEADER));
        }
        return Wait.POSTPONED;
    }

    private JobState borrowLocks(Job job, boolean isLed, Followers followers) {
        List<List<Key>> ahead = isLed ? FollowerKeys.of(job, followers, plan, execution.fetcher()) : List.of();
        planRecords(job, isLed);
        if (isLed && job.session() != null && plan.size() > 0) {
            execution.owners().countOwnCommand(plan.keys()[0].slot());
        }
        execution.borrowedLocks().fetch(job.client(), plan.keys(), plan.size(), ahead, job.host()::resume);
        return Wait.CALLBACK;
    }

    /** @param slot to be locked; negative for none */
    private JobState fetch(Job job, int slot, boolean isLed) {
        planRecords(job, isLed);
        Fetcher fetcher = execution.fetcher();
        boolean isHere = isLed && !Router.haveOneSlot(plan)
                ? fetcher.fetchTied(job.client(), plan.keys(), plan.size(), job.host()::resume)
                : fetcher.fetch(job.client(), plan.keys(), plan.size(), slot, job.host()::resume);
        return isHere ? JobState.READY : Wait.CALLBACK;
    }

    private void planRecords(Job job, boolean isLed) {
        plan.recordsOf(job);
        if (isLed) {
            execution.entries().lead(plan, Plan.clears(job), !job.isRead());
        }
    }
}
