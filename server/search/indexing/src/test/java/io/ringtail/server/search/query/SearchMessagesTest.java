package io.ringtail.server.search.query;

import static io.ringtail.cluster.message.DamagedMessages.assertReadOrRefused;
import static io.ringtail.cluster.message.DamagedMessages.readerOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.ConsistencyLevel;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The bodies of SEARCH and of its answer are read as they were written, and damaged ones do no harm. */
class SearchMessagesTest {
    private static final BitSet PARTITIONS = BitSet.valueOf(new long[] {0b1011, 1});

    private static byte[] encode(Consumer<MessageWriter> writer) {
        MessageWriter out = new MessageWriter();
        writer.accept(out);
        return out.toByteArray();
    }

    @Test
    void aShareIsReadOrRefused() {
        List<byte[]> words = List.of(new byte[] {'*'}, new byte[0], new byte[] {-1, 0});
        for (ConsistencyLevel level :
                new ConsistencyLevel[] {null, ConsistencyLevel.QUORUM, ConsistencyLevel.of("2")}) {
            Share share = new Share(
                    new IndexRequest(IndexRequest.Kind.AGGREGATE, "", words, level, 2),
                    3,
                    4,
                    PARTITIONS,
                    true,
                    level == null ? null : new Share.Round(5, List.of(6L, 7L), new byte[] {8}));
            byte[] bytes = encode(share::write);

            assertThat(Share.read(readerOf(bytes))).usingRecursiveComparison().isEqualTo(share);
            assertReadOrRefused(bytes, Share::read);
        }
    }

    @Test
    void anOutcomeIsReadOrRefused() {
        for (Share.Outcome outcome : List.of(
                new Share.Answered(new byte[] {1, 2, 3}),
                new Share.Counted(List.of(1L, 2L)),
                new Share.Failed("Syntax error"),
                new Share.Refused(Share.Reason.BUILDING, "not yet", PARTITIONS))) {
            byte[] bytes = encode(out -> Share.write(out, outcome));

            assertThat(Share.readOutcome(readerOf(bytes)))
                    .usingRecursiveComparison()
                    .isEqualTo(outcome);
            assertReadOrRefused(bytes, Share::readOutcome);
        }
    }

    @Test
    void aRequestToACursorIsReadOrRefused() {
        CursorRequest request = new CursorRequest(Long.MAX_VALUE, 2, true, Integer.MAX_VALUE, 3);
        byte[] bytes = encode(request::write);

        assertThat(CursorRequest.read(readerOf(bytes))).isEqualTo(request);
        assertReadOrRefused(bytes, CursorRequest::read);
    }
}
