package io.ringtail.server.feed;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.server.changes.ChangeReader;
import io.ringtail.server.changes.KeyState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Makes the entries of a feed's stream, as lists of fields and values. Pure. */
final class FeedEvents {

    private static final byte[] KEY = IndexEntry.bytes("key");
    private static final byte[] EVENT = IndexEntry.bytes("event");
    private static final byte[] TYPE = IndexEntry.bytes("type");
    private static final byte[] EXPIRES = IndexEntry.bytes("expires");
    private static final byte[] SET = IndexEntry.bytes("set");
    private static final byte[] DEL = IndexEntry.bytes("del");
    private static final byte[] EXPIRED = IndexEntry.bytes("expired");
    private static final List<byte[]> RESET = List.of(EVENT, IndexEntry.bytes("reset"));

    private FeedEvents() {}

    static List<List<byte[]>> of(ChangeReader.Batch batch) {
        return switch (batch) {
            case ChangeReader.Reset _ -> List.of(RESET);
            case ChangeReader.States(List<KeyState> states) ->
                states.stream().map(FeedEvents::of).toList();
        };
    }

    private static List<byte[]> of(KeyState state) {
        String type = state.type();
        if (type == null) {
            return List.of(
                    EVENT,
                    state.expiredMillis() == 0 ? DEL : EXPIRED,
                    KEY,
                    state.key().userKey());
        }
        List<byte[]> words =
                new ArrayList<>(List.of(EVENT, SET, KEY, state.key().userKey()));
        long expires = state.expireAtMillis() == 0 ? -1 : state.expireAtMillis();
        Collections.addAll(words, TYPE, IndexEntry.bytes(type), EXPIRES, IndexEntry.bytes(Long.toString(expires)));
        words.addAll(state.content());
        return words;
    }
}
