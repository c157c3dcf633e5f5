package io.ringtail.bench.search;

import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/**
 * On a node with little memory, counts half of some documents by tag. Then it writes the others, and reads all through
 * a cursor. Every reply is checked. Confined to the main thread.
 */
record CountAndExport(Testbed testbed, int documentCount) {
    private static final int MEMORY_MEGABYTES = 256;
    private static final int COUNTS = 5;

    void measure() throws IOException {
        TaggedDocuments half = new TaggedDocuments(documentCount / 2);
        try (SystemUnderTest node = testbed.startNode(MEMORY_MEGABYTES)) {
            half.loadAndRest(node, testbed);
            try (IndexClient client = new IndexClient(node.ports()[0])) {
                for (int i = 0; i < COUNTS; i++) {
                    count(node, client, half.count());
                }
                client.write(half.count(), documentCount, half::insertion);
                require(client.awaitTotal(), documentCount);
                export(client);
            }
        }
    }

    private void count(SystemUnderTest node, IndexClient client, int expected) throws IOException {
        double before = node.sum(ServerUnderTest::cpuSeconds);
        List<Reply> groups = aggregate(client, "GROUPBY 1 @common REDUCE COUNT 0");
        double seconds = node.sum(ServerUnderTest::cpuSeconds) - before;
        long counted = 0;
        for (Reply group : groups.subList(1, groups.size())) {
            counted += Long.parseLong(text(group, 3));
        }
        require(counted, expected);
        testbed.say(
                "export: %,d documents counted by %,d tags in %.2f CPU seconds", counted, groups.size() - 1, seconds);
    }

    private void export(IndexClient client) throws IOException {
        long startNanos = System.nanoTime();
        BitSet seen = new BitSet();
        long rowCount = 0;
        List<Reply> page = aggregate(client, "LOAD 1 @__key LOAD * WITHCURSOR");
        while (true) {
            List<Reply> rows = IndexClient.elements(page.getFirst());
            for (Reply row : rows.subList(1, rows.size())) {
                seen.set(Integer.parseInt(text(row, 1).substring(IndexClient.PREFIX.length())));
                rowCount++;
            }
            long cursor = IndexClient.integer(page.getLast());
            if (cursor == 0) {
                break;
            }
            page = IndexClient.elements(client.call(List.of("FT.CURSOR", "READ", IndexClient.INDEX, cursor)));
        }
        require(rowCount, documentCount);
        require(seen.cardinality(), documentCount);
        testbed.say(
                "export: a cursor read %,d documents at %dmb in %.1f s",
                rowCount, MEMORY_MEGABYTES, Testbed.secondsSince(startNanos));
    }

    private static List<Reply> aggregate(IndexClient client, String steps) throws IOException {
        return IndexClient.elements(
                client.call(List.of(("FT.AGGREGATE " + IndexClient.INDEX + " * " + steps).split(" ", -1))));
    }

    private static String text(Reply row, int index) throws IOException {
        return ((Reply.Bulk) IndexClient.elements(row).get(index)).text();
    }

    private static void require(long found, int expected) throws IOException {
        if (found != expected) {
            throw new IOException("found " + found + " of " + expected + " documents");
        }
    }
}
