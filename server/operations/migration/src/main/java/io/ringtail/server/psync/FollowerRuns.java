package io.ringtail.server.psync;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.ChangeReaders.FollowerFigures;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The followers of one node, and their limits. Safe for concurrent use. */
public final class FollowerRuns {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerRuns.class);
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LOG);
    private static final int FOLLOWERS_MAX = 8;

    /** A follower that has not taken its snapshot waits so many times as long as the copy took, or at least so long. */
    private static final int REST_FACTOR = 9;

    private static final long REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** How long {@code INFO} waits to learn that a follower lacks nothing. */
    private static final int PROBE_MILLIS = 500;

    final Switchover switchover;
    final FollowerRun.Parts parts;
    private final WatchOfAll watch;
    private final Semaphore copying = new Semaphore(1);

    /** Changed under this object's monitor. */
    private final List<FollowerRun> runs = new CopyOnWriteArrayList<>();

    private boolean isClosed;

    public FollowerRuns(
            Services services,
            ClusterNode node,
            NameMessages messages,
            OwnCommands own,
            Survey survey,
            FollowerSetup setup) {
        KeptSettings settings = new KeptSettings(services.configuration(), setup.settings(), setup.threads());
        parts = new FollowerRun.Parts(services, node, messages, own, setup, settings);
        switchover = new Switchover(parts, survey);
        watch = new WatchOfAll(node);
        services.readers().tellFollowers(this::figures);
    }

    /** Has a client get a snapshot, and what it has asked for besides. */
    synchronized void begin(Session session, FollowerRun.Terms terms) {
        if (isClosed) {
            throw new CommandException(terms.refusalCode() + " the server is stopping");
        }
        if (!parts.node().allSpeak(ProtocolVersion.FEEDS)) {
            throw new CommandException(terms.refusalCode() + " a follower needs all members to be upgraded");
        }
        for (FollowerRun former : runs) {
            if (former.link().address.equals(terms.address())
                    && terms.mayResume()
                    && !former.link().isOpen()) {
                replace(former);
            }
        }
        runs.removeIf(FollowerRun::hasEnded);
        if (runs.size() >= FOLLOWERS_MAX) {
            FollowerRun away = runs.stream()
                    .filter(run -> !run.link().isOpen())
                    .findFirst()
                    .orElseThrow(() -> new CommandException(
                            terms.refusalCode() + " a node has at most " + FOLLOWERS_MAX + " followers"));
            away.end();
            runs.remove(away);
        }
        FollowerRun run = new FollowerRun(parts, new FollowerLink(session, terms.address(), parts.threads()), terms);
        runs.add(run);
        session.becomeFollower();
        run.start(watch, copying);
    }

    /** A replica that cannot load a snapshot asks for another one at once, and for ever. */
    private static void replace(FollowerRun former) {
        if (former.hasRefusedSnapshotWithin(REST_FACTOR, REST_NANOS_MIN)) {
            String reason = "has not loaded its last snapshot, and gets no other one for a while. It may lack memory or"
                    + " the JSON module, or be older than psync-target says";
            WARNINGS.warn("the follower {} {}", former.terms.address(), reason);
            throw new CommandException("NOMASTERLINK this follower " + reason);
        }
        former.end();
    }

    /** Returns false if the client needs a full copy. */
    boolean resume(Session session, String address, String id, long offset) {
        FollowerRun run = find(id);
        if (run == null || !run.resume(new FollowerLink(session, address, parts.threads()), offset)) {
            return false;
        }
        session.becomeFollower();
        LOG.info("the follower {} goes on at offset {}", address, offset);
        return true;
    }

    @Nullable
    FollowerRun find(String id) {
        return runs.stream()
                .filter(run -> run.id.equals(id) && !run.hasEnded())
                .findAny()
                .orElse(null);
    }

    /** The one follower that is connected from an address. */
    FollowerRun connectedFrom(String address) {
        List<FollowerRun> found = runs.stream()
                .filter(run -> run.link().isOpen() && run.link().address.equals(address))
                .toList();
        if (found.size() != 1) {
            throw new CommandException(
                    "ERR " + found.size() + " followers of this node have that address: see INFO replication");
        }
        return found.getFirst();
    }

    void acknowledged(Session session, long offset) {
        runs.forEach(run -> run.acknowledged(session, offset));
    }

    /** Does not block. */
    public synchronized void everySecond() {
        runs.removeIf(FollowerRun::hasEnded);
        if (!isClosed) {
            watch.tidy(runs.stream().anyMatch(run -> run.terms.extent().hasChanges()));
        }
    }

    private List<FollowerFigures> figures(boolean mayWait) {
        List<Supplier<FollowerFigures>> all = new ArrayList<>();
        for (FollowerRun run : runs) {
            // Only a round that begins now can tell that no write is on its way.
            boolean mayLackNothing = mayWait && run.link().isOpen() && run.lag.mayLackNothing(parts.nanoTime());
            CompletableFuture<Boolean> arrival = mayLackNothing
                    ? run.ask(false).arrival().completeOnTimeout(false, PROBE_MILLIS, TimeUnit.MILLISECONDS)
                    : CompletableFuture.completedFuture(false);
            if (!run.hasEnded()) {
                all.add(() -> figuresOf(run, arrival.join()));
            }
        }
        return all.stream().map(Supplier::get).toList();
    }

    private FollowerFigures figuresOf(FollowerRun run, boolean lacksNothing) {
        return new FollowerFigures(
                run.link().address,
                run.state(),
                Math.max(0, run.lag.acknowledgedOffset()),
                lacksNothing ? 0 : run.lag.behindMillis(parts.nanoTime()),
                run.leftOutCount());
    }

    /** Waits for the threads of the followers. */
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        runs.forEach(FollowerRun::end);
        runs.forEach(FollowerRun::awaitEnd);
        parts.settings().trySave();
    }
}
