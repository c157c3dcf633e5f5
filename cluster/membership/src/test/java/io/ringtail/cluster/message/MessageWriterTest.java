package io.ringtail.cluster.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MessageWriterTest {
    private final MessageWriter writer = new MessageWriter();

    private byte[] arrayAfterWriting(int... sizes) {
        for (int size : sizes) {
            MessageWriter ignored = writer.writeRaw(new byte[size], 0, size);
        }
        return writer.bytes();
    }

    @Test
    void theArrayOfAMessageUnderAMebibyteServesTheNext() {
        byte[] array = arrayAfterWriting(600_000, 300_000);

        assertThat(writer.beginBare().bytes() == array).isTrue();
    }

    @Test
    void theArrayOfALargerMessageIsGivenUp() {
        assertThat(arrayAfterWriting(600_000, 600_000).length).isGreaterThanOrEqualTo(1_200_000);

        assertThat(writer.beginBare().bytes().length).isLessThan(1024);
    }
}
