package io.ringtail.server.command.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.config.ConfigurationException;
import io.ringtail.server.config.Settings;
import io.ringtail.server.net.RawClient;
import io.ringtail.server.net.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The setting {@code redis-version}. */
class ReportedVersionTest {
    @Test
    void theSettingIsReportedEverywhere() throws IOException {
        try (TestServer server = new TestServer("redis-version", "8.10.1");
                RawClient client = new RawClient(server.port)) {
            assertThat(client.ask("HELLO")).contains("$8.10.1");
            assertThat(client.ask("INFO", "server")).contains("redis_version:8.10.1");
            assertThat(client.ask("LOLWUT")).contains("8.10.1");
            assertThat(client.ask("EVAL", "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}", "0"))
                    .isEqualTo("[$8.10.1, :" + 0x08_0a_01 + "]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "8", "8.4", "8.4.0.1", "8.256.0", "8.04.0", "8.4.0\r\nrole:slave"})
    void whatClientsCouldNotParseIsRefused(String text) {
        assertThatThrownBy(() -> Settings.REDIS_VERSION.parse(text)).isInstanceOf(ConfigurationException.class);
    }
}
