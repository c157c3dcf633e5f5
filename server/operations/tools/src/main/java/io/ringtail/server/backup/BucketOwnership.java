package io.ringtail.server.backup;

import io.ringtail.server.backup.BackupPlace.Access;
import io.ringtail.server.backup.BackupPlace.Purpose;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may write to a bucket. The bytes are in {@code docs/formats/backup.md}.
 *
 * <p>A bucket has no lock that a crash would free, so the latest writer wins. It puts its number into the object
 * {@code writer}. Each writer reads that object before it writes a description or deletes a file, and stops if the
 * number is not its own. A write that was already under way does no harm: pieces never change, and a description names
 * only files that are whole. Conditional writes were rejected, because many servers ignore their conditions.
 *
 * <p>A writer that will end by itself is a <em>guest</em>. It holds a lease in the object {@code busy}. A follower takes
 * the bucket back when that lease is gone or over, and stops for good only for another follower. The lease only spares
 * guests a failure: nothing that is safe depends on clocks.
 *
 * <p>Confined to one thread. A thread of its own renews the lease.
 */
final class BucketOwnership implements AutoCloseable {
    private static final String WRITER = "writer";
    private static final String BUSY = "busy";
    private static final long RENEW_MILLIS = 10_000;
    private static final long LEASE_MILLIS = 60_000;

    private record Owner(long number, boolean isGuest) {}

    final long number = new SecureRandom().nextLong();

    private final Bucket bucket;
    private final Purpose purpose;
    private final Consumer<String> out;
    private @Nullable ScheduledExecutorService renewals;

    BucketOwnership(Bucket bucket, Purpose purpose, Consumer<String> out) {
        this.bucket = bucket;
        this.purpose = purpose;
        this.out = out;
    }

    /**
     * Reads an object first, so that a run with a wrong key neither stops the writer nor builds on its pieces.
     *
     * @return the number of the earlier writer
     */
    OptionalLong takeOver() throws IOException {
        Owner earlier = owner();
        if (earlier == null) {
            Optional<Piece> left =
                    Piece.list(bucket, Piece.FOLDER).readable().stream().findFirst();
            if (left.isPresent()) {
                var _ = read(left.get().name());
            }
        }
        if (purpose == Purpose.PRUNE && lessee().isPresent()) {
            throw new IOException("another ringtail backup is writing to " + bucket + ": try again when it has ended");
        }
        if (purpose != Purpose.FOLLOW) {
            beginLease();
        }
        write(new Owner(number, purpose != Purpose.FOLLOW));
        return earlier == null ? OptionalLong.empty() : OptionalLong.of(earlier.number);
    }

    void require() throws IOException {
        Owner owner = owner();
        if (owner == null) {
            throw new DisplacedException(bucket + "/" + WRITER + " has been deleted or archived");
        } else if (owner.number != number) {
            String reason = "another ringtail backup has begun to write to " + bucket;
            throw owner.isGuest ? new DisplacedException(reason) : new FencedException(reason);
        }
    }

    /** For a follower that has taken over before. */
    Access resume() throws IOException {
        Owner owner = owner();
        if (owner != null && !owner.isGuest) {
            if (owner.number != number) {
                throw new FencedException("another ringtail backup has begun to write to " + bucket);
            }
            return Access.KEPT;
        }
        if (lessee().isPresent()) {
            return Access.BUSY;
        }
        var _ = takeOver();
        // A guest takes its lease first. If the follower has just overwritten a guest's number, it sees the lease now.
        OptionalLong guest = lessee();
        if (guest.isPresent()) {
            write(new Owner(guest.getAsLong(), true));
            return Access.BUSY;
        }
        return Access.REGAINED;
    }

    private @Nullable Owner owner() throws IOException {
        ByteBuffer content = read(WRITER);
        return content.remaining() < Long.BYTES ? null : new Owner(content.getLong(), content.hasRemaining());
    }

    private void write(Owner owner) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + (owner.isGuest ? 1 : 0));
        bucket.put(WRITER, content.putLong(owner.number).array());
    }

    /** The number of the guest whose lease is not over. */
    private OptionalLong lessee() throws IOException {
        ByteBuffer lease = read(BUSY);
        return lease.remaining() >= 2 * Long.BYTES
                        && Math.abs(System.currentTimeMillis() - lease.getLong(Long.BYTES)) < LEASE_MILLIS
                ? OptionalLong.of(lease.getLong(0))
                : OptionalLong.empty();
    }

    /** Empty for an object that is missing, or so old that a rule of the bucket has archived it. */
    private ByteBuffer read(String name) throws IOException {
        try {
            return ByteBuffer.wrap(bucket.get(name).orElse(new byte[0]));
        } catch (ArchivedObjectException e) {
            return ByteBuffer.allocate(0);
        }
    }

    private void beginLease() throws IOException {
        putLease();
        if (renewals == null) {
            renewals = Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("lease").daemon().factory());
            var _ = renewals.scheduleWithFixedDelay(this::renew, RENEW_MILLIS, RENEW_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void putLease() throws IOException {
        ByteBuffer lease = ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(System.currentTimeMillis());
        bucket.put(BUSY, lease.array());
    }

    private void renew() {
        try {
            putLease();
        } catch (IOException e) {
            out.accept("a --follow may take the bucket back: " + e.getMessage());
        }
    }

    /** Gives the lease up. A failure is only told, because the lease ends by itself. */
    @Override
    public void close() {
        if (renewals != null) {
            renewals.close();
            renewals = null;
            try {
                if (lessee().equals(OptionalLong.of(number))) {
                    bucket.delete(BUSY);
                }
            } catch (IOException e) {
                out.accept("a --follow waits for up to a minute: " + e.getMessage());
            }
        }
    }
}
