package io.ringtail.cluster.transfer;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The records that this node holds of one partition, on their way to one member that becomes a replica. Made by
 * {@link Transfers}. Confined to the control loop; blocking work runs through {@link Loop#offload}.
 *
 * <pre>
 *   clear ──→ compare hashes ──→ read a page ──→ compare its versions ──→ write those that differ ──→ rest ──→ (next page) ──→ write nothing ──→ done
 *     any failure: pause, which doubles, then the same step again
 * </pre>
 *
 * <p>It begins when this node is in the epoch of the hand-over. From then on the node accepts no write of an earlier
 * epoch, and every write of this epoch goes to the new replica as well. So the store of this node contains everything
 * that the member could miss from it.
 *
 * <p>Every old replica has to hand over its records, because no single one must hold everything that a quorum has
 * acknowledged. They take turns. Those after the first compare hashes of ranges of the partition, and read only the
 * ranges that differ. Comparing the versions of a page costs some 40 bytes per record, so starting again after a crash
 * is cheap.
 *
 * <p>The last step is a write without records. The member acknowledges or refuses it like any other write, so an
 * acknowledgement shows that its log works and that everything it holds is as durable as its policy asks for.
 *
 * <p>After each page the hand-over rests, as {@link Pace} says, so that clients of both nodes go first. It does
 * not rest for records that were written since it began. Otherwise clients could append to a partition faster than the
 * hand-over follows.
 *
 * <p>Merging is idempotent, so a page may be written again if its acknowledgement was lost.
 */
final class Handover {
    private static final long BACKOFF_MIN_MILLIS = 100;
    private static final long BACKOFF_MAX_MILLIS = 5_000;
    private static final long RATE_WAIT_MILLIS = 20;
    /** After so long, pages are read without the hashes. The hashes of a large, busy slot may never be ready. */
    private static final long HASHES_WAIT_MILLIS = 2_000;

    /** How far the comparison of hashes is. */
    private enum Hashes {
        WANTED,
        AWAITED,
        /** Pages are being read meanwhile. If the answer still comes, it narrows what is left. */
        LATE,
        /** The member did not say. It is asked again only after a failed step, since it may have been down. */
        UNAVAILABLE,
        /** Or not worth it: the first old replica finds nothing at the member, as a rule. */
        COMPARED
    }

    /** What all hand-overs of a node work with. The listener hears of pages that cannot be read. */
    record Means(Loop loop, RecordCarrier carrier, StoreListener listener, Set<Flaw> flaws) {}

    /** What it needs of {@link Transfers}. */
    interface Owner {
        Store store();

        /** The ring in force; a hand-over whose epoch is over goes on by that of the one now, if it is still wanted. */
        Ring ring();

        boolean mayHaveForgotten(int partition);

        /** Whether so many bytes may go now, by the limit of the rate; else {@link #resume} is called when they may. */
        boolean mayCarry(Handover asking);

        void carried(Handover by, long records, long bytes);

        /** How many nanoseconds to rest after a page that took so many. */
        long restNanos(Handover of, TransferPage page, long tookNanos);

        void ended(Handover done);

        /** A step has failed: nothing is to be done for it until {@link #notBeforeNanos}. */
        void rests(Handover failed);

        /** The member refused a record for its time. */
        void tooFarAhead(Handover heldUp, long recordHlc);
    }

    private final Owner owner;
    private final Means means;
    private final Loop loop;
    final int partition;
    final long target;
    /** The lower, the earlier it begins. */
    final int turn;

    private byte @Nullable [] after;
    private boolean cleared;
    /** Where there may be something that the member lacks; null until that is known. */
    private @Nullable TokenRanges stretches;

    private Hashes hashes;
    /** The latest version in the store when the hand-over began. */
    private long begunHlc;

    private boolean allRead;

    private boolean busy;
    private boolean cancelled;
    private boolean done;
    private boolean heldUp;
    private long notBeforeNanos;
    private long pageBegunNanos;
    private long backoffMillis = BACKOFF_MIN_MILLIS;

    Handover(Owner owner, Means means, int partition, long target, int turn) {
        this.turn = turn;
        this.hashes = turn <= 0 ? Hashes.COMPARED : Hashes.WANTED;
        this.owner = owner;
        this.means = means;
        this.loop = means.loop;
        this.partition = partition;
        this.target = target;
        this.notBeforeNanos = loop.nanoTime();
    }

    boolean isDone() {
        return done;
    }

    /** Whether it is in its first or its last step. These take the same time however much there is to send. */
    boolean isInFixedStep() {
        return busy && (!cleared || allRead);
    }

    /** Whether a step is under way. */
    boolean isBusy() {
        return busy;
    }

    /** Whether it waits for the target's clock to come near the time of a record. */
    boolean isHeldUp() {
        return heldUp;
    }

    /** When a step may be tried again, after one has failed. */
    long notBeforeNanos() {
        return notBeforeNanos;
    }

    /** What is under way ends unheard. */
    void cancel() {
        cancelled = true;
    }

    /** Does the next step, if none is under way and none is being waited for. */
    void resume() {
        if (busy || done || cancelled || loop.nanoTime() - notBeforeNanos < 0 || !owner.mayCarry(this)) {
            return;
        }
        if (owner.mayHaveForgotten(partition)) {
            pause();
            return;
        }
        busy = true;
        pageBegunNanos = loop.nanoTime();
        if (allRead) {
            writeNothing();
            return;
        }
        if (cleared && hashes == Hashes.WANTED) {
            askForHashes();
            return;
        }
        TokenRanges differing = stretches;
        // Reading yields to clients, but not what has the lock of those who write.
        boolean taken = cleared ? loop.offloadUnhurried(() -> begin(() -> readPage(differing))) : loop.offload(() -> begin(this::readFloors));
        if (!taken) {
            pause();
        }
    }

    private void askForHashes() {
        hashes = Hashes.AWAITED;
        means.carrier.differing(target, partition, differing -> {
            boolean wasAwaited = hashes == Hashes.AWAITED;
            hashes = differing == null ? Hashes.UNAVAILABLE : Hashes.COMPARED;
            stretches = differing;
            if (wasAwaited) {
                stepEnded(true);
            }
        });
        loop.schedule(() -> {
            if (hashes == Hashes.AWAITED) {
                hashes = Hashes.LATE;
                stepEnded(true);
            }
        }, HASHES_WAIT_MILLIS);
    }

    private void writeNothing() {
        means.carrier.write(target, owner.ring().epoch(), TransferPage.EMPTY, new BitSet(), (written, index) -> {
            done = written == RecordCarrier.Written.TAKEN && !cancelled;
            stepEnded(done);
        });
    }

    private void begin(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            loop.execute(() -> stepEnded(false));
            throw e;
        }
    }

    private void readFloors() {
        // A write of the previous epoch that had begun has ended once this lock could be taken.
        owner.store().writeLock().lock();
        owner.store().writeLock().unlock();
        long[] floors = new long[Key.MAX_DATABASES];
        Arrays.setAll(floors, owner.store()::floor);
        long latestHlc = owner.store().maxHlc();
        loop.execute(() -> {
            begunHlc = latestHlc;
            if (!cancelled) {
                means.carrier.clear(target, owner.ring().epoch(), floors, this::cleared);
            }
        });
    }

    private void cleared(boolean successful) {
        cleared |= successful;
        stepEnded(successful);
    }

    private void readPage(@Nullable TokenRanges differing) {
        Ring ring = owner.ring();
        TokenRanges wanted = differing != null ? differing : new TokenRanges.Builder().add(ring.firstToken(partition), ring.lastToken(partition)).build();
        int index = ring.topology().indexOf(target);
        if (index < 0) {
            loop.execute(() -> stepEnded(false));
            return;
        }
        try {
            TransferPage page = TransferPage.read(owner.store(), ring, partition, index, wanted, after);
            loop.execute(() -> compare(ring, page));
        } catch (IOException e) {
            loop.execute(() -> unreadable(e));
        } catch (UncheckedIOException e) {
            loop.execute(() -> unreadable(Objects.requireNonNull(e.getCause())));
        }
    }

    private void unreadable(IOException cause) {
        means.listener.backgroundFailure("handing over partition " + partition, cause);
        stepEnded(false);
    }

    private void compare(Ring ring, TransferPage page) {
        if (cancelled) {
            return;
        }
        if (page.count() == 0 || (page.last() == null && means.flaws.contains(Flaw.TRANSFER_CUT_SHORT))) {
            reached(page);
            return;
        }
        means.carrier.compare(target, ring.epoch(), page, differing -> {
            if (differing == null) {
                stepEnded(false);
            } else if (differing.isEmpty()) {
                reached(page);
            } else {
                write(ring, page, differing);
            }
        });
    }

    private void write(Ring ring, TransferPage page, BitSet differing) {
        if (cancelled) {
            return;
        }
        if (!owner.mayCarry(this)) {
            // Other hand-overs have used the rate up since this page was read.
            loop.schedule(() -> write(ring, page, differing), RATE_WAIT_MILLIS);
            return;
        }
        long bytes = differing.stream().mapToLong(page::bytes).sum();
        owner.carried(this, differing.cardinality(), bytes);
        means.carrier.write(target, ring.epoch(), page, differing, (written, index) -> {
            heldUp = written == RecordCarrier.Written.TOO_FAR_AHEAD;
            switch (written) {
                case TAKEN -> reached(page);
                case TOO_FAR_AHEAD -> {
                    if (!cancelled) {
                        owner.tooFarAhead(this, page.record(index, new Record()).maxHlc());
                    }
                    stepEnded(false);
                }
                case FAILED -> stepEnded(false);
            }
        });
    }

    private void reached(TransferPage page) {
        long restNanos = owner.restNanos(this, page, loop.nanoTime() - pageBegunNanos);
        if (page.count() > 0) {
            restNanos = restNanos * page.countThrough(begunHlc) / page.count();
        }
        // Not the page itself: most hand-overs rest most of the time, and their pages would outlive several
        // collections.
        byte[] last = page.last();
        loop.schedule(() -> rested(last), TimeUnit.NANOSECONDS.toMillis(restNanos));
    }

    private void rested(byte @Nullable [] last) {
        after = last;
        allRead = after == null;
        stepEnded(true);
    }

    private void stepEnded(boolean successful) {
        busy = false;
        if (cancelled) {
            return;
        }
        if (!successful) {
            pause();
        } else if (done) {
            owner.ended(this);
        } else {
            backoffMillis = BACKOFF_MIN_MILLIS;
            resume();
        }
    }

    private void pause() {
        busy = false;
        if (hashes == Hashes.UNAVAILABLE) {
            hashes = Hashes.WANTED;
        }
        notBeforeNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
        backoffMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * backoffMillis);
        owner.rests(this);
    }
}
