package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordBytesTest {
    /** {@link RespClient} sends a character as one byte: that is no UTF-8. */
    @Test
    void aPasswordIsTheBytesThatWereSetWhateverTheyMean(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 1);
                RespClient operator = new RespClient(cluster.port(0));
                RespClient client = new RespClient(cluster.port(0))) {
            assertThat(operator.ask("CONFIG SET requirepass p\u00e4ss\u00ff")).isEqualTo(RespClient.OK);
            assertThat(operator.ask("CONFIG GET requirepass")).isEqualTo(List.of("requirepass", "p\u00e4ss\u00ff"));

            // What UTF-8 has in the place of bytes that are none.
            assertThat(String.valueOf(client.ask("AUTH p\u00ef\u00bf\u00bdss\u00ef\u00bf\u00bd"))).contains("WRONGPASS");
            assertThat(client.ask("AUTH p\u00e4ss\u00ff")).isEqualTo(RespClient.OK);
        }
    }
}
