package io.ringtail.engine;

import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.WritableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A file system that answers a full disk by drawing on a {@link DiskReserve} and trying again. So the log, tables, the
 * manifest and the small files of a node all go on without knowing of the reserve. Safe for concurrent use.
 */
record ReservingFileSystem(FileSystem files, DiskReserve reserve) implements FileSystem {

    @Override
    public WritableFile create(Path file) throws IOException {
        while (true) {
            try {
                return new DrawingFile(files.create(file), useOf(file));
            } catch (DiskFullException e) {
                reserve.draw(useOf(file), e);
            }
        }
    }

    @Override
    public WritableFile append(Path file) throws IOException {
        return new DrawingFile(files.append(file), useOf(file));
    }

    private static DiskReserve.Use useOf(Path file) {
        Path parent = file.getParent();
        if (parent != null && parent.endsWith(StoreDirectory.TABLES)) {
            return DiskReserve.Use.TABLE;
        }
        return parent != null && parent.endsWith(StoreDirectory.LOG) ? DiskReserve.Use.LOG : DiskReserve.Use.OTHER;
    }

    @Override
    public void delete(Path file) throws IOException {
        files.delete(file);
        reserve.fileDeleted();
    }

    @Override
    public ReadableFile open(Path file) throws IOException {
        return files.open(file);
    }

    @Override
    public Region map(Path file) throws IOException {
        return files.map(file);
    }

    @Override
    public boolean tellsResidency(Path file) {
        return files.tellsResidency(file);
    }

    @Override
    public boolean exists(Path file) {
        return files.exists(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return files.size(file);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        files.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        files.link(existing, link);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        files.syncDirectory(directory);
    }

    @Override
    public void syncFiles(Path directory) throws IOException {
        files.syncFiles(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return files.usableBytes(directory);
    }

    @Override
    public long totalBytes(Path directory) throws IOException {
        return files.totalBytes(directory);
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return files.lock(directory);
    }

    @Override
    public long place(Path directory) throws IOException {
        return files.place(directory);
    }

    @Override
    public long mount(Path directory) throws IOException {
        return files.mount(directory);
    }

    private final class DrawingFile implements WritableFile {
        private final WritableFile file;
        private final DiskReserve.Use use;
        /** Written or reserved. */
        private long takenBytes;
        /** The part of that which was taken since the file was opened. */
        private long addedBytes;

        DrawingFile(WritableFile file, DiskReserve.Use use) {
            this.file = file;
            this.use = use;
            takenBytes = file.position();
        }

        @Override
        public void write(ByteBuffer source) throws IOException {
            while (true) {
                try {
                    // After a failure the buffer and the file both stand behind what was written.
                    file.write(source);
                    took(file.position());
                    return;
                } catch (DiskFullException e) {
                    reserve.draw(use, e);
                }
            }
        }

        @Override
        public void reserve(long size) throws IOException {
            while (true) {
                try {
                    file.reserve(size);
                    took(size);
                    return;
                } catch (DiskFullException e) {
                    reserve.draw(use, e);
                }
            }
        }

        @Override
        public long reserveBetween(long least, long wanted) throws IOException {
            if (least < wanted && !reserve.isShort() && tryReserve(wanted)) {
                return wanted;
            }
            reserve(least);
            return least;
        }

        private boolean tryReserve(long size) throws IOException {
            try {
                file.reserve(size);
                took(size);
                return true;
            } catch (DiskFullException e) {
                // Some file systems keep what they have found before the disk was full.
                file.truncate(file.position());
                return false;
            }
        }

        private void took(long size) {
            if (size > takenBytes) {
                reserve.took(use, size - takenBytes);
                addedBytes += size - takenBytes;
                takenBytes = size;
            }
        }

        @Override
        public long position() {
            return file.position();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void dropFromCache(long bytes) {
            file.dropFromCache(bytes);
        }

        @Override
        public void close() throws IOException {
            reserve.closed(use, addedBytes);
            addedBytes = 0;
            file.close();
        }
    }
}
