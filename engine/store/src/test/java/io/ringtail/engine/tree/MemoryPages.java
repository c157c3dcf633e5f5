package io.ringtail.engine.tree;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Pages in a map, in their stored bytes. */
class MemoryPages implements PageStore {
    static final class Missing extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final Map<PageId, byte[]> stored = new HashMap<>();
    int reads;

    @Override
    public Page page(PageId id) {
        byte[] bytes = value(id);
        return bytes == null ? null : Page.decode(bytes, 0, bytes.length);
    }

    @Override
    public byte[] value(PageId id) {
        reads++;
        return stored.get(id);
    }

    @Override
    public RuntimeException missing() {
        return new Missing();
    }

    @Override
    public boolean isVoid(long hlc, long actor) {
        return false;
    }

    @Override
    public void write(PageId id, byte[] bytes, int size, Page page) {
        stored.put(id, Arrays.copyOf(bytes, size));
    }

    @Override
    public void free(PageId id) {
        stored.remove(id);
    }
}
