package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.dump.Rebuilding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What each layer has to know of a collection type. {@link ModuleTypeChecks} does this for modules' types. */
class EveryCollectionTypeTest {
    /** @param write a command that makes a small collection at the key {@code k} */
    private record Sample(String write, String encoding, int leastVersion) {}

    @TempDir
    static Path directory;

    private static LocalCluster node;

    private static Sample sampleOf(CollectionType type) {
        return switch (type) {
            case SET -> new Sample("SADD k 1 2", "intset", 7);
            case HASH -> new Sample("HSET k a 1 b 2", "listpack", 11);
            case LIST -> new Sample("RPUSH k a b", "listpack", 11);
            case SORTED_SET -> new Sample("ZADD k 1 a 2 b", "listpack", 11);
            case STREAM -> new Sample("XADD k 1-1 a b", "stream", 11);
            default -> new Sample("", "raw", 12);
        };
    }

    @BeforeAll
    static void start() throws IOException {
        node = LocalCluster.start(directory, 1);
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void itsIdAndItsLeastProtocolVersionNeverChange(CollectionType type) {
        assertThat(CollectionType.of(type.id())).isSameAs(type);
        assertThat(ProtocolVersion.leastFor(type))
                .isEqualTo(sampleOf(type).leastVersion)
                .isLessThanOrEqualTo(ProtocolVersion.LATEST);
    }

    @ParameterizedTest
    @EnumSource(names = {"SET", "HASH", "LIST", "SORTED_SET", "STREAM"})
    void commandsForAnyTypeKnowIt(CollectionType type) throws IOException {
        try (RespSocket client = new RespSocket(node.port(0))) {
            client.ask("FLUSHALL");
            client.ask(sampleOf(type).write);
            assertThat(client.ask("TYPE k")).endsWith(type.title());
            assertThat(client.ask("OBJECT ENCODING k")).contains(sampleOf(type).encoding);

            String quoted = client.ask("DUMP k");
            String payload = quoted.substring(1, quoted.length() - 1);
            List<List<String>> copying = new ArrayList<>();
            copying.add(List.of("COPY", "k", "copied"));
            copying.add(List.of("RESTORE", "restored", "0", payload));
            Rebuilding.of(
                    "rebuilt".getBytes(ISO_8859_1),
                    payload.getBytes(ISO_8859_1),
                    words -> copying.add(words.stream()
                            .map(word -> new String(word, ISO_8859_1))
                            .toList()));
            assertThat(client.askAll(copying)).noneMatch(reply -> reply.startsWith("-"));

            String digest = client.ask("DEBUG DIGEST-VALUE k");
            assertThat(digest).matches("\\[\\p{XDigit}{40}]").doesNotContain("0".repeat(40));
            for (String key : List.of("copied", "restored", "rebuilt")) {
                assertThat(client.ask("DEBUG DIGEST-VALUE " + key)).as(key).isEqualTo(digest);
            }
        }
    }
}
