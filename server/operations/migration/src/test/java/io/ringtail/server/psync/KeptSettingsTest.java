package io.ringtail.server.psync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ThreadHost;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeptSettingsTest implements SmallFile {

    private volatile byte[] stored = {};

    @Override
    public byte[] read() {
        return stored;
    }

    @Override
    public void write(byte[] content) {
        stored = content;
    }

    private String targetAfterStartWith(String target) {
        Configuration configuration = new Configuration();
        configuration.start("psync-target", target);
        var _ = new KeptSettings(configuration, this, ThreadHost.SYSTEM);
        return configuration.text(Settings.PSYNC_TARGET);
    }

    @Test
    void aChangeOutlivesRestartsUntilTheNodeIsStartedWithAnotherValue() throws IOException {
        Configuration first = new Configuration();
        KeptSettings kept = new KeptSettings(first, this, ThreadHost.SYSTEM);
        first.change(Map.of("psync-target", "redis-7.0"));
        kept.maybeSave();

        assertThat(Stream.of("auto", "auto", "redis-8.8", "auto").map(this::targetAfterStartWith))
                .containsExactly("redis-7.0", "redis-7.0", "redis-8.8", "auto");
    }
}
