package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.RedisClient;

/** JVMs that are stricter than this one, which has been given no options for Ringtail either. */
class JvmOptionsTest {
    /** What the JVM of a node says; the node has to answer a client. */
    private static String run(String option) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        option, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m",
                        "-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Program.class.getName()))
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    /** Whoever closes nothing has an end all the same. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            try {
                Ringtail ringtail = Ringtail.start();
                RedisClient client = RedisClient.create(ringtail.uri());
                client.set("greeting", "hello");
                System.out.println(client.get("greeting") + " from " + ringtail.dataDirectory());
            } catch (RingtailException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    @Test
    void nodeDoesWithoutNativeAccessAndLeavesNothingWhenTheJvmEnds() throws IOException, InterruptedException {
        String said = run("--illegal-native-access=deny");
        assertThat(said).contains("hello from ");
        String directory = said.lines().filter(line -> line.startsWith("hello from ")).findFirst().orElseThrow().substring("hello from ".length());
        assertThat(Path.of(directory)).doesNotExist();
    }

    @Test
    void optionThatIsNeededIsNamedAtStart() throws IOException, InterruptedException {
        assertThat(run("--sun-misc-unsafe-memory-access=deny")).contains("start it with --sun-misc-unsafe-memory-access=allow").doesNotContain("hello");
    }
}
