package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.route.Route;
import io.ringtail.cluster.route.Router;
import io.ringtail.cluster.route.Trait;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.job.BusySlots;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Destination.Way;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Footprint.Queueing;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.run.Plan;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.session.Tracker;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes jobs to the {@link Router} and to their pipelines. One for each event loop; confined to it. Each method
 * leaves the job's keys in {@link #plan}.
 */
final class JobRoutes {

    /** Arguments of a request that another node takes. */
    private static final int FORWARDED_MAX = 1 << 20;

    /** A job with more keys would tie most later jobs to its lane anyway. */
    private static final int ORDERED_KEYS_MAX = 16;

    private static final Set<String> UNORDERED = Set.of("multi", "discard", "unwatch", "ping", "echo", "select");

    final Plan plan;

    private final Execution execution;
    private final BusySlots busySlots;
    private final Messaging messaging;
    private final Predicate<Key> mayBeHeard;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Footprint footprint = new Footprint();

    JobRoutes(Call call, Messaging messaging, BusySlots busySlots) {
        this.plan = new Plan(call);
        this.execution = call.execution();
        this.busySlots = busySlots;
        this.messaging = messaging;
        this.mayBeHeard = messaging::mayHearCommands;
    }

    /** @param isQueued whether the job is in a slot's queue */
    Route route(Job job, ClientState client, boolean isQueued) {
        describe(job);
        note(Trait.QUEUED, isQueued);
        // Any other read without a session has been handed back, or runs here for another node.
        note(Trait.TRAVELS, (job.session() != null || traits.contains(Trait.LAGS)) && mayTravel(job));
        note(Trait.EXCLUDES_WRITERS, client.intent.writes());
        return routeDescribed(job, client);
    }

    /** Routes a job that has left its pipeline, or that has to queue behind one that has. */
    Route routeToQueue(Job job, ClientState client, boolean needsLocks) {
        describe(job);
        note(Trait.TRAVELS, mayTravel(job));
        if (job.isBriefRead()) {
            Route ofRead = routeDescribed(job, client);
            if (ofRead instanceof Route.AtOwner || !suitsGroup(job)) {
                return ofRead;
            }
        }
        traits.add(Trait.EXCLUDES_WRITERS);
        note(Trait.NEEDS_LOCKS, needsLocks);
        Route route = routeDescribed(job, client);
        // Only a leader reads packed elements under a lock.
        boolean walksBetterHere = job.isBriefRead()
                && (job.command().has(CommandFlag.LISTS) || job.command().has(CommandFlag.PICKS))
                && route instanceof Route.AtOwner owner
                && !(owner.isLed() && execution.owners().readers.givesUpLongWalks(owner.memberId()));
        return walksBetterHere ? Route.QUORUM_READ : route;
    }

    private Route routeDescribed(Job job, ClientState client) {
        return Router.route(plan, queueKeyIndex(job), traits, execution.owners().placesOf(client));
    }

    /**
     * A write of a few slots queues at the one that has the most jobs under way. Jobs that meet at a busy key then
     * share groups, wherever they name it. The choice stays, so that a job that waits in a lane keeps its slot.
     */
    private int queueKeyIndex(Job job) {
        if (plan.size() < 2 || job.isRead() || job.command().has(CommandFlag.BLOCKING)) {
            return 0;
        }
        if (!job.findings().hasQueueKey()) {
            job.findings().chooseQueueKey(plan.size() > ORDERED_KEYS_MAX ? 0 : chooseQueueKey());
        }
        return job.findings().queueKeyIndex();
    }

    /** A job that has to wait for a leader does so in that slot's queue, where it holds up no job of a busy slot. */
    private int chooseQueueKey() {
        int busiest = busiestLedKey();
        boolean isBusy = busySlots.laneCount(plan.get(busiest).slot()) > 0;
        for (int i = 0; isBusy && i < plan.size(); i++) {
            if (execution.owners().lacksLeader(plan.get(i))) {
                return i;
            }
        }
        return busiest;
    }

    private int busiestLedKey() {
        int busiest = 0;
        for (int i = 1; i < plan.size(); i++) {
            boolean isBusier = busySlots.laneCount(plan.get(i).slot())
                    > busySlots.laneCount(plan.get(busiest).slot());
            busiest = isBusier && execution.owners().isLed(plan.get(i)) ? i : busiest;
        }
        return busiest;
    }

    private boolean mayTravel(Job job) {
        return job.isBriefRead() && !reachesEverything(job.command()) && !announcesMisses();
    }

    /** An unconfirmed or a forwarded read may have to run again, and its event could not be taken back. */
    boolean announcesMisses() {
        return messaging.eventFlags().indexOf(KeyEvent.KEYMISS.kind()) >= 0;
    }

    /** Whether the job is a client's read, and this node may lack its first key. Hashes no key on three nodes. */
    boolean seemsForeign(Job job) {
        BitSet foreign = execution.owners().readers.foreignSlots();
        return !foreign.isEmpty()
                && job.session() != null
                && job.isRead()
                && job.command().firstKey() == 1
                && foreign.get(LocalRuns.firstSlot(job));
    }

    private void describe(Job job) {
        Command command = job.command();
        JobFindings findings = job.findings();
        plan.keysOf(job);
        traits.clear();
        note(Trait.READ, job.isRead());
        note(
                Trait.LAGS,
                findings.has(Finding.OUTRUN)
                        && !findings.has(Finding.PROXIED)
                        && !plan.isEmpty()
                        && execution.owners().keepsUp(plan.getFirst()));
        note(Trait.TRANSACTION, job.queued() != null);
        note(Trait.SCRIPT, command.has(CommandFlag.SCRIPT));
        note(Trait.CLEARS, Plan.clears(job));
        note(Trait.KEYWISE, command.has(CommandFlag.KEYWISE));
        note(Trait.FIRST_KEY, command.has(CommandFlag.FIRST_KEY));
        note(Trait.LAST_KEY, command.has(CommandFlag.LAST_KEY));
        note(Trait.NEEDS_LOCKS, findings.has(Finding.NEEDS_LOCKS));
        note(Trait.NEEDS_REPLICA, findings.has(Finding.NEEDS_REPLICA) || command.has(CommandFlag.CHANGES_COLLECTION));
        note(Trait.UNDECLARED_KEYS, !findings.undeclaredKeys().isEmpty());
        note(Trait.NEEDS_PARTS, findings.has(Finding.NEEDS_PARTS));
        note(Trait.BLIND, findings.has(Finding.BLIND));
        note(
                Trait.STAYS,
                (traits.contains(Trait.BLIND) && !leavesBlindly(job)) || findings.walksUnderLocks() || stays(job));
        note(
                Trait.CONTENDED,
                plan.size() > 1
                        && (command.has(CommandFlag.BLOCKING)
                                || isBusy(plan.get(queueKeyIndex(job)).slot())));
    }

    private void note(Trait trait, boolean isSo) {
        if (isSo) {
            traits.add(trait);
        }
    }

    boolean isBusy(int slot) {
        return busySlots.has(slot, execution.view().nowMillis());
    }

    /** The job has to wait for reads or writes that its pipeline has made by itself. */
    void noteStall(Job job) {
        if (isPlain(job) && isLedHere(job)) {
            busySlots.stalled(plan.getFirst().slot(), execution.view().nowMillis());
        }
    }

    /** Whether a plain read or write would only be overtaken by other jobs of its slot, or wait for them. */
    boolean meetsOthers(Job job) {
        boolean mayBeOvertaken = job.isRead() && !busySlots.isEmpty();
        if (!(mayBeOvertaken || busySlots.hasStalls()) || !isPlain(job)) {
            return false;
        }
        int slot = LocalRuns.firstSlot(job);
        return (mayBeOvertaken && isBusy(slot))
                || (busySlots.hasStalls()
                        && busySlots.stalls(slot, execution.view().nowMillis())
                        && isLedHere(job));
    }

    /** Whether the job is a read or a write of one key that needs no queue. */
    private static boolean isPlain(Job job) {
        Command command = job.command();
        return job.isRead() ? isBriefRead(command) : command.has(CommandFlag.OVERWRITES) && Plan.hasOneKey(command);
    }

    boolean isLedHere(Job job) {
        return !plan.keysOf(job).isEmpty() && execution.owners().leads(plan.getFirst());
    }

    /** Whether a write of the plan's keys that reads nothing waits in a queue, while its pipeline goes on. */
    private boolean leavesBlindly(Job job) {
        return job.command().has(CommandFlag.KEYWISE)
                && !job.command().has(CommandFlag.OVERWRITES)
                && !job.findings().has(Finding.FOLLOWS_EARLIER_WRITES)
                && plan.size() <= ORDERED_KEYS_MAX;
    }

    /** Whether the job has to run in its own pipeline. */
    private static boolean stays(Job job) {
        if (job.request().count() > FORWARDED_MAX) {
            return true;
        }
        if (job.session() == null) {
            return watchesMissingKey(job);
        }
        // What a client tracks is noted where it is connected.
        Tracker tracker = job.tracker();
        boolean tracks = tracker != null && (tracker.noLoop || job.command().has(CommandFlag.READONLY));
        return tracks || watchesMissingKey(job);
    }

    /** A forwarded transaction does not say since when a watched key has been missing. */
    private static boolean watchesMissingKey(Job job) {
        QueuedTransaction queued = job.queued();
        return queued != null
                && !queued.watched().isEmpty()
                && queued.watched().stream().anyMatch(watched -> watched.absence() != null);
    }

    /** The queue for the route that was just found; null if the route leads to none. */
    @Nullable
    Destination destination(Job job, ClientState client, Route route) {

        return switch (route) {
            case Route.AtOwner(long memberId, int keyIndex, int slot, boolean isLed) -> {
                Way way = wayOf(job, client);
                int copies = memberId == Places.SELF || way == Way.AS_READ
                        ? 0
                        : execution.owners().copiesOf(client, plan.get(keyIndex));
                yield new Destination(memberId, slot, isLed, copies, slotsBeside(slot), isWide(job), way);
            }
            case Route.NoLeader _ -> {
                int slot = plan.get(queueKeyIndex(job)).slot();
                yield new Destination(Places.NOBODY, slot, true, 0, slotsBeside(slot), isWide(job), Way.IN_GROUP);
            }
            case Route.QuorumRead _, Route.UnderLocks _, Route.InParts _ -> null;
        };
    }

    /** See {@link Destination#otherSlots}. */
    private List<Integer> slotsBeside(int slot) {
        if (plan.size() > ORDERED_KEYS_MAX || Router.haveOneSlot(plan)) {
            return List.of();
        }
        List<Integer> others = new ArrayList<>(plan.size());
        for (int i = 0; i < plan.size(); i++) {
            if (plan.get(i).slot() != slot) {
                others.add(plan.get(i).slot());
            }
        }
        return others;
    }

    private boolean isWide(Job job) {
        return reachesEverything(job)
                || plan.isEmpty()
                || (plan.size() > ORDERED_KEYS_MAX && !Router.haveOneSlot(plan));
    }

    private Way wayOf(Job job, ClientState client) {
        if (!Router.isForeignRead(plan, traits, execution.owners().placesOf(client))) {
            return Way.IN_GROUP;
        }
        return suitsGroup(job) ? Way.EITHER : Way.AS_READ;
    }

    /** Whether the job may use more than the keys that it names. */
    private static boolean reachesEverything(Job job) {
        QueuedTransaction queued = job.queued();
        if (queued != null) {
            return queued.any(JobRoutes::reachesEverything);
        }
        return job.has(CommandFlag.READS_BY_PATTERN) ? hasStar(job.request()) : reachesEverything(job.command());
    }

    /** A pattern without a star names no key. */
    private static boolean hasStar(Request request) {
        for (int i = 2; i < request.count(); i++) {
            for (int at = request.offset(i), end = at + request.size(i); at < end; at++) {
                if (request.array()[at] == '*') {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean reachesEverything(Command command) {
        return !isOnNamedKeys(command) || command.has(CommandFlag.READS_BY_PATTERN);
    }

    private static boolean isOnNamedKeys(Command command) {
        return command.usesNamedKeysOnly() && KeyPositions.hasKeys(command);
    }

    /** Whether a job of the plan's keys has to follow all earlier jobs of its client. */
    boolean followsAll(Job job) {
        return reachesEverything(job) || (!job.isRead() && plan.any(mayBeHeard));
    }

    /** @param mayWait whether the job waits for elements if it finds none */
    Footprint footprint(Job job, boolean mayWait) {
        QueuedTransaction queued = job.queued();
        if (queued == null
                ? UNORDERED.contains(job.command().name())
                : queued.transaction().failed()) {
            return footprint.begin(Footprint.Reach.NOTHING, Queueing.NEVER);
        }
        plan.keysOf(job);
        // A read that waits needs no queue, and asks for the last ids of its streams before its first try.
        boolean readsAside = mayWait && job.isRead();
        boolean followsAll = readsAside || plan.isEmpty() || followsAll(job);
        boolean needsNoGroup = job.isRead() || job.command().has(CommandFlag.OVERWRITES);
        Queueing usual = needsNoGroup ? Queueing.BEHIND_OTHERS : Queueing.ALWAYS;
        footprint.begin(
                followsAll ? Footprint.Reach.EVERYTHING : Footprint.Reach.SLOTS,
                !readsAside && mayQueue(job) ? usual : Queueing.NEVER);
        int first = queueKeyIndex(job);
        for (int i = 0; i < plan.size(); i++) {
            footprint.add(plan.get((first + i) % plan.size()).slot());
        }
        return footprint;
    }

    /** Whether a job of the plan's keys is as good in a group as anywhere else. */
    private boolean mayQueue(Job job) {
        Command command = job.command();
        QueuedTransaction queued = job.queued();
        if (queued != null) {
            return !queued.any(each -> !isOnNamedKeys(each) && !each.has(CommandFlag.SCRIPT));
        }
        if (job.isRead()) {
            return isBriefRead(command) || seemsForeign(job);
        }
        // A write of several slots that reads nothing would have to read its keys at the leader.
        boolean isBlind = command.has(CommandFlag.OVERWRITES)
                || (command.has(CommandFlag.KEYWISE) && command.has(CommandFlag.READS_FIRST));
        return command.has(CommandFlag.SCRIPT) || (isOnNamedKeys(command) && (!isBlind || Router.haveOneSlot(plan)));
    }

    /** A walk that has just run on an event loop is known to be short. */
    static boolean suitsGroup(Job read) {
        return isBriefRead(read.command())
                || (read.findings().has(Finding.OUTRUN)
                        && Plan.hasOneKey(read.command())
                        && !reachesEverything(read.command()));
    }

    /** Whether a read takes about as long as its reply is. A group gives up a read that turns out to be long. */
    static boolean isBriefRead(Command command) {
        return command.usesNamedKeysOnly()
                && Plan.hasOneKey(command)
                && (!command.has(CommandFlag.WALKS) || command.has(CommandFlag.LISTS));
    }
}
