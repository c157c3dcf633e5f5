package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretBytesTest {
    @TempDir
    Path directory;

    @Test
    void aPasswordOfAFileIsItsBytesInAnyEncodingAndStaysThemWhenTheFileIsWrittenAnew() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1)) {
            byte[] password = "pässwörd".getBytes(charset);
            Path path = directory.resolve(charset.name());
            Files.write(path, "requirepass pässwörd\ncluster-secret \"gehéim\"\n".getBytes(charset));
            Configuration configuration = read(path);

            assertThat(ByteText.bytes(configuration.text(Settings.REQUIREPASS))).isEqualTo(password);
            assertThat(ByteText.bytes(configuration.text(Settings.CLUSTER_SECRET))).isEqualTo("gehéim".getBytes(charset));

            configuration.start("maxclients", "77");
            configuration.start("requirepass", configuration.text(Settings.REQUIREPASS) + " 2");
            new ConfigurationFile(path, List.of()).rewrite(configuration);
            Configuration again = read(path);

            assertThat(ByteText.bytes(again.text(Settings.REQUIREPASS))).isEqualTo("pässwörd 2".getBytes(charset));
            assertThat(again.integer(Settings.MAXCLIENTS)).isEqualTo(77);
        }
    }

    private static Configuration read(Path path) {
        Configuration configuration = new Configuration();
        SettingsReader reader = new SettingsReader(configuration);
        reader.file(path);
        reader.finish();
        assertThat(reader.problems()).isEmpty();
        return configuration;
    }
}
