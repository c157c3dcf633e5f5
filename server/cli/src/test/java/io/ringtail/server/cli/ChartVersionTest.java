package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The chart and the Compose file name the image of this version. {@code ./ringtail test chart} runs them. */
class ChartVersionTest {
    @Test
    void chartAndComposeFileHaveTheVersionOfTheProject() throws IOException {
        Matcher version =
                Pattern.compile("<version>(.+)</version>").matcher(Files.readString(Path.of("../../pom.xml")));
        assertThat(version.find()).isTrue();
        assertThat(Files.readAllLines(Path.of("../../packaging/chart/Chart.yaml")))
                .contains("version: " + version.group(1), "appVersion: " + version.group(1));
        assertThat(Files.readString(Path.of("../../packaging/compose.yaml")))
                .contains("ringtail:" + version.group(1) + "}");
    }
}
