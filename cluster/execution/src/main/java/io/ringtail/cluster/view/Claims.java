package io.ringtail.cluster.view;

import io.ringtail.cluster.view.Ticket.Standing;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The keys that long scripts and commands have touched on a node alone, by token: two-phase locking. Nobody else
 * writes such a key until the job has ended. So the job is atomic without holding the exclusive section. Long jobs
 * share the keys that they only read. Short jobs may read any key, because the changes of long jobs are staged.
 *
 * <ol>
 *   <li>A job that meets a conflicting claim gives up its own, and waits in line for all that it has touched. It gets
 *       them at once and starts again. So there is no deadlock, and each start gets further.
 *   <li>No job gets a claim that conflicts with what an older job waits for. So readers cannot starve a writer.
 *   <li>A job takes the write lock between getting a claim and reading the key. So a writer that has found no claim
 *       need not look again.
 * </ol>
 *
 * <p>Safe for concurrent use. As a guard, it is that of all short jobs.
 */
public final class Claims implements KeyGuard {
    /** In place of a token. A key that has this token merely claims too much. */
    static final long ALL_KEYS = 0;

    private final WriteLock writeLock;
    private final AtomicLong ticketCount = new AtomicLong();
    private final KeyClaims onAllKeys = new KeyClaims();
    private Map<Long, KeyClaims> byToken = new HashMap<>();
    private volatile boolean isEmpty = true;

    public Claims(WriteLock writeLock) {
        this.writeLock = writeLock;
    }

    /** Whether no long job has a claim. */
    public boolean isEmpty() {
        return isEmpty;
    }

    Ticket newTicket() {
        return new Ticket(ticketCount.incrementAndGet());
    }

    // ---- short jobs

    @Override
    public void reads(Key key) {}

    @Override
    public void writes(@Nullable Key key) {
        if (!isEmpty) {
            checkFree(key == null ? ALL_KEYS : key.token());
        }
    }

    private synchronized void checkFree(long token) {
        KeyClaims onKey = token == ALL_KEYS ? onAllKeys : byToken.get(token);
        if (onAllKeys.isHeldAgainst(ClaimMode.INTENT, null)
                || (onKey != null && onKey.isHeldAgainst(ClaimMode.SHORT_WRITE, null))) {
            throw Restart.at(new Obstacle.Claim(token, ClaimMode.SHORT_WRITE));
        }
    }

    // ---- long jobs

    /** A job is suspended. It claims all that its earlier starts have touched, or starts again. */
    void begin(Ticket job) {
        writeLock.runLocked(() -> beginLocked(job));
    }

    private synchronized void beginLocked(Ticket job) {
        if (job.standing == Standing.NONE) {
            job.modes.replaceAll((_, mode) -> mode.ofLongJob());
            job.modes.putIfAbsent(ALL_KEYS, ClaimMode.READ);
            if (!isAdmitted(job)) {
                throw Restart.at(new Obstacle.Claim(ALL_KEYS, ClaimMode.READ));
            }
            hold(job, Standing.HOLDS);
        } else if (job.standing == Standing.WAITS || job.modes.values().stream().anyMatch(ClaimMode::isShort)) {
            // It has waited as a short job, and other short jobs may share what it has.
            throw Restart.at(new Obstacle.Claim(ALL_KEYS, ClaimMode.READ));
        }
    }

    /**
     * Adds one claim to those of a suspended job, or has the job start again.
     *
     * @param checkAlive throws if the job has been ended, and so may have given up its claims
     */
    void add(Runnable checkAlive, Ticket job, long token, ClaimMode mode) {
        writeLock.lock();
        try {
            synchronized (this) {
                checkAlive.run();
                KeyClaims claims = on(token);
                ClaimMode own = job.modes.get(token);
                if (!claims.admits(job, mode, own)) {
                    throw Restart.at(new Obstacle.Claim(token, mode));
                }
                if (own != null) {
                    claims.release(own);
                }
                claims.hold(mode);
                job.modes.put(token, mode);
            }
        } finally {
            writeLock.unlock();
        }
    }

    // ---- waiting

    /** Puts a job in line for the claim that it has met, and for all earlier ones. It is woken when it has them. */
    void await(Ticket job, Obstacle.Claim met) {
        List<Ticket> granted;
        synchronized (this) {
            Set<Ticket> candidates = leave(job);
            job.modes.merge(met.token(), met.mode(), ClaimMode::and);
            job.modes.putIfAbsent(ALL_KEYS, ClaimMode.INTENT);
            if (!met.mode().isShort()) {
                job.modes.replaceAll((_, mode) -> mode.ofLongJob());
            }
            job.modes.forEach((token, mode) -> on(token).enqueue(job, mode));
            job.standing = Standing.WAITS;
            candidates.add(job);
            granted = grant(candidates);
        }
        granted.forEach(Ticket::wake);
    }

    /**
     * Ends a job's claims, or its wait for them.
     *
     * @param sparesAwaited whether claims stay that the job has waited for
     */
    void remove(Ticket job, boolean sparesAwaited) {
        List<Ticket> granted;
        synchronized (this) {
            boolean stays = job.standing == Standing.NONE || (sparesAwaited && job.standing == Standing.WAS_GRANTED);
            granted = stays ? List.of() : grant(leave(job));
        }
        granted.forEach(Ticket::wake);
    }

    /** Returns the jobs that may get their claims now, the oldest first. */
    private Set<Ticket> leave(Ticket job) {
        Set<Ticket> candidates = new TreeSet<>(Ticket.OLDEST_FIRST);
        if (job.standing == Standing.NONE) {
            return candidates;
        }
        job.modes.forEach((token, mode) -> {
            KeyClaims claims = on(token);
            if (job.standing == Standing.WAITS) {
                claims.dequeue(job, mode);
            } else {
                claims.release(mode);
            }
            claims.collectAdmitted(mode, candidates);
            if (claims.isUnused()) {
                byToken.remove(token);
            }
        });
        job.standing = Standing.NONE;
        if (onAllKeys.isUnused()) {
            // A map keeps the table of its greatest size.
            byToken = new HashMap<>();
        }
        return candidates;
    }

    private List<Ticket> grant(Set<Ticket> candidates) {
        List<Ticket> granted = new ArrayList<>();
        for (Ticket job : candidates) {
            if (isAdmitted(job)) {
                job.modes.forEach((token, mode) -> on(token).dequeue(job, mode));
                hold(job, Standing.WAS_GRANTED);
                granted.add(job);
            }
        }
        noteHolders();
        return granted;
    }

    private boolean isAdmitted(Ticket job) {
        for (Map.Entry<Long, ClaimMode> wanted : job.modes.entrySet()) {
            KeyClaims claims = wanted.getKey() == ALL_KEYS ? onAllKeys : byToken.get(wanted.getKey());
            if (claims != null && !claims.admits(job, wanted.getValue(), null)) {
                return false;
            }
        }
        return true;
    }

    private void hold(Ticket job, Standing standing) {
        job.modes.forEach((token, mode) -> on(token).hold(mode));
        job.standing = standing;
        noteHolders();
    }

    /** Every long job has a claim on all keys, which excludes a short write of all keys. */
    private void noteHolders() {
        isEmpty = !onAllKeys.isHeldAgainst(ClaimMode.SHORT_WRITE, null);
    }

    private KeyClaims on(long token) {
        return token == ALL_KEYS ? onAllKeys : byToken.computeIfAbsent(token, _ -> new KeyClaims());
    }
}
