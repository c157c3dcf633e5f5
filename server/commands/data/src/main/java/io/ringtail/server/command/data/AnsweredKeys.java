package io.ringtail.server.command.data;

import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Call;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What a client is told of that asks for all keys: all of them, or where it knows clusters, and asks each master, the
 * keys of the slots that this node is master of. Stateless; on workers.
 */
public final class AnsweredKeys {
    private AnsweredKeys() {}

    /** Walks them, between two tokens; {@link io.ringtail.cluster.view.DataView#scan} otherwise. */
    public static PausingCursor scan(Call call, int database, long fromToken, long throughToken) {
        TokenRanges answered = call.execution().client().answeredTokens();
        return answered == null
                ? call.data().scan(database, fromToken, throughToken)
                : new RangesWalk(answered, fromToken, throughToken, (from, through) ->
                        call.data().scan(database, from, through));
    }

    /** Whether a key is one of them. */
    static boolean has(Call call, Key key) {
        TokenRanges answered = call.execution().client().answeredTokens();
        return answered == null || answered.contains(key.token());
    }

    static long count(Call call) {
        TokenRanges answered = call.execution().client().answeredTokens();
        if (answered == null) {
            return call.data().countKeys(call.database());
        }
        long count = 0;
        for (int i = 0; i < answered.count(); i++) {
            count += call.data().countKeys(
                    call.database(), HashSlot.ofToken(answered.first(i)), HashSlot.ofToken(answered.last(i)) + 1);
        }
        return count;
    }

    /** A place at random among them. */
    static long randomToken(Call call) {
        long random = ThreadLocalRandom.current().nextLong();
        TokenRanges answered = call.execution().client().answeredTokens();
        return answered == null ? random : answered.pick(random);
    }
}
