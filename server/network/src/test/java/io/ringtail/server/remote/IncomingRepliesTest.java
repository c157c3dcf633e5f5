package io.ringtail.server.remote;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.CodecException;
import io.ringtail.protocol.client.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncomingRepliesTest {
    private static IncomingReplies fed(String text) {
        IncomingReplies replies = new IncomingReplies();
        replies.feed(text.getBytes(US_ASCII), text.length());
        return replies;
    }

    @Test
    void aReplyMayComeByteByByteInOneArray() {
        IncomingReplies replies = new IncomingReplies();
        byte[] reused = new byte[1];
        String text = "*8\r\n+OK\r\n-ERR no\r\n:-9223372036854775808\r\n$4\r\na\r\nb\r\n$0\r\n\r\n$-1\r\n*-1\r\n*0\r\n";
        for (byte each : text.getBytes(US_ASCII)) {
            assertThat(replies.next()).isNull();
            reused[0] = each;
            replies.feed(reused, 1);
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
    void aDeclaredCountTakesNoMemory() {
        assertThat(fed("*2000000000\r\n$500000000\r\n").next()).isNull();
    }

    @Test
    void whatIsNoReplyIsRefused() {
        for (String text : List.of("HTTP/1.1 400\r\n", "*1\r\n".repeat(10_000), "$9999999999\r\n", ":x\r\n")) {
            assertThatThrownBy(() -> fed(text)).isInstanceOf(CodecException.class);
        }
    }
}
