package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class BindAddressesTest {
    @Test
    void addressThatAnotherIncludesIsNotListenedOnTwice() {
        Map.of(
                        "* 127.0.0.1", "*",
                        "127.0.0.1 *", "*",
                        "* -::*", "*",
                        "0.0.0.0 ::", "*",
                        "0.0.0.0 127.0.0.1 ::1", "0.0.0.0 ::1",
                        "127.0.0.1 127.0.0.1 -::1", "127.0.0.1 -::1",
                        "-::*", "-::",
                        "localhost 10.0.0.1", "localhost 10.0.0.1")
                .forEach((given, expected) -> {
                    Configuration configuration = new Configuration();
                    configuration.start("bind", given);
                    assertThat(configuration.text(Settings.BIND)).as(given).isEqualTo(expected);
                });
    }
}
