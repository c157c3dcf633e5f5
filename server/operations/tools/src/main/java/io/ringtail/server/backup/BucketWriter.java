package io.ringtail.server.backup;

import io.ringtail.server.command.backup.BackupFile;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes backups to a bucket, straight from the nodes and without a local disk. {@link BucketOwnership} says whether it
 * may. A piece in an archive class counts as lacking, and is uploaded again.
 *
 * <p>Confined to one thread, but for the collections, which the transfers update.
 */
final class BucketWriter implements BackupPlace.Writer {
    private static final int DELETIONS_MIN = 7;

    /** Each write is paid for, and a bucket with versioning keeps it. */
    private static final long IDLE_MILLIS = 5_000;

    private final Bucket bucket;
    private final BucketOwnership ownership;
    private final Consumer<String> out;
    private final Transfers transfers = new Transfers();

    /** What the bucket has. A piece is added only when its upload has succeeded. */
    private final NavigableSet<Piece> pieces = new ConcurrentSkipListSet<>();

    /** What the bucket has besides, in an archive class. */
    private final Set<Piece> archived = new ConcurrentSkipListSet<>();

    /** Pieces that a larger one has replaced, and that are yet to be deleted. */
    private final Queue<Piece> merged = new ConcurrentLinkedQueue<>();

    private boolean hasTakenOver;

    BucketWriter(Bucket bucket, BackupPlace.Purpose purpose, Consumer<String> out) {
        this.bucket = bucket;
        this.ownership = new BucketOwnership(bucket, purpose, out);
        this.out = out;
    }

    @Override
    public long pin() {
        return ownership.number;
    }

    @Override
    public OptionalLong begin() throws IOException {
        transfers.finish();
        OptionalLong earlier = OptionalLong.empty();
        if (hasTakenOver) {
            ownership.require();
        } else {
            earlier = ownership.takeOver();
            hasTakenOver = true;
        }
        merged.clear();
        list();
        if (!archived.isEmpty()) {
            out.accept(archived.size() + " objects of " + bucket + " are in an archive class, and do not count as"
                    + " backed up: remove the rule that moves them there");
        }
        return earlier;
    }

    private void list() throws IOException {
        Piece.Listing listed = Piece.list(bucket, Piece.FOLDER);
        pieces.clear();
        pieces.addAll(listed.readable());
        archived.clear();
        archived.addAll(listed.archived());
    }

    @Override
    public BackupPlace.Access resume() throws IOException {
        return ownership.resume();
    }

    @Override
    public long idleMillis() {
        return IDLE_MILLIS;
    }

    /** A rule of the bucket may have moved or deleted pieces while the backup ran, or as soon as they came. */
    @Override
    public void requireReadable(List<BackupFile> files) throws IOException {
        transfers.finish();
        ownership.require();
        list();
        for (BackupFile file : files) {
            for (long from = 0; from < file.size(); from += Piece.CHUNK_BYTES) {
                Piece chunk = new Piece(file.name(), from, Math.min(file.size(), from + Piece.CHUNK_BYTES));
                if (chunk.lackingIn(presentOf(chunk)) != null) {
                    throw new DamagedObjectException(
                            bucket,
                            Piece.prefix(file.name(), from) + "*",
                            "is missing or in an archive class, so the new backup could not be restored");
                }
            }
        }
    }

    /** The readable pieces that begin in a chunk, in order. */
    private List<Piece> presentOf(Piece chunk) {
        return List.copyOf(pieces.subSet(
                new Piece(chunk.file(), chunk.from(), 0),
                new Piece(chunk.file(), chunk.from() + Piece.CHUNK_BYTES, 0)));
    }

    @Override
    public void store(SourceFile source) throws IOException {
        String file = source.file().name();
        long size = source.file().size();
        for (long from = 0; from < size; from += Piece.CHUNK_BYTES) {
            Piece chunk = new Piece(file, from, Math.min(size, from + Piece.CHUNK_BYTES));
            List<Piece> present = presentOf(chunk);
            Piece piece = chunk.lackingIn(present);
            if (piece != null) {
                byte[] content = source.read(piece.from(), piece.to());
                transfers.start(() -> {
                    bucket.put(piece.name(), content);
                    pieces.add(piece);
                    archived.remove(piece);
                    present.stream()
                            .filter(piece::covers)
                            .filter(pieces::remove)
                            .forEach(merged::add);
                });
            }
        }
    }

    @Override
    public void save(String name, byte[] description) throws IOException {
        transfers.finish();
        ownership.require();
        transfers.start(() -> bucket.put(name, description));
        // A few at a time, so that a merge does not make the follower fall behind.
        for (int left = Math.max(DELETIONS_MIN, merged.size() / 8); left > 0 && !merged.isEmpty(); left--) {
            String replaced = merged.remove().name();
            transfers.start(() -> bucket.delete(replaced));
        }
        transfers.finish();
    }

    @Override
    public void prune(List<String> descriptions, Predicate<String> isNeeded) throws IOException {
        for (String name : descriptions) {
            ownership.require();
            bucket.delete(name);
        }
        String lastFile = "";
        for (Piece piece : Stream.concat(pieces.stream(), archived.stream()).toList()) {
            if (!isNeeded.test(piece.file())) {
                if (!piece.file().equals(lastFile)) {
                    ownership.require();
                    lastFile = piece.file();
                }
                pieces.remove(piece);
                archived.remove(piece);
                transfers.start(() -> bucket.delete(piece.name()));
            }
        }
        transfers.finish();
    }

    @Override
    public void close() {
        transfers.close();
        ownership.close();
    }
}
