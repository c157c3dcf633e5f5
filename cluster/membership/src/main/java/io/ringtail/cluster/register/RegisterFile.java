package io.ringtail.cluster.register;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A small file of consensus that is replaced as a whole: header, content, footer.
 *
 * <p>A change writes a new file under a temporary name, syncs it, renames it over the old one and syncs the directory;
 * so a power cut leaves the old state or the new one. A file that fails a check is therefore damage, never a torn
 * write. When a rename or the directory's sync fails, nobody knows which state a restart would find: then every later
 * change is refused.
 *
 * <p>Confined to the control loop; writing blocks it for as long as two syncs take.
 */
final class RegisterFile {
    private static final int VERSION = 1;

    /** Two topologies of the most members with the longest names take 8 MiB. */
    private static final int MAX_BYTES = 32 << 20;

    private final FileSystem files;
    private final Path directory;
    private final String name;
    private final String type;
    private @Nullable IOException failure;

    /** What a file says, with the two ids of its header. */
    record Content<T>(long memberId, long fileId, T value) {}

    RegisterFile(FileSystem files, Path directory, String name, String type) {
        this.files = files;
        this.directory = directory;
        this.name = name;
        this.type = type;
    }

    RegisterFile sibling(String otherName, String otherType) {
        return new RegisterFile(files, directory, otherName, otherType);
    }

    Path path() {
        return directory.resolve(name);
    }

    private Path temporary() {
        return directory.resolve(name + ".tmp");
    }

    /**
     * As {@link #read}, for the node that the file belongs to. A leftover of an interrupted change is deleted.
     *
     * @throws CorruptionException when the file is damaged, or another node's
     */
    <T> Optional<Content<T>> load(long memberId, Function<MessageReader, T> reader) throws IOException {
        deleteIfThere(temporary());
        Optional<Content<T>> content = read(reader);
        long owner = content.map(Content::memberId).orElse(memberId);
        if (owner != memberId) {
            throw new CorruptionException(
                    path(),
                    0,
                    String.format(Locale.ROOT, "%s file of node %012x, this is %012x", name, owner, memberId));
        }
        return content;
    }

    /** Empty if there is no such file. */
    <T> Optional<Content<T>> read(Function<MessageReader, T> reader) throws IOException {
        if (!files.exists(path())) {
            return Optional.empty();
        }
        byte[] bytes = readBytes();
        FileHeader header = FileHeader.parse(bytes, path()).require(type, VERSION, path());
        int end = bytes.length - FileFooter.SIZE;
        FileFooter footer = FileFooter.parse(
                end < FileHeader.SIZE ? new byte[0] : Arrays.copyOfRange(bytes, end, bytes.length),
                path(),
                bytes.length);
        Checksums.require("content", footer.contentChecksum(), Checksums.of(bytes, 0, end), path(), end);
        if (footer.fileId() != header.fileId()) {
            throw new CorruptionException(path(), 0, "file ids " + header.fileId() + " and " + footer.fileId());
        }
        MessageReader in = new MessageReader().wrap(bytes, FileHeader.SIZE, end - FileHeader.SIZE);
        try {
            T value = reader.apply(in);
            in.finish();
            return Optional.of(new Content<>(header.storeId(), header.fileId(), value));
        } catch (MalformedMessageException | IllegalArgumentException e) {
            throw new CorruptionException(
                    path(), end - in.remaining(), "malformed " + name + " file: " + e.getMessage());
        }
    }

    private byte[] readBytes() throws IOException {
        try (ReadableFile file = files.open(path())) {
            long size = file.size();
            if (size > MAX_BYTES) {
                throw new CorruptionException(path(), 0, name + " file of " + size + " bytes");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) size);
            if (size > 0 && file.read(bytes, 0) != size) {
                throw new CorruptionException(path(), bytes.position(), "file ends before its size of " + size);
            }
            return bytes.array();
        }
    }

    /** When this throws, a restart will find the new content or what was there before. */
    void save(long memberId, long fileId, Consumer<MessageWriter> content) throws IOException {
        if (failure != null) {
            throw new IOException(
                    path() + " refuses changes since an earlier failure: " + failure.getMessage(), failure);
        }
        byte[] header = FileHeader.encode(type, VERSION, memberId, fileId);
        MessageWriter out = new MessageWriter().beginBare().writeRaw(header, 0, header.length);
        content.accept(out);
        byte[] footer = FileFooter.encode(out.size(), fileId, Checksums.of(out.bytes(), 0, out.size()));
        out.writeRaw(footer, 0, footer.length);
        files.createDirectories(directory);
        deleteIfThere(temporary());
        try (WritableFile file = files.create(temporary())) {
            file.write(ByteBuffer.wrap(out.toByteArray()));
            file.sync();
        }
        try {
            files.rename(temporary(), path());
            files.syncDirectory(directory);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    void delete() throws IOException {
        if (files.exists(path())) {
            files.delete(path());
            files.syncDirectory(directory);
        }
    }

    boolean isUncertain() {
        return failure != null;
    }

    private void deleteIfThere(Path file) throws IOException {
        if (files.exists(file)) {
            files.delete(file);
        }
    }
}
