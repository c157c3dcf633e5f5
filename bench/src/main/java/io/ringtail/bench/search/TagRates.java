package io.ringtail.bench.search;

import io.ringtail.bench.Programs;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.search.IndexClient.Found;
import io.ringtail.bench.search.Testbed.Contender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** The rate of sorted searches for one tag, beside Kvrocks. Every reply is checked. Confined to the main thread. */
record TagRates(Testbed testbed, TaggedDocuments documents) {
    private static final String KVROCKS = "kvrocks";

    void measure() throws IOException {
        try (SystemUnderTest ringtail = testbed.startNodes(1)) {
            documents.loadAndRest(ringtail, testbed);
            if (!Programs.isOnPath(KVROCKS)) {
                testbed.say("there is no kvrocks on the path");
                compare(ringtail, List.of());
                return;
            }
            ServerUnderTest server = ServerUnderTest.kvrocks(KVROCKS, testbed.pinning(), List.of("--workers", "1"));
            try (SystemUnderTest kvrocks = SystemUnderTest.of("Kvrocks", server)) {
                long startNanos = System.nanoTime();
                documents.loadKvrocks(kvrocks);
                testbed.say("%s: the same in %.1f s", Info.of(server).version(), Testbed.secondsSince(startNanos));
                Testbed.awaitRest(kvrocks);
                compare(ringtail, List.of(kvrocks));
            }
        }
    }

    private void compare(SystemUnderTest ringtail, List<SystemUnderTest> peers) throws IOException {
        for (TagField field : TagField.values()) {
            testbed.say("tags: the first ten by a number, of %,d documents that have the tag", field.matches());
            List<Contender> contenders = new ArrayList<>();
            for (SystemUnderTest peer : peers) {
                // The total of Kvrocks counts only the rows that it returns.
                contenders.add(new Contender(
                        peer.name(), connector(peer, field, (a, b) -> a.ids().equals(b.ids()))));
            }
            testbed.compareRates(ringtail, connector(ringtail, field, Found::equals), contenders);
        }
    }

    private ClosedLoop.Connector connector(SystemUnderTest system, TagField field, BiPredicate<Found, Found> agree) {
        List<Found> answers = IntStream.range(0, documents.tagCount(field))
                .mapToObj(tagIndex -> documents.expected(field, tagIndex))
                .toList();
        return () -> {
            IndexClient client = new IndexClient(system.ports()[0]);
            ClosedLoop.Request request = number -> {
                int tagIndex = documents.scatteredId(number) % answers.size();
                Found found = documents.search(client, field, tagIndex);
                if (!agree.test(found, answers.get(tagIndex))) {
                    throw new IOException(system.name() + " answers " + found + " instead of " + answers.get(tagIndex));
                }
            };
            return new ClosedLoop.Asker(request, client);
        };
    }
}
