package io.ringtail.server.data;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.server.script.FunctionStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** The file {@code functions} of a data directory: {@code docs/formats/functions.md}. One thread at a time uses it. */
record FunctionFile(FileSystem files, Path directory, long nodeId) implements FunctionStorage {
    private static final String NAME = "functions";
    private static final String TYPE = "RFUN";
    private static final int VERSION = 1;
    private static final int BYTES_MAX = 64 << 20;

    @Override
    public byte[] read() throws IOException {
        Path path = directory.resolve(NAME);
        if (!files.exists(path)) {
            return new byte[0];
        }
        byte[] bytes;
        try (ReadableFile file = files.open(path)) {
            bytes = new byte[(int) Math.min(file.size(), BYTES_MAX)];
            boolean isShort = bytes.length < FileHeader.SIZE + FileFooter.SIZE;
            if (isShort || file.read(ByteBuffer.wrap(bytes), 0) != file.size()) {
                throw new CorruptionException(path, 0, "file of functions of " + file.size() + " bytes");
            }
        }
        if (FileHeader.parse(bytes, path).require(TYPE, VERSION, path).storeId() != nodeId) {
            throw new CorruptionException(path, 0, "file of functions of another node");
        }
        int end = bytes.length - FileFooter.SIZE;
        FileFooter footer = FileFooter.parse(Arrays.copyOfRange(bytes, end, bytes.length), path, bytes.length);
        byte[] content = Arrays.copyOfRange(bytes, FileHeader.SIZE, end);
        if (checksum(content) != footer.contentChecksum()) {
            throw new CorruptionException(path, FileHeader.SIZE, "the functions do not match their checksum");
        }
        return content;
    }

    @Override
    public void write(byte[] content) throws IOException {
        Path temporary = directory.resolve(NAME + ".tmp");
        if (files.exists(temporary)) {
            files.delete(temporary);
        }
        try (WritableFile file = files.create(temporary)) {
            file.write(ByteBuffer.wrap(FileHeader.encode(TYPE, VERSION, nodeId, 0)));
            file.write(ByteBuffer.wrap(content));
            file.write(ByteBuffer.wrap(FileFooter.encode(file.position(), 0, checksum(content))));
            file.sync();
        }
        files.rename(temporary, directory.resolve(NAME));
        files.syncDirectory(directory);
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
