package io.ringtail.server.backup;

import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Backups in a bucket, encrypted. A description is one object, and a file is a number of {@link Piece}s. This class
 * reads them, and {@link BucketWriter} writes them. Confined to one thread.
 */
public final class BackupBucket implements BackupPlace {
    /** How often one download may find that the writer has just merged the piece that it wanted. */
    private static final int LISTINGS_MAX = 3;

    private final Bucket bucket;

    /** Closes the bucket when it is closed itself. */
    public BackupBucket(Bucket bucket, BackupKey key) {
        this.bucket = new EncryptedBucket(bucket, key);
    }

    @Override
    public Catalog catalog() throws IOException {
        Queue<Backup> all = new ConcurrentLinkedQueue<>();
        Queue<Long> archived = new ConcurrentLinkedQueue<>();
        try (Transfers transfers = new Transfers()) {
            for (String name : bucket.listTop()) {
                if (name.matches(Backup.NAME_PATTERN)) {
                    transfers.start(() -> {
                        try {
                            // The writer may have deleted an old backup since the listing.
                            Optional<byte[]> description = bucket.get(name);
                            if (description.isPresent()) {
                                all.add(Backup.decode(description.get(), bucket + "/" + name, Backup::read));
                            }
                        } catch (ArchivedObjectException e) {
                            archived.add(Long.parseLong(name.substring(0, name.indexOf('.'))));
                        }
                    });
                }
            }
            transfers.finish();
        }
        return new Catalog(
                all.stream()
                        .sorted(Comparator.comparingLong(Backup::fromMillis))
                        .toList(),
                List.copyOf(archived));
    }

    @Override
    public Path localFiles(List<BackupFile> files, Path scratch) throws IOException {
        try (Transfers transfers = new Transfers()) {
            for (BackupFile file : files) {
                Path target = Files.createFile(scratch.resolve(file.name()));
                Piece.Listing pieces = Piece.list(bucket, Piece.folder(file.name()));
                for (long from = 0; from < file.size(); from += Piece.CHUNK_BYTES) {
                    Piece chunk = new Piece(file.name(), from, Math.min(file.size(), from + Piece.CHUNK_BYTES));
                    transfers.start(() -> download(chunk, pieces, target));
                }
            }
            transfers.finish();
        }
        return scratch;
    }

    private void download(Piece chunk, Piece.Listing listed, Path target) throws IOException {
        Piece.Listing pieces = listed;
        int listings = 1;
        try (FileChannel file = FileChannel.open(target, WRITE)) {
            for (long at = chunk.from(); at < chunk.to(); ) {
                Piece readable = Piece.at(pieces.readable(), at);
                Piece piece = readable == null ? Piece.at(pieces.archived(), at) : readable;
                byte[] content = piece == null ? null : bucket.get(piece.name()).orElse(null);
                if (piece != null && content != null) {
                    int size = (int) (Math.min(piece.to(), chunk.to()) - at);
                    Channels.newOutputStream(file.position(at)).write(content, (int) (at - piece.from()), size);
                    at += size;
                } else if (listings++ < LISTINGS_MAX) {
                    pieces = Piece.list(bucket, Piece.folder(chunk.file()));
                } else {
                    throw new DamagedObjectException(bucket, Piece.prefix(chunk.file(), at) + "*", "is missing");
                }
            }
        }
    }

    @Override
    public Writer writer(Purpose purpose, Consumer<String> out) {
        return new BucketWriter(bucket, purpose, out);
    }

    @Override
    public void close() throws IOException {
        bucket.close();
    }

    @Override
    public String toString() {
        return bucket.toString();
    }
}
