package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class TlsRecordsTest {
    private static final byte[] RECORDS = HexFormat.of().parseHex("1603030002aabb" + "1703030000" + "1703030003010203");

    @Test
    void onlyWholeRecordsPassHoweverTheyAreCut() {
        for (int piece = 1; piece <= RECORDS.length; piece++) {
            TlsRecords records = new TlsRecords(() -> {});
            EmbeddedChannel channel = new EmbeddedChannel(records);
            ByteBuf passed = Unpooled.buffer();
            for (int at = 0; at < RECORDS.length; at += piece) {
                int size = Math.min(piece, RECORDS.length - at);
                channel.writeInbound(Unpooled.wrappedBuffer(RECORDS, at, size));
                while (channel.readInbound() instanceof ByteBuf whole) {
                    assertThat(passed.writeBytes(whole).readableBytes()).isIn(7, 12, 20);
                    whole.release();
                }
                assertThat(passed.readableBytes() + records.heldBytes()).isEqualTo(at + size);
            }
            assertThat(ByteBufUtil.getBytes(passed)).isEqualTo(RECORDS);
        }
    }
}
