package io.ringtail.lua;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.lua.vm.Strings;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scripts, and the replies that Redis 7.2.11 gave to them in RESP3. Each script is one line, in which ¶ is a line
 * break. The indented lines below it are the reply. A script in {@code libraries.txt} is loaded, and its function is
 * called.
 */
class TranscriptTest {
    private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");

    @ParameterizedTest
    @ValueSource(strings = {"language", "errors", "strings", "codecs", "redis", "libraries"})
    void repliesAreThoseOfRedis(String name) throws IOException {
        TestHost host = new TestHost();
        host.out.protocolVersion(3);
        SoftAssertions all = new SoftAssertions();
        try (InputStream file = getClass().getResourceAsStream(name + ".txt")) {
            for (String entry : new String(file.readAllBytes(), UTF_8).split("\n(?! )")) {
                String[] parts = entry.split("\n {4}", 2);
                all.assertThat(reply(host, parts[0], name.equals("libraries")))
                        .as(() -> parts[0])
                        .isEqualTo(parts[1].replace("\n    ", ""));
            }
        }
        all.assertAll();
    }

    static String reply(TestHost host, String line, boolean isLibrary) {
        String script = line.replace('¶', '\n');
        String reply;
        try {
            reply = isLibrary ? host.callFirst(host.load(script)) : host.eval(script);
        } catch (ScriptException e) {
            reply = "-" + e.getMessage();
        }
        return UNPRINTABLE.matcher(reply.replace(Script.sha(Strings.bytes(script), 0, script.length()), "SHA"))
                .replaceAll(found -> "<" + (int) found.group().charAt(0) + ">");
    }
}
