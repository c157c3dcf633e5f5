package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerArgumentsTest {
    @Test
    void optionsAreReadInAllFormsThatRedisTakes() {
        List<String> words = List.of(
                "my.conf", "loglevel", "debug", "--bind a '::1'", "--save", "--logfile", "--a--b", "--requirepass=x y");
        assertThat(ServerArguments.of(words).options().stream().map(option -> option.name() + option.values()))
                .containsExactly("loglevel[debug]", "bind[a, ::1]", "save[]", "logfile[--a--b]", "requirepass[x y]");
    }
}
