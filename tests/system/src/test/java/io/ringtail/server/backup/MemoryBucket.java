package io.ringtail.server.backup;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A bucket in memory, in which a test can step in before each request. Safe for concurrent use. */
public final class MemoryBucket implements Bucket {
    public interface Hook {
        /** A request is a verb and a name, as in {@code put writer}. */
        void before(String request) throws IOException;
    }

    public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /** The names of the objects that are in an archive class. */
    public final Set<String> archived = ConcurrentHashMap.newKeySet();

    public volatile Hook hook = _ -> {};

    @Override
    public void put(String name, byte[] content) throws IOException {
        hook.before("put " + name);
        objects.put(name, content);
        archived.remove(name);
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        hook.before("get " + name);
        if (archived.contains(name)) {
            throw new ArchivedObjectException(this, name);
        }
        return Optional.ofNullable(objects.get(name));
    }

    @Override
    public List<String> listTop() throws IOException {
        return list("").stream()
                .map(Listed::name)
                .filter(name -> !name.contains("/"))
                .toList();
    }

    @Override
    public List<Listed> list(String prefix) throws IOException {
        hook.before("list " + prefix);
        return objects.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> new Listed(name, archived.contains(name)))
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        hook.before("delete " + name);
        objects.remove(name);
        archived.remove(name);
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "s3://memory";
    }
}
