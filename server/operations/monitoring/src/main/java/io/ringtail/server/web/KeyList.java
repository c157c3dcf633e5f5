package io.ringtail.server.web;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.session.Topic;
import io.ringtail.server.web.UserReads.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One page of the keys that match a pattern and that the user may read. The names of the components are those of its
 * JSON. Immutable.
 *
 * @param keys may be empty though the scan is not over
 * @param cursor of the next page; 0 at the end
 * @param omitted keys that share a cursor with others, and did not fit
 */
record KeyList(List<KeyFacts> keys, String cursor, int omitted) {
    /** A page ends as soon as it has so many keys. */
    private static final int KEYS_WANTED = 50;

    private static final int KEYS_MAX = 150;
    private static final int SCAN_COUNT_MAX = 1600;
    private static final int SCANS_MAX = 20;

    /** A page also ends after this time, so that a slow scan answers a cursor and not a timeout. */
    private static final long SCAN_NANOS = TimeUnit.SECONDS.toNanos(3);

    static KeyList of(UserReads reads, byte[] pattern, String cursor) {
        reads.check(Read.SCAN, Topic.bytes(cursor));
        if (KeyNames.isLiteral(pattern) && reads.mayList(pattern)) {
            // One key is found without a scan, unless the user may not ask whether it exists.
            KeyFacts only = KeyFacts.ask(reads, pattern).get();
            if (only.type() != null) {
                return new KeyList(only.isGone() ? List.of() : List.of(only), "0", 0);
            }
        }
        return scan(reads, Topic.text(pattern), cursor);
    }

    /** Takes longer steps while few keys match. A cursor stays valid, so a step that finds too many is taken again. */
    private static KeyList scan(UserReads reads, String pattern, String from) {
        List<byte[]> names = new ArrayList<>();
        String cursor = from;
        int count = KEYS_WANTED;
        long startNanos = System.nanoTime();
        for (int i = 0; i < SCANS_MAX && names.size() < KEYS_WANTED; i++) {
            List<Reply> reply = UserReads.elements(
                    reads.run(Read.SCAN, Topic.bytes(cursor), "match", pattern, "count", Integer.toString(count)));
            List<byte[]> found = UserReads.elements(reply.getLast()).stream()
                    .map(UserReads::bytes)
                    .filter(reads::mayList)
                    .toList();
            if (names.size() + found.size() > KEYS_MAX && count > KEYS_WANTED) {
                count = KEYS_WANTED;
                continue;
            }
            names.addAll(found);
            cursor = Topic.text(UserReads.bytes(reply.getFirst()));
            if (cursor.equals("0") || System.nanoTime() - startNanos > SCAN_NANOS) {
                break;
            }
            count = Math.min(2 * count, SCAN_COUNT_MAX);
        }
        List<Supplier<KeyFacts>> asked = names.stream()
                .limit(KEYS_MAX)
                .map(name -> KeyFacts.ask(reads, name))
                .toList();
        return new KeyList(
                asked.stream().map(Supplier::get).filter(key -> !key.isGone()).toList(),
                cursor,
                names.size() - asked.size());
    }
}
