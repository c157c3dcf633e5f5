package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FileDescriptorsTest {
    @Test
    void clientsLeaveTheStoreItsFiles() {
        Configuration configuration = new Configuration();
        FileDescriptors.reserve(configuration, 256);
        int clients = configuration.integer(Settings.MAXCLIENTS);
        assertThat(clients).isBetween(1, 150);
        assertThatThrownBy(() -> configuration.change(Map.of("maxclients", "200")))
                .hasMessageContaining("not able to handle the specified number of clients, try with " + clients);
    }

    @Test
    void whoHasEnoughKeepsWhatWasAskedFor() {
        Configuration configuration = new Configuration();
        FileDescriptors.reserve(configuration, 1 << 20);
        assertThat(configuration.integer(Settings.MAXCLIENTS)).isEqualTo(10_000);
    }

    @Test
    void limitThatLeavesNobodyStopsTheStart() {
        assertThatThrownBy(() -> FileDescriptors.reserve(new Configuration(), 100))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("may open 100 files")
                .hasMessageContaining("raise the limit");
    }
}
