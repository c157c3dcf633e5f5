package io.ringtail.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.session.Topic;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenRulesTest {
    private final CommandTable table = new CommandTable().freeze();

    @TempDir
    Path directory;

    private Map<String, String> read(String text, Charset charset) throws IOException {
        Configuration configuration = new Configuration();
        configuration.start(
                "aclfile",
                Files.writeString(directory.resolve("users.acl"), text, charset).toString());
        return new ConfiguredUsers(configuration, table).read();
    }

    @ParameterizedTest
    @ValueSource(ints = {0xa0, 0x85, 0x1f, 0x2003, 0x200b, 0x2028, 0x202f, 0x3000, 0xfeff})
    void noRuleHidesBehindAnInvisibleCharacter(int character) {
        for (String line :
                List.of("a +@all &a:*_-@dangerous", "a ~a_db=1", "default_off", "a >word_off", "a (~a_-get)")) {
            String text = "user " + line.replace('_', (char) character);
            for (Charset charset : character > 0xff ? List.of(UTF_8) : List.of(UTF_8, ISO_8859_1)) {
                assertThatThrownBy(() -> read(text, charset))
                        .hasMessageContaining("line 1")
                        .hasMessageContaining("U+%04X", character);
            }
        }
        String pasted = Topic.text(("~a:*" + (char) character + "-@dangerous").getBytes(UTF_8));
        assertThatThrownBy(() -> new UserRules(table, false).with(List.of(pasted)))
                .hasMessageContaining("U+");
    }

    @Test
    void otherTextIsTaken() throws IOException {
        assertThat(read("user a >two\u00a0words ~voilà-tout ~a\u00a0office ~a\u00a0\\-b", UTF_8))
                .containsKey("a");
    }

    @Test
    void anErrorShowsTheBytesOfARule() {
        assertThatThrownBy(() -> read("user a \u2013get", UTF_8)).hasMessageContaining("\\xe2\\x80\\x93get");
    }
}
