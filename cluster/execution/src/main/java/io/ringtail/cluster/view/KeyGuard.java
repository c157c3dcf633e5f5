package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import org.jspecify.annotations.Nullable;

/**
 * Is asked before a command touches a key, where the command table cannot tell whether it may: in a script, and beside
 * a long one. Each method may throw {@link Restart}. Nothing is committed early under a guard.
 */
public interface KeyGuard {
    void reads(Key key);

    /** Null stands for all keys of a database. */
    void writes(@Nullable Key key);
}
