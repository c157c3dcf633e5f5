package io.ringtail.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrimmedDecoderTest {
    private static final String NEXT = "*2\r\n$3\r\nGET\r\n$3\r\nkey\r\n";

    @Test
    void theRequestKeepsNoOldBufferAliveWhereverTheNextOneIsCut() throws ProtocolException {
        for (int cut = 0; cut < NEXT.length(); cut++) {
            RequestDecoder decoder = new RequestDecoder(ProtocolLimits.DEFAULT);
            Request request = new Request();
            decoder.feed(
                    Unpooled.wrappedBuffer(Wire.bytes("ECHO " + "v".repeat(50_000) + "\r\n" + NEXT.substring(0, cut))));
            assertThat(decoder.next(request)).isTrue();
            assertThat(decoder.next(request)).isFalse();

            decoder.trim(request);

            assertThat(request.array().length)
                    .isEqualTo(decoder.capacityBytes())
                    .isLessThanOrEqualTo(1024);
            assertThat(Wire.requests(decoder, request, Wire.bytes(NEXT.substring(cut)), 100))
                    .containsExactly(List.of("GET", "key"));
        }
    }
}
