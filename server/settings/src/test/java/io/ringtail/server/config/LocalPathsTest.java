package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalPathsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "./s3:/bucket",
                "/mnt/nas:1/x",
                "backups/nas:x",
                "me@work",
                "~x",
                "2030-01-31T14:05:00Z",
                "dump-9:30.rdb",
                "backup 2030-01-31 14:05/x",
                "2030013114:05"
            })
    void aPathMayHaveColons(String text) {
        assertThat(LocalPaths.parse(text)).isEqualTo(Path.of(text));
    }
}
