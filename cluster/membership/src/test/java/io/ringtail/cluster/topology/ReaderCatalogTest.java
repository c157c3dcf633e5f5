package io.ringtail.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringtail.cluster.message.DamagedMessages;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.record.Key;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReaderCatalogTest {
    private static final Topology PLAIN =
            Topology.alone(1, "c", new Member(7, "h", 1, 2, 1, "", ""), 2, List.of(Keyspace.DEFAULT));
    private static final IndexEntry BOOKS = entry(0, List.of("book:", "\u00ff\0"), "title");
    private static final ReaderCatalog CATALOG = ReaderCatalog.EMPTY
            .next(List.of(BOOKS, entry(3, List.of(""), "").withAliases(List.of("a", "b"))))
            .nextWithFeeds(List.of(new FeedEntry(2, 3, "f", "\u00ff", "s", 5, FeedEntry.Stage.BEGINS_NOW)))
            .nextWithFollowed(new TreeMap<>(Map.of(7L, 3L)));

    private static IndexEntry entry(int database, List<String> prefixes, String field) {
        return new IndexEntry(
                1,
                database,
                "n\u00e4me",
                List.of(),
                -2,
                5,
                prefixes,
                List.of("SCHEMA", field, "TEXT"),
                false,
                List.of());
    }

    private static byte[] encode(Topology topology) {
        MessageWriter out = new MessageWriter();
        TopologyCodec.write(out, topology);
        return out.toByteArray();
    }

    private static Topology decode(MessageReader in) {
        Topology topology = TopologyCodec.read(in);
        in.finish();
        return topology;
    }

    @Test
    void aCatalogTravelsWithItsTopology() {
        for (ReaderCatalog catalog : List.of(ReaderCatalog.EMPTY, CATALOG, CATALOG.next(List.of()))) {
            for (boolean isMarked : List.of(false, true)) {
                Topology read = decode(DamagedMessages.readerOf(
                        encode(PLAIN.withCatalog(catalog).withOnlyOwnersVoting(isMarked))));

                assertThat(read.catalog()).isEqualTo(catalog);
                assertThat(read.onlyOwnersVote()).isEqualTo(isMarked);
            }
        }
    }

    @Test
    void onlyATopologyWithACatalogNeedsTheNewProtocol() {
        assertThat(TopologyCodec.versionOf(PLAIN)).isLessThan(ProtocolVersion.SEARCH);
        assertThat(TopologyCodec.versionOf(PLAIN.withCatalog(CATALOG))).isEqualTo(ProtocolVersion.SEARCH);
    }

    @Test
    void aNewCatalogIsANewRevisionOfTheSameEpoch() {
        Topology next = PLAIN.withCatalog(CATALOG);

        assertThat(next).isNotEqualTo(PLAIN);
        assertThat(next.epoch()).isEqualTo(PLAIN.epoch());
        assertThat(next.revision()).isEqualTo(PLAIN.revision() + CATALOG.version());
    }

    @Test
    void aCatalogIsBounded() {
        IndexEntry large = entry(0, List.of(""), "f".repeat(ReaderCatalog.BYTES_MAX));

        assertThat(CATALOG.next(Collections.nCopies(ReaderCatalog.INDEXES_MAX, BOOKS))
                        .version())
                .isEqualTo(CATALOG.version() + 1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CATALOG.next(Collections.nCopies(ReaderCatalog.INDEXES_MAX + 1, BOOKS)));
        assertThatIllegalArgumentException().isThrownBy(() -> CATALOG.next(List.of(large)));
    }

    @Test
    void anIndexHasAPrefixInADatabaseOfClients() {
        assertThatIllegalArgumentException().isThrownBy(() -> entry(0, List.of(), "f"));
        assertThatIllegalArgumentException().isThrownBy(() -> entry(Key.HIDDEN_DATABASE, List.of(""), "f"));
    }

    @Test
    void damagedBytesAreReadOrRefused() {
        DamagedMessages.assertReadOrRefused(
                encode(PLAIN.withCatalog(CATALOG)), in -> decode(in).catalog().watchedPrefixes());
    }

    @Test
    void synonymsNeedTheNewerFormat() {
        IndexEntry entry =
                CATALOG.entries().getFirst().withSynonyms(List.of(new IndexEntry.SynonymEntry("group", "word", 7)));
        Topology topology = PLAIN.withCatalog(CATALOG.next(List.of(entry)));
        assertThat(TopologyCodec.versionOf(topology)).isEqualTo(ProtocolVersion.SEARCH_ROUNDS);
        MessageWriter out = new MessageWriter();
        entry.write(out);
        assertThat(IndexEntry.read(new MessageReader().wrap(out.bytes(), 0, out.size())))
                .isEqualTo(entry);
    }
}
