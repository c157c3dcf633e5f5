package io.ringtail.server.job.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretArgumentsTest {
    /** Each word that begins with {@code secret} is one, and nothing else is. */
    @ParameterizedTest
    @CsvSource({
        "AUTH secret",
        "auth secretName secretPassword",
        "AUTH secret1 secret2 secret3",
        "HELLO 3 AUTH secretName secretPassword SETNAME me",
        "HELLO 3 SETNAME me AUTH secretName secretPassword",
        "HELLO 3 AUTH secretAlone",
        "CONFIG SET requirepass secret",
        "config set port 1 REQUIREPASS secret cluster-secret secretToo maxclients 5",
        "CONFIG SET masterauth secret",
        "CONFIG GET requirepass",
        "CONFIG SET requirepass",
        "MIGRATE host 6379 key 0 5000 COPY AUTH secret KEYS a auth b",
        "MIGRATE host 6379 auth 0 5000 AUTH2 secretName secretPassword",
        "ACL SETUSER secretName >secret",
        "COMMAND GETKEYS MIGRATE host 6379 key 0 5000 AUTH secret",
        "COMMAND GETKEYSANDFLAGS AUTH secret",
        "RT.TRACE AUTH secret",
        "SET auth password",
        "GET requirepass",
        "AUTH",
        "HELLO",
        "COMMAND GETKEYS",
        "''",
    })
    void passwordsAreFoundAndNothingElse(String line) {
        Request request = request(line);
        String expected = Arrays.stream(line.split(" "))
                .map(word -> word.startsWith("secret") || word.startsWith(">") ? "(redacted)" : word)
                .collect(Collectors.joining(" "));

        String kept = SlowLogArguments.of(request).stream()
                .map(argument -> new String(argument, StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));

        assertThat(kept).isEqualTo(expected);
    }

    /** Clients write errors to their logs. */
    @ParameterizedTest
    @ValueSource(strings = {"ACL SETUSER me >hidden", "MIGRATE host 6379 key 0 5000 AUTH hidden"})
    void errorsAboutUnknownCommandsShowNoPasswords(String line) {
        assertThat(CommandErrors.unknownCommand(request(line))).contains("(redacted)").doesNotContain("hidden");
    }

    private static Request request(String line) {
        return Request.of(Arrays.stream(line.split(" "))
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new));
    }
}
