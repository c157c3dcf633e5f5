package io.ringtail.server.data;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A small file of a data directory, such as {@code functions} or {@code users}: see {@code docs/formats}. One thread at
 * a time uses it.
 *
 * @param isSecret whether only its owner may read it
 */
public record NodeFile(FileSystem files, Path directory, long nodeId, String name, String type, boolean isSecret)
        implements SmallFile {
    private static final int VERSION = 1;
    private static final int BYTES_MAX = 64 << 20;

    public static NodeFile functions(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "functions", "RFUN", false);
    }

    static NodeFile clusterVersion(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "cluster-version", "RVER", false);
    }

    static NodeFile lastBackup(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "last-backup", "RLBK", false);
    }

    public static NodeFile users(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "users", "RUSR", true);
    }

    public static NodeFile indexed(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "search-indexed", "RIXD", false);
    }

    public static NodeFile followed(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "search-followed", "RFOL", false);
    }

    public static NodeFile followerSettings(Path directory, long nodeId) {
        return new NodeFile(new LocalFileSystem(), directory, nodeId, "psync-settings", "RPSY", false);
    }

    static NodeFile peers(FileSystem files, Path directory, long nodeId) {
        return new NodeFile(files, directory, nodeId, "peers", "RPEE", true);
    }

    @Override
    public byte[] read() throws IOException {
        Path path = directory.resolve(name);
        if (!files.exists(path)) {
            return new byte[0];
        }
        byte[] bytes;
        try (ReadableFile file = files.open(path)) {
            bytes = new byte[(int) Math.min(file.size(), BYTES_MAX)];
            boolean isShort = bytes.length < FileHeader.SIZE + FileFooter.SIZE;
            if (isShort || file.read(ByteBuffer.wrap(bytes), 0) != file.size()) {
                throw new CorruptionException(path, 0, "file of " + name + " of " + file.size() + " bytes");
            }
        }
        if (FileHeader.parse(bytes, path).require(type, VERSION, path).storeId() != nodeId) {
            throw new CorruptionException(path, 0, "file of " + name + " of another node");
        }
        int end = bytes.length - FileFooter.SIZE;
        FileFooter footer = FileFooter.parse(Arrays.copyOfRange(bytes, end, bytes.length), path, bytes.length);
        byte[] content = Arrays.copyOfRange(bytes, FileHeader.SIZE, end);
        if (checksum(content) != footer.contentChecksum()) {
            throw new CorruptionException(path, FileHeader.SIZE, "the " + name + " do not match their checksum");
        }
        return content;
    }

    @Override
    public void write(byte[] content) throws IOException {
        Path temporary = directory.resolve(name + ".tmp");
        if (files.exists(temporary)) {
            files.delete(temporary);
        }
        try (WritableFile file = files.create(temporary)) {
            if (isSecret && temporary.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-------"));
            }
            file.write(ByteBuffer.wrap(FileHeader.encode(type, VERSION, nodeId, 0)));
            file.write(ByteBuffer.wrap(content));
            file.write(ByteBuffer.wrap(FileFooter.encode(file.position(), 0, checksum(content))));
            file.sync();
        }
        files.rename(temporary, directory.resolve(name));
        files.syncDirectory(directory);
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
