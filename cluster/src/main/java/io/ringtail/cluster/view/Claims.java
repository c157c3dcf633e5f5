package io.ringtail.cluster.view;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys that long scripts have touched on a node alone, by token. Nobody else writes such a key until its script has
 * ended. So a script is atomic without holding the exclusive section. Others may read, because its changes are staged.
 *
 * <p>Safe for concurrent use. Claims are added under the write lock, so a writer that finds none need not look
 * again. As a guard, it is that of all commands without claims.
 */
public final class Claims implements KeyGuard {
    /** In place of a token. A key that has this token merely claims too much. */
    static final long ALL_KEYS = 0;

    /** A suspended command. */
    interface Owner {
        /** Throws if the command has been ended. */
        void checkAlive();
    }

    private final WriteLock writeLock;
    private Map<Long, Owner> owners = new HashMap<>();
    private volatile boolean isEmpty = true;

    public Claims(WriteLock writeLock) {
        this.writeLock = writeLock;
    }

    public boolean isEmpty() {
        return isEmpty;
    }

    /** Claims all or none. */
    void add(Owner owner, Collection<Long> tokens) {
        writeLock.lock();
        try {
            addLocked(owner, tokens);
        } finally {
            writeLock.unlock();
        }
    }

    private synchronized void addLocked(Owner owner, Collection<Long> tokens) {
        owner.checkAlive();
        tokens.forEach(token -> checkFree(owner, token));
        tokens.forEach(token -> owners.put(token, owner));
        isEmpty = owners.isEmpty();
    }

    synchronized void remove(Owner owner) {
        if (owners.values().removeIf(each -> each == owner) && owners.isEmpty()) {
            owners = new HashMap<>();
            isEmpty = true;
        }
    }

    private synchronized void checkFree(@Nullable Owner asking, long token) {
        Owner owner = owners.getOrDefault(token, owners.get(ALL_KEYS));
        if ((owner != null && owner != asking)
                || (token == ALL_KEYS && owners.values().stream().anyMatch(each -> each != asking))) {
            throw Restart.Reason.BUSY.restart();
        }
    }

    @Override
    public void reads(Key key) {}

    @Override
    public void writes(@Nullable Key key) {
        if (!isEmpty) {
            checkFree(null, key == null ? ALL_KEYS : key.token());
        }
    }
}
