package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.cluster.fetch.JobPlacement;
import io.ringtail.cluster.fetch.Need;
import io.ringtail.cluster.fetch.PendingOperations;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.route.Route;
import io.ringtail.cluster.route.Router;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Job.State;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.parts.PartsCutter;
import io.ringtail.server.job.run.Plan;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import java.util.Objects;

/**
 * Takes a job as far as it gets without waiting: it runs the job, and when a run ends with a {@link Restart}, it gets
 * what was missing or finds the job's route. Pipelines and the queues of slots drive their jobs alike.
 *
 * <p>On a node alone every job runs at once. So do reads and blind writes of one key in a cluster. Any other job is
 * routed first. One for each thread that runs jobs; confined to it.
 */
final class JobDriver {

    private static final String RING_CHANGES =
            "CLUSTERDOWN the cluster is letting nodes in and its partitions change owners, try again";

    /** How long a leader is waited for that may be running a command in the background. A silent link ends sooner. */
    private static final long LONG_COMMAND_MILLIS = 3_600_000;

    private final Execution execution;
    private final Runner runner;
    private final JobRoutes routes;
    private final Plan plan;
    private final PartsCutter cutter;

    JobDriver(Runner runner, JobRoutes routes) {
        this.execution = runner.call.execution();
        this.runner = runner;
        this.routes = routes;
        this.plan = routes.plan;
        this.cutter = new PartsCutter(runner.services.table(), runner.call);
    }

    /** Runs a job that needs no route: on a node alone, or on a worker. */
    State runHere(Job job, Origin countedAs, ReplyWriter reply) {
        Restart.Reason reason = runner.run(job, countedAs, reply, Followers.NONE);
        return reason == null ? State.ANSWERED : await(reason, job, reply);
    }

    private State await(Restart.Reason reason, Job job, ReplyWriter reply) {
        if (reason == Restart.Reason.IN_LINE || reason == Restart.Reason.BUSY || reason == Restart.Reason.LATER) {
            job.client().endSuspension();
        }
        return switch (reason) {
            case WORKER -> State.FOR_WORKER;
            case IN_LINE -> State.IN_LINE;
            case BUSY -> State.POSTPONED;
            case SUSPENDED -> leave(job);
            case CALLBACK -> job.parts() == null ? State.WAITING : State.IN_PARTS;
            case LATER ->
                job.findings().retries() ? State.POSTPONED : runner.fail(job, job.command(), reply, RING_CHANGES);
            case FETCH, LOCK, PARTS, ORDER, LONG_WORK, BACKGROUND, STRIPES ->
                throw new IllegalStateException(job.command().fullName() + ": " + reason);
        };
    }

    /** Starts the thread that a suspended job waits for. A worker leaves that to the job's loop. */
    private State leave(Job job) {
        if (execution.mayBlock()) {
            return State.POSTPONED;
        }
        Objects.requireNonNull(job.client().suspension()).leave(job.host()::resumeSoon);
        return State.WAITING;
    }

    /**
     * Runs a job on an event loop of a cluster.
     *
     * @param followers {@link Followers#NONE} unless the job is the first in a slot's queue
     */
    State run(Job job, ReplyWriter reply, Followers followers) {
        try {
            State state = job.client().placement.isPlaced() ? State.READY : begin(job, followers);
            while (state == State.READY) {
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
            job.findings().mayTakeMillis(LONG_COMMAND_MILLIS);
        }
        if (!job.hasScripts()) {
            return true;
        }
        runner.services.messaging().checkAllUpgraded("a script");
        job.findings().add(Need.REPLICA);
        job.findings().mayTakeMillis(runner.services.scripts().timeLimitMillis());
        Session session = job.session();
        return session == null || session.unannouncedScripts().get() == 0;
    }

    /** Routes a job as far as the table tells. */
    private State begin(Job job, Followers followers) {
        JobFindings findings = job.findings();
        JobPlacement placement = job.client().placement;
        Command command = job.command();
        boolean writes =
                command.has(CommandFlag.WRITE) || job.queued() != null || findings.has(Need.LOCKS) || job.hasScripts();
        Tracker tracker = job.tracker();
        placement.intend(writes, tracker != null && tracker.noLoop);
        if (!describeScripts(job)) {
            return State.POSTPONED;
        }
        if (!command.has(CommandFlag.READONLY) || command.has(CommandFlag.NO_MULTI)) {
            placement.showNoReads();
        }
        if (!writes && findings.isOvertaken()) {
            keepWritersOut(job);
        }
        PendingOperations pending = job.client().pending;
        if (findings.has(Need.EARLIER_WRITES) && !pending.mayPublish()) {
            return State.BEHIND;
        }
        QueuedTransaction queued = job.queued();
        if (!placement.writes() || (queued != null && queued.transaction().failed())) {
            // Until they have ended, no store shows a clearing, and nobody counts the copies of a write.
            boolean needsAll = command.firstKey() == 0 && command.name().startsWith("wait");
            return (needsAll ? pending.hasWrites() : pending.hasBarrier()) ? State.BEHIND : State.READY;
        }
        // A clearing and a write may each be repeated with a later time, so one has to end before the other begins.
        if (pending.hasBarrier() || (Plan.clears(command) && pending.hasWrites())) {
            return State.BEHIND;
        }
        placement.want(findings.has(Need.REPLICA) ? ValuePart.ALL : Plan.wanted(command));
        if (queued != null
                || findings.has(Need.REPLICA)
                || findings.has(Need.LOCKS)
                || findings.has(Need.PARTS)
                || Plan.readsThenWrites(command)) {
            return place(job, followers);
        }
        // It must not change what an earlier read has shown and may have to show again.
        boolean overtakesRead = pending.hasReads() && (plan.keysOf(job).isEmpty() || plan.any(pending::hasRead));
        return overtakesRead ? State.BEHIND : State.READY;
    }

    /** A read keeps writers out as a write does: under its locks. */
    private void keepWritersOut(Job job) {
        JobPlacement placement = job.client().placement;
        Places places = execution.owners().placesOf(job.client());
        boolean locks = Router.haveOneSlot(plan.keysOf(job)) || plan.any(key -> places.isLed(key, false));
        placement.intend(locks, placement.writesHere());
        placement.showNoReads();
        job.findings().add(Need.REPLICA);
        execution.fetcher().release(job.client());
    }

    private State attempt(Job job, ReplyWriter reply, Followers followers) {
        ClientState client = job.client();
        JobPlacement placement = client.placement;
        Fetcher fetcher = execution.fetcher();
        if (client.locks.isLacking()) {
            boolean isFirst = !job.findings().has(Need.AWAITED_LOCKS);
            fetcher.release(client);
            return isFirst ? place(job, followers) : awaitLeader(client);
        }
        if (placement.isPlaced() && job.queued() != null) {
            client.fetched.checkAllRead();
        }
        int shownBefore = client.pending.shownInTurn();
        Restart.Reason reason = runner.run(job, job.origin(), reply, followers);
        if (reason == null) {
            if (placement.isPlaced() && placement.writes()) {
                execution.entries().confirm(client);
                fetcher.release(client);
            } else if (placement.isPlaced()) {
                fetcher.leave(client);
            }
            return State.ANSWERED;
        }
        if (reason == Restart.Reason.SUSPENDED) {
            return leave(job);
        }
        client.pending.unshow(shownBefore);
        if (reason == Restart.Reason.FETCH && placement.isPlaced()) {
            boolean isHere = !execution.borrowedLocks().tryMissing(client) && fetcher.fetchMissing(client);
            return isHere ? State.READY : State.WAITING;
        }
        fetcher.release(client);
        return switch (reason) {
            case FETCH -> place(job, followers);
            case LOCK -> placement.writes() ? placeAtReplica(job, followers) : begin(job, followers);
            case ORDER -> begin(job, followers);
            case PARTS -> inParts(job, followers);
            case WORKER, CALLBACK, LATER, LONG_WORK, BACKGROUND, STRIPES, IN_LINE, BUSY, SUSPENDED ->
                await(reason, job, reply);
        };
    }

    private State placeAtReplica(Job job, Followers followers) {
        if (job.findings().has(Need.REPLICA) && plan.keysOf(job).isEmpty()) {
            throw new IllegalStateException(job.command().fullName() + " changes a collection and names no key");
        }
        job.findings().add(Need.REPLICA);
        job.client().placement.want(ValuePart.ALL);
        return place(job, followers);
    }

    /** Brings the records of a job here, or finds the queue that it has to go to. */
    private State place(Job job, Followers followers) {
        ClientState client = job.client();
        boolean isQueued = followers != Followers.NONE;
        execution.fetcher().release(client);
        if (job.command().has(CommandFlag.CHANGES_COLLECTION)) {
            job.findings().add(Need.REPLICA);
        }
        Route route = routes.route(job, client, isQueued);
        if (overtakesPending(job)) {
            return State.BEHIND;
        }
        return switch (route) {
            case Route.QuorumRead _ -> fetch(job, -1, false);
            case Route.UnderLocks(boolean isLed) -> borrowLocks(job, isLed);
            case Route.InParts _ -> inParts(job, followers);
            case Route.AtOwner(long memberId, int _, int slot, boolean isLed)
            when isQueued && memberId == Places.SELF -> fetch(job, slot, isLed);
            case Route.AtOwner _, Route.NoLeader _ ->
                isQueued || leavesFor(job, route) ? State.FOR_OWNER : State.BEHIND;
        };
    }

    /** Whether a job of the plan's keys conflicts with reads or writes that its pipeline has made by itself. */
    private boolean overtakesPending(Job job) {
        PendingOperations pending = job.client().pending;
        return !pending.isEmpty()
                && (Plan.clears(job) || plan.any(key -> pending.hasWrite(key) || pending.hasRead(key)));
    }

    /** Gives a job its destination, unless reads or writes of its pipeline have to end first. */
    private boolean leavesFor(Job job, Route route) {
        PendingOperations pending = job.client().pending;
        Destination destination = routes.destination(job, job.client(), route);
        if (destination == null) {
            return false;
        }
        // Without a leader, an earlier write may be given a later version than what the job writes.
        if (!pending.isEmpty() && (routes.followsAll(job) || (!destination.isLed() && pending.hasWrites()))) {
            return false;
        }
        if (destination.isLed()) {
            execution.owners().countOwnCommand();
        }
        job.destination(destination);
        return true;
    }

    /** See {@link io.ringtail.server.job.JobExecutor#queueAt}. */
    boolean queueAt(Job job, int slot, boolean needsLeader) {
        ClientState client = job.client();
        boolean leaves = false;
        try {
            if (describeScripts(job) && !client.pending.hasBarrier()) {
                Route route = routes.routeToQueue(job, client, true);
                leaves = route instanceof Route.AtOwner owner
                        && owner.slot() == slot
                        && (owner.isLed() || !needsLeader)
                        && !overtakesPending(job)
                        && leavesFor(job, route);
            }
        } catch (QuorumException | CommandException e) {
            // The job meets this again when its turn has come.
            leaves = false;
        }
        if (leaves) {
            job.findings().add(Need.LOCKS);
            // What was read ahead may not show what the job writes.
            execution.fetcher().release(client);
        }
        return leaves;
    }

    /** Whether a job may join the group of a job that has its locks. */
    boolean mayFollow(Job job, Job first) {
        try {
            boolean ignored = describeScripts(job);
            boolean isGroupLed = first.client().placement.isLed();
            // Each key of a led job is checked against the locks when the job comes to it.
            return switch (routes.route(job, first.client(), true)) {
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

    private State inParts(Job job, Followers followers) {
        return followers == Followers.NONE ? cutter.begin(job) : State.IN_PARTS;
    }

    private State awaitLeader(ClientState client) {
        if (!execution.owners().isPatient(client)) {
            throw new QuorumException(FailureTexts.of(Failure.NO_LEADER));
        }
        return State.POSTPONED;
    }

    private State borrowLocks(Job job, boolean isLed) {
        planRecords(job, isLed);
        if (isLed && job.session() != null) {
            execution.owners().countOwnCommand();
        }
        execution.borrowedLocks().fetch(job.client(), plan.keys(), plan.size(), job.host()::resume);
        return State.WAITING;
    }

    /** @param slot to be locked; negative for none */
    private State fetch(Job job, int slot, boolean isLed) {
        planRecords(job, isLed);
        boolean isHere = execution.fetcher().fetch(job.client(), plan.keys(), plan.size(), slot, job.host()::resume);
        return isHere ? State.READY : State.WAITING;
    }

    private void planRecords(Job job, boolean isLed) {
        plan.recordsOf(job);
        if (isLed) {
            execution.entries().lead(plan, Plan.clears(job), !job.isRead());
        }
    }
}
