package io.ringtail.server.psync;

import io.ringtail.engine.record.Key;
import io.ringtail.server.command.dump.Crc64;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.RdbFile;
import io.ringtail.server.migration.KeyExport;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys that one follower lacks, or has only in part. A key counts until it is deleted or can be sent whole.
 * Confined to the follower's thread, except for {@link #count} and {@link #json}.
 */
final class LeftOut implements KeyExport.Omissions {

    private static final Logger LOG = LoggerFactory.getLogger(LeftOut.class);
    private static final int LOGGED_MAX = 20;
    private static final int KEPT_MAX = 10_000;

    private record Name(int database, long hash) {}

    final JsonProbe json = new JsonProbe();
    private final String follower;
    private final boolean takesJson;
    private final Set<Name> names = ConcurrentHashMap.newKeySet();
    private final Set<Name> logged = new HashSet<>();
    private int database;

    /** What is not among the names. It never falls. */
    private final AtomicLong others = new AtomicLong();

    LeftOut(String follower, boolean takesJson) {
        this.follower = follower;
        this.takesJson = takesJson;
    }

    long count() {
        return names.size() + others.get() + (json.isRefused() ? 1 : 0);
    }

    /** A key is about to be sent anew, or to be deleted. */
    void begin(Key key) {
        database = key.database();
        if (!names.isEmpty()) {
            names.remove(nameOf(key.userKey()));
        }
    }

    /** Goes on with a key of this database, after other keys have been sent. */
    void select(int selected) {
        database = selected;
    }

    void cleared(int cleared) {
        names.removeIf(name -> name.database == cleared);
    }

    private Name nameOf(byte[] key) {
        return new Name(database, Crc64.of(key, 0, key.length));
    }

    @Override
    public void leaveOut(byte[] key, String reason) {
        if (names.size() < KEPT_MAX) {
            names.add(nameOf(key));
        } else {
            others.incrementAndGet();
        }
        if (logged.size() < LOGGED_MAX && logged.add(nameOf(key))) {
            LOG.warn(
                    "left out for the follower {}: {} in database {}: {}",
                    follower,
                    RdbFile.printable(key),
                    database,
                    reason.replace("--target", "psync-target"));
        }
    }

    @Override
    public void simplifyStream(byte[] key) {
        leaveOut(key, "the state of IDMP and XNACK; psync-target redis-8.8 keeps it");
    }

    @Override
    public boolean takes(byte[] key, ModuleId id) {
        if (!takesJson) {
            leaveOut(key, "psync-json is no");
        } else if (json.documentSent()) {
            LOG.warn(
                    "the follower {} gets JSON documents. If it lacks the module for them, set psync-json no",
                    follower);
        }
        return takesJson;
    }
}
