package io.ringtail.server.psync;

import io.ringtail.engine.record.Key;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.migration.ExportTarget;
import io.ringtail.server.migration.KeyExport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Gives the values of keys to a sink, in the form that one follower reads. Confined to the follower's thread. */
final class StateExport {

    private static final int TRIES_MAX = 3;

    private final OwnAnswers answers;
    private final LeftOut leftOut;
    private final KeyExport export;
    private boolean hasValue;

    StateExport(OwnAnswers answers, ExportTarget target, Path directory, KeyExport.Sink sink, LeftOut leftOut) {
        this.answers = answers;
        this.leftOut = leftOut;
        KeyExport.Sink noted = (key, endMillis, type, size, body) -> {
            hasValue = true;
            sink.value(key, endMillis, type, size, body);
        };
        export = new KeyExport(answers, target, directory, noted, leftOut);
    }

    /** Whether the key exists, and was too large to come with its state. */
    static boolean isLarge(KeyState state) {
        return state.type() != null && state.content().isEmpty();
    }

    /** A large key is read again. Returns whether the sink has got a value. */
    boolean write(KeyState state) throws IOException {
        if (isLarge(state)) {
            return writeCurrent(state.key());
        }
        byte[] key = state.key().userKey();
        leftOut.begin(state.key());
        hasValue = false;
        if (state.type() != null) {
            export.write(
                    key,
                    state.expireAtMillis() == 0 ? -1 : state.expireAtMillis(),
                    state.content().getFirst());
        }
        return hasValue;
    }

    /** Reads the key, and returns whether the sink has got a value. */
    boolean writeCurrent(Key key) throws IOException {
        leftOut.begin(key);
        hasValue = false;
        answers.select(key.database());
        writeLarge(key.userKey());
        return hasValue;
    }

    private void writeLarge(byte[] key) throws IOException {
        for (int tries = 1; ; tries++) {
            try {
                export.write(List.of(key));
                return;
            } catch (OwnAnswers.RefusedException e) {
                if (tries == TRIES_MAX) {
                    leftOut.leaveOut(key, String.valueOf(e.getMessage()));
                    return;
                }
            }
        }
    }
}
