package io.ringtail.server.psync;

import io.ringtail.engine.record.Key;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.migration.KeyExport;
import java.io.IOException;
import java.util.List;

/** Gives the values of keys to a sink, in the form that one follower reads. Confined to the follower's thread. */
final class StateExport {

    private static final int TRIES_MAX = 3;

    private final OwnAnswers answers;
    private final LeftOut leftOut;
    private final KeyExport export;
    private boolean hasValue;

    StateExport(FollowerRun.Tools tools, OwnAnswers answers, KeyExport.Sink sink) {
        this.answers = answers;
        leftOut = tools.leftOut();
        KeyExport.Sink noted = (key, endMillis, type, size, body) -> {
            hasValue = true;
            sink.value(key, endMillis, type, size, body);
        };
        export = new KeyExport(answers, tools.target(), tools.setup().directory(), noted, leftOut);
    }

    /** Whether the key exists, and was too large to come with its state. */
    static boolean isLarge(KeyState state) {
        return state.type() != null && state.content().isEmpty();
    }

    /** A large key is read again. Returns whether the sink has got a value. */
    boolean write(KeyState state) throws IOException {
        if (isLarge(state)) {
            return write(state.key());
        }
        byte[] key = state.key().userKey();
        leftOut.begin(state.key());
        hasValue = false;
        if (state.type() != null) {
            long endMillis = state.expireAtMillis() == 0 ? -1 : state.expireAtMillis();
            export.write(key, endMillis, state.content().getFirst());
        }
        return hasValue;
    }

    /** Reads a key, and returns whether the sink has got a value. */
    boolean write(Key key) throws IOException {
        List<byte[]> names = List.of(key.userKey());
        leftOut.begin(key);
        hasValue = false;
        answers.select(key.database());
        for (int tries = 1; ; tries++) {
            try {
                export.write(names, answers.askOnce(KeyExport.requests(names)));
                return hasValue;
            } catch (OwnAnswers.RefusedException e) {
                if (tries == TRIES_MAX) {
                    leftOut.leaveOut(key.userKey(), String.valueOf(e.getMessage()));
                    return false;
                }
            }
        }
    }
}
