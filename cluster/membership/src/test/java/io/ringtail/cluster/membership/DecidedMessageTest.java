package io.ringtail.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.DamagedMessages;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecidedMessageTest {
    private static final Topology TOPOLOGY = Topology.alone(
                    9, "c", new Member(7, "h", 1, 2, 1, "", ""), 2, List.of(Keyspace.DEFAULT))
            .withCatalog(new ReaderCatalog(5, List.of()));

    private static byte[] encode(boolean isWhole, int version) {
        MessageWriter out = new MessageWriter();
        DecidedMessage.of(TOPOLOGY, isWhole, version).write(out);
        return out.toByteArray();
    }

    private static DecidedMessage read(byte[] bytes) {
        return DecidedMessage.read(DamagedMessages.readerOf(bytes));
    }

    @Test
    void itTellsTheRevisionWithTheTopologyAndWithout() {
        assertThat(read(encode(true, ProtocolVersion.SEARCH))).isEqualTo(new DecidedMessage(9, 1, 5, TOPOLOGY));
        assertThat(read(encode(false, ProtocolVersion.SEARCH)).revision()).isEqualTo(TOPOLOGY.revision());
    }

    @Test
    void anOlderNodeIsToldOnlyTheEpoch() {
        assertThat(encode(true, ProtocolVersion.SEARCH - 1))
                .isEqualTo(new MessageWriter()
                        .writeLong(9)
                        .writeLong(1)
                        .writeBoolean(false)
                        .toByteArray());
    }

    @Test
    void damagedBytesAreReadOrRefused() {
        DamagedMessages.assertReadOrRefused(encode(true, ProtocolVersion.SEARCH), DecidedMessage::read);
    }
}
