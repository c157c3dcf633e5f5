package io.ringtail.server.backup;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The objects below one prefix of an object store. Names are relative to that prefix. An object is written whole or not
 * at all, and reads and listings see all finished writes. {@code toString} is the URL. Safe for concurrent use.
 */
public interface Bucket extends Closeable {
    /** No object that a backup writes is larger. */
    int OBJECT_BYTES_MAX = 64 << 20;

    /** @param isArchived whether the object is in a storage class that cannot be read at once */
    record Listed(String name, boolean isArchived) {}

    void put(String name, byte[] content) throws IOException;

    /** Empty if there is no such object. Throws {@link ArchivedObjectException} if its storage class forbids it. */
    Optional<byte[]> get(String name) throws IOException;

    /** The names of the objects at the top, which have no slash. */
    List<String> listTop() throws IOException;

    /** The objects whose names begin with a prefix. */
    List<Listed> list(String prefix) throws IOException;

    /** Does nothing if there is no such object. */
    void delete(String name) throws IOException;
}
