package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Files that occupy room on a disk and hold nothing. They form a stack of pieces named 0, 1, 2 and so on. Pieces double
 * in size after every eighth, so a gigabyte takes some seventy files, and the top piece is a small part of the whole.
 *
 * <p>Nothing is synced: what a power cut takes is made again. Confined to one thread at a time.
 */
public final class Ballast {
    public static final long PIECE_BYTES_MIN = 256 << 10;

    private static final int PIECES_PER_SIZE = 8;
    private static final int PIECES_MAX = 200;

    private final FileSystem files;
    private final Path directory;
    private boolean isOpen;
    private int count;
    private long bytes;

    public Ballast(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /** Counts the pieces of an earlier run. Does nothing the second time. */
    public void open() throws IOException {
        while (!isOpen && count < PIECES_MAX && files.exists(path(count))) {
            occupyAgain(path(count), pieceBytes(count));
            bytes += pieceBytes(count++);
        }
        isOpen = true;
    }

    /** In a copy of the directory the pieces are empty files. */
    private void occupyAgain(Path piece, long size) throws IOException {
        try (WritableFile file = files.append(piece)) {
            file.occupy(size);
        } catch (DiskFullException expected) {
            // A full XFS refuses also the room that a file has. The piece stays, for the room that it may have.
        }
    }

    public long bytes() {
        return bytes;
    }

    /** Adds pieces as long as the whole is no larger than this. Pieces that were added stay if one fails. */
    public void growTo(long wantedBytes) throws IOException {
        open();
        while (bytes + pieceBytes(count) <= wantedBytes) {
            files.createDirectories(directory);
            // Taking room and failing would make other writers fail meanwhile.
            if (files.usableBytes(directory) < pieceBytes(count)) {
                throw new DiskFullException(directory, "keep a reserve in");
            }
            add(path(count), pieceBytes(count));
            bytes += pieceBytes(count++);
        }
    }

    private void add(Path piece, long size) throws IOException {
        WritableFile created = files.exists(piece) ? files.append(piece) : files.create(piece);
        try (WritableFile file = created) {
            file.occupy(size);
        } catch (IOException e) {
            files.delete(piece);
            throw e;
        }
    }

    /** Deletes the pieces without which the whole is still this large. */
    public void shrinkTo(long wantedBytes) throws IOException {
        while (count > 0 && bytes - pieceBytes(count - 1) >= wantedBytes) {
            shrink();
        }
    }

    /** Deletes the top piece. There must be one. */
    public void shrink() throws IOException {
        // An operator who looks for room may have been quicker.
        if (files.exists(path(count - 1))) {
            files.delete(path(count - 1));
        }
        bytes -= pieceBytes(--count);
    }

    private Path path(int index) {
        return directory.resolve(Integer.toString(index));
    }

    private static long pieceBytes(int index) {
        return PIECE_BYTES_MIN << (index / PIECES_PER_SIZE);
    }
}
