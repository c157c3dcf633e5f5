package io.ringtail.bench.search;

import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.search.IndexClient.Found;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Hashes with two tags, a number to sort by, and 100 bytes that are not indexed. All values follow from a document's
 * number, so the right answer to each search is known. Immutable.
 */
record TaggedDocuments(int count) {
    private static final String SCHEMA = "common TAG rare TAG rank NUMERIC";
    private static final int ROWS = 10;
    private static final String BODY = "0123456789".repeat(10);

    /** Odd, so that no two documents have the same rank. */
    private static final int SCATTER = 0x9E3779B1;

    /**
     * Loads Kvrocks, which has no {@code SORTABLE}. With an index of the number it would scan that index and test each
     * document for the tag, which is far slower for rare tags.
     */
    void loadKvrocks(SystemUnderTest kvrocks) throws IOException {
        try (IndexClient client = new IndexClient(kvrocks.ports()[0])) {
            client.createIndex(SCHEMA + " NOINDEX");
            client.write(0, count, this::insertion);
        }
    }

    /** Loads Ringtail, and waits until each node has indexed all documents and rests. */
    void loadAndRest(SystemUnderTest ringtail, Testbed testbed) throws IOException {
        long startNanos;
        try (IndexClient client = new IndexClient(ringtail.ports()[0])) {
            client.createIndex(SCHEMA + " SORTABLE");
            for (int port : ringtail.ports()) {
                try (IndexClient ofNode = new IndexClient(port)) {
                    ofNode.awaitFirstIndexing();
                }
            }
            startNanos = System.nanoTime();
            client.write(0, count, this::insertion);
        }
        for (int port : ringtail.ports()) {
            try (IndexClient client = new IndexClient(port)) {
                long total = client.awaitTotal();
                if (total != count) {
                    throw new IOException("a search finds " + total + " of " + count + " documents");
                }
            }
        }
        testbed.say(
                "%s: %,d documents written and indexed in %.1f s",
                ringtail.name(), count, Testbed.secondsSince(startNanos));
        Testbed.awaitRest(ringtail);
    }

    List<Object> insertion(int id) {
        return IndexClient.hset(
                id, "common", tag(TagField.COMMON, id), "rare", tag(TagField.RARE, id), "rank", rank(id), "body", BODY);
    }

    /** Gives a document a new rank, so that it must be indexed again. Its tags stay. */
    List<Object> update(int number) {
        return IndexClient.hset(scatteredId(number), "rank", rank(count + number));
    }

    int scatteredId(int number) {
        return Math.floorMod(number * SCATTER, count);
    }

    private static int rank(int id) {
        return id * SCATTER;
    }

    int tagCount(TagField field) {
        return count / field.matches();
    }

    private String tag(TagField field, int id) {
        return "t" + id % tagCount(field);
    }

    /** Asks for the first rows of a tag by rank, with their contents. */
    Found search(IndexClient client, TagField field, int tagIndex) throws IOException {
        return client.search(field.query(tag(field, tagIndex)), "SORTBY", "rank", "ASC", "LIMIT", 0, ROWS);
    }

    /** The right answer to {@link #search}. Updates change its rows, and keep its total. */
    Found expected(TagField field, int tagIndex) {
        List<Integer> ids = IntStream.iterate(tagIndex, id -> id < count, id -> id + tagCount(field))
                .boxed()
                .sorted(Comparator.comparingInt(TaggedDocuments::rank))
                .toList();
        return new Found(ids.size(), List.copyOf(ids.subList(0, ROWS)));
    }
}
