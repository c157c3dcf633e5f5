package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.MemberSet;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.view.Pause;
import java.util.concurrent.TimeUnit;

/**
 * One {@code WAIT} or {@code WAITAOF}: holds a command until as many nodes as it wants have, or have synced,
 * all that its client has written. What was written here is counted as it is accepted; the members that carried out
 * commands of the client are asked, and for {@code WAITAOF} all who have any of it are asked to sync.
 *
 * <p>A command is begun again whenever there may be something new, and looks again. Confined to the loop.
 */
public final class ReplicaWait {
    /** How often it is looked whether somebody who waits is still there. */
    private static final long WAIT_CHECK_MILLIS = 1_000;
    /** Between two questions who has what a client has written, while it waits. */
    private static final long ASK_AGAIN_MILLIS = 100;

    private final Peers peers;
    private final Loop loop;
    private final WrittenCopies copies;
    private final KnownSynced known;

    private boolean hasBegun;
    /** Timers and answers may still come afterwards. */
    private boolean isOver;

    private boolean sync;
    private Runnable resume = () -> {};
    private long untilNanos;
    /** Members that have been asked, and have not answered. */
    private int unanswered;

    // What WAITAOF knows.
    private boolean syncedHere;
    private boolean syncFailed;
    private int syncedCopies;

    ReplicaWait(Peers peers, WrittenCopies copies, KnownSynced known) {
        this.peers = peers;
        this.loop = peers.loop();
        this.copies = copies;
        this.known = known;
    }

    boolean isOver() {
        return isOver;
    }

    void end() {
        isOver = true;
        copies.own.forget();
    }

    /** How many nodes beyond the first have all that the client has written. Restarts the command if too few. */
    public int awaitReplicas(long wanted, long timeoutMillis, Runnable then) {
        if (peers.ringView().ring().hasOnly(peers.selfId())) {
            end();
            return 0;
        }
        beginWait(timeoutMillis, false, then);
        int held = peers.others(Math.min(peers.quorums().copies(copies.own), copies.elsewhere()));
        if (isUp(timeoutMillis) || (unanswered == 0 && held >= wanted)) {
            endWait();
            return held;
        }
        whenReached(wanted, this::resumeWait);
        throw Pause.CALLBACK.restart();
    }

    /** Has {@code listener} called by the loop, and not from within what counts the acceptances. */
    private void whenReached(long wanted, Runnable listener) {
        copies.own.whenReached((int) Math.min(wanted, Integer.MAX_VALUE - 1) + 1, () -> loop.execute(listener));
    }

    /** The same for nodes that have synced it. */
    public SyncedCopies awaitSynced(boolean here, long wanted, long timeoutMillis, Runnable then) {
        beginWait(timeoutMillis, true, then);
        int held = peers.others(syncedCopies);
        boolean isEnough = held >= wanted && (syncedHere || !here);
        boolean failed = here && syncFailed;
        if (failed || isUp(timeoutMillis) || (unanswered == 0 && isEnough)) {
            endWait();
            if (failed) {
                throw new QuorumException("ERR the log could not be synced");
            }
            SyncedCopies synced = new SyncedCopies(syncedHere, held);
            known.told(synced);
            return synced;
        }
        // What is accepted from now on has to be synced too.
        whenReached(wanted, this::askAgain);
        throw Pause.CALLBACK.restart();
    }

    private void beginWait(long timeoutMillis, boolean syncs, Runnable then) {
        if (hasBegun || timeoutMillis < 0) {
            return;
        }
        hasBegun = true;
        sync = syncs;
        resume = then;
        untilNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        if (timeoutMillis > 0) {
            checkWait();
        }
        if (sync || copies.carrierCount() > 0) {
            ask();
        } else {
            askLater();
        }
    }

    private boolean isUp(long timeoutMillis) {
        return timeoutMillis < 0 || (timeoutMillis > 0 && untilNanos - loop.nanoTime() <= 0);
    }

    private void endWait() {
        end();
        copies.told();
    }

    private void resumeWait() {
        if (!isOver) {
            resume.run();
        }
    }

    /**
     * Has a command that waits begun again when its time is up. In short steps: a client that is gone keeps nothing
     * here for longer.
     */
    private void checkWait() {
        if (isOver) {
            return;
        }
        long leftNanos = untilNanos - loop.nanoTime();
        if (leftNanos <= 0) {
            resume.run();
            return;
        }
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(leftNanos + 999_999);
        loop.schedule(this::checkWait, Math.min(leftMillis, WAIT_CHECK_MILLIS));
    }

    /**
     * Asks the members that carried out commands of the client who has what they wrote; then, to have it synced, all
     * those. And again as long as the client waits.
     */
    private void ask() {
        // One more than are asked, so that none of the answers is taken for the last.
        unanswered = 1;
        for (int i = 0; i < copies.carrierCount(); i++) {
            long carrier = copies.carrier(i);
            unanswered++;
            peers.requests().ask(carrier, new PeerRequests.Question(copies.clientName(), false), answer -> {
                if (isOver) {
                    return;
                }
                if (answer != null) {
                    copies.told(carrier, answer);
                }
                answered();
            });
        }
        answered();
    }

    private void answered() {
        if (--unanswered > 0) {
            return;
        }
        if (sync) {
            askToSync();
        } else {
            asked();
        }
    }

    /**
     * Every node that has any of it syncs its log: what it had accepted before is synced then. For each that does not,
     * one copy fewer is counted of all.
     */
    private void askToSync() {
        int held = Math.min(peers.quorums().copies(copies.own), copies.elsewhere());
        MemberSet holders = copies.holders();
        holders.add(peers.selfId());
        unanswered = holders.count();
        int[] missing = new int[1];
        for (int i = 0; i < holders.count(); i++) {
            boolean here = holders.id(i) == peers.selfId();
            peers.requests().ask(holders.id(i), new PeerRequests.Question(0, true), answer -> {
                if (isOver) {
                    return;
                }
                boolean synced = answer != null && answer.synced();
                if (here) {
                    syncedHere = synced;
                    syncFailed = !synced;
                }
                missing[0] += synced ? 0 : 1;
                if (--unanswered == 0) {
                    syncedCopies = Math.max(0, held - missing[0]);
                    asked();
                }
            });
        }
    }

    private void asked() {
        askLater();
        loop.execute(this::resumeWait);
    }

    /** Also when there is nobody to be asked: hints may have brought what a replica lacked. */
    private void askLater() {
        loop.schedule(this::askAgain, ASK_AGAIN_MILLIS);
    }

    private void askAgain() {
        if (!isOver && unanswered == 0) {
            ask();
        }
    }
}
