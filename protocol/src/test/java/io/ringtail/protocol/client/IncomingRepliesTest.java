package io.ringtail.protocol.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.ringtail.protocol.ProtocolException;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncomingRepliesTest {
    private static ReplyDecoder fed(String text) {
        ReplyDecoder replies = new ReplyDecoder(ReplyLimits.DEFAULT);
        replies.feed(Unpooled.copiedBuffer(text, US_ASCII));
        return replies;
    }

    @Test
    void aReplyMayComeByteByByteInOneArray() throws ProtocolException {
        ReplyDecoder replies = new ReplyDecoder(ReplyLimits.DEFAULT);
        byte[] reused = new byte[1];
        String text = "*8\r\n+OK\r\n-ERR no\r\n:-9223372036854775808\r\n$4\r\na\r\nb\r\n$0\r\n\r\n$-1\r\n*-1\r\n*0\r\n";
        for (byte each : text.getBytes(US_ASCII)) {
            assertThat(replies.next()).isNull();
            reused[0] = each;
            replies.feed(Unpooled.wrappedBuffer(reused));
        }
        assertThat(replies.next())
                .isEqualTo(new Reply.Array(List.of(
                        new Reply.SimpleString("OK"),
                        new Reply.Failure("ERR no"),
                        new Reply.Int(Long.MIN_VALUE),
                        new Reply.Bulk("a\r\nb".getBytes(US_ASCII)),
                        new Reply.Bulk(new byte[0]),
                        new Reply.Nil(),
                        new Reply.Nil(),
                        new Reply.Array(List.of()))));
    }

    @Test
    void aDeclaredCountTakesNoMemory() throws ProtocolException {
        assertThat(fed("*2000000000\r\n$500000000\r\n").next()).isNull();
    }

    @Test
    void whatIsNoReplyIsRefused() {
        for (String text : List.of("HTTP/1.1 400\r\n", "*1\r\n".repeat(10_000), "$9999999999\r\n", ":x\r\n")) {
            assertThatThrownBy(() -> fed(text).next()).isInstanceOf(ProtocolException.class);
        }
    }
}
