package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** After the handshake, messages and the frames of the links themselves share one byte for their type. */
class MessageNumbersTest {

    @Test
    void noNumberIsUsedTwice() {
        List<Byte> numbers = new ArrayList<>(List.of(Frames.PING, Frames.PONG, Frames.COMPRESSED));
        for (MessageType type : MessageType.values()) {
            numbers.add((byte) type.code());
        }
        assertThat(numbers).doesNotHaveDuplicates();
    }
}
