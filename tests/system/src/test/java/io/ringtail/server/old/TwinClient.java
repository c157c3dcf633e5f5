package io.ringtail.server.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sends each edit to Ringtail and then to Redis, and compares their replies and their keys. An edit is one command, one
 * transaction or one script. A wrong answer fails at once, and is never asked for again. Confined to the test's thread.
 */
final class TwinClient {
    private static final long PAUSE_MILLIS = 40;

    /** A cluster that fails more edits than one of so many is broken, however busy the machine is. */
    private static final int EDITS_PER_FAILURE = 20;

    private final SoakCluster cluster;
    private final SoakConnection redis;
    private final SoakJournal journal;
    private final boolean hasFieldExpiry;
    private int edits;
    private int failedEdits;
    private int comparedKeys;
    private long sentMillis;
    private long decidedMillis;

    TwinClient(SoakCluster cluster, SoakConnection redis, SoakJournal journal) throws IOException {
        this.cluster = cluster;
        this.redis = redis;
        this.journal = journal;
        hasFieldExpiry = redis.knows("HPEXPIREAT");
    }

    boolean hasFieldExpiry() {
        return hasFieldExpiry;
    }

    Optional<SoakType> type(String key) throws IOException {
        return redis.type(key);
    }

    /** The last edit took effect no earlier than this. */
    long sentMillis() {
        return sentMillis;
    }

    /** The last edit took effect no later than this. */
    long decidedMillis() {
        return decidedMillis;
    }

    /** Returns whether the edit has taken effect. */
    boolean apply(int node, List<String> keys, List<String> requests) throws IOException {
        cluster.awaitTime(decidedMillis + PAUSE_MILLIS);
        edits++;
        sentMillis = System.currentTimeMillis();
        try (SoakConnection connection = cluster.connect(node)) {
            Reply found = connection.askAll(requests).getLast();
            decidedMillis = System.currentTimeMillis();
            assertSame(
                    "the reply of n" + node + " for " + keys,
                    redis.askAll(requests).getLast().toString(),
                    found.toString());
            return true;
        } catch (SoakConnection.NotServed e) {
            journal.announce("n" + node + " answers " + e.getMessage());
            failedEdits++;
            if (e.getMessage().startsWith("TIMEOUT")) {
                return decide(node, keys, requests);
            }
            // The other errors promise that nothing has changed.
            compare(node, keys);
            decidedMillis = System.currentTimeMillis();
            return false;
        }
    }

    /** An edit that has timed out must have taken effect wholly or not at all. Redis then does the same. */
    private boolean decide(int node, List<String> keys, List<String> requests) throws IOException {
        // The edit may still be waiting at its leader.
        cluster.awaitTime(
                System.currentTimeMillis() + SoakCluster.READ_TIMEOUT_MILLIS + SoakCluster.WRITE_TIMEOUT_MILLIS);
        boolean hasHappened = !found(node, keys).equals(expected(keys));
        decidedMillis = System.currentTimeMillis();
        journal.note(hasHappened ? "the edit has taken effect" : "the edit has changed nothing");
        if (hasHappened) {
            redis.askAll(requests);
            compare(node, keys);
        }
        return hasHappened;
    }

    /** A failed {@code FLUSHDB} may have reached some replicas, so it is sent until it is acknowledged. */
    void clear(int node) throws IOException {
        cluster.await("the database is cleared", () -> {
            try (SoakConnection connection = cluster.connect(node)) {
                return connection.ask("FLUSHDB").equals(redis.ask("FLUSHDB"));
            }
        });
    }

    Map<String, String> expected(List<String> keys) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (String key : keys) {
            contents.put(key, redis.content(key, hasFieldExpiry));
        }
        return contents;
    }

    Map<String, String> found(int node, List<String> keys) {
        Map<String, String> contents = new TreeMap<>();
        cluster.await("n" + node + " serves reads", () -> {
            try (SoakConnection connection = cluster.connect(node)) {
                for (String key : keys) {
                    if (!contents.containsKey(key)) {
                        contents.put(key, connection.content(key, hasFieldExpiry));
                    }
                }
                return true;
            }
        });
        return contents;
    }

    void compare(int node, List<String> keys) throws IOException {
        assertSame("n" + node, expected(keys), found(node, keys));
        comparedKeys += keys.size();
    }

    /** Checks that the node shows these keys and no other. */
    void compareScan(int node, Set<String> expected) {
        cluster.await("n" + node + " serves scans", () -> {
            try (SoakConnection connection = cluster.connect(node)) {
                assertThat(connection.scan()).as("SCAN at n" + node).containsExactlyInAnyOrderElementsOf(expected);
                assertThat(Replies.number(connection.ask("DBSIZE")))
                        .as("DBSIZE at n" + node)
                        .isEqualTo(expected.size());
                return true;
            }
        });
        journal.reach(SoakState.SCANNED);
    }

    void compareScan(int node) throws IOException {
        compareScan(node, redis.scan());
    }

    static void assertSame(String where, Map<String, String> expected, Map<String, String> found) {
        expected.forEach((key, content) -> assertSame(key + " at " + where, content, found.get(key)));
    }

    private static void assertSame(String what, String expected, String found) {
        if (!expected.equals(found)) {
            int from = Math.max(0, Arrays.mismatch(expected.toCharArray(), found.toCharArray()) - 60);
            throw new AssertionError(what + " differs; from character " + from
                    + "\n  Redis:    " + SoakJournal.shorten(expected.substring(from))
                    + "\n  Ringtail: " + SoakJournal.shorten(found.substring(from)));
        }
    }

    void assertMostlyServed() {
        assertThat(failedEdits).as("failed edits of " + edits).isLessThanOrEqualTo(edits / EDITS_PER_FAILURE);
    }

    @Override
    public String toString() {
        return edits + " edits, " + failedEdits + " not served, " + comparedKeys + " keys compared";
    }
}
