package io.ringtail.bench.mixes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.ringtail.bench.mixes.MixClient.Waiting;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MixClientTest {
    private static final long SEED = 7;

    private ErrorTally errors = new ErrorTally();

    @Test
    void placeholdersExpand() {
        List<String> sent = send("write 1 X a:{index}:z {mod:5} {div:5} {now} {ago:2000}", 12, Waiting.NEVER);
        assertThat(sent).startsWith("X a:0:z 0 0 10000 8000").endsWith("X a:11:z 1 2 10000 8000");
        assertThat(send("write 1 SET k {text:300}", 9, Waiting.NEVER))
                .doesNotHaveDuplicates()
                .allMatch(command -> command.matches("SET k \\S{300}"));
    }

    @Test
    void sameRepeatsTheLastKeyAndNotARandomNumber() {
        String lines = "read 1 X {uniform:50} {random:999} {same} {zipf:50} {same}";
        assertThat(send(lines, 100, Waiting.NEVER))
                .allMatch(command -> command.matches("X ([1-4]?\\d) \\d+ \\1 ([1-4]?\\d) \\2"));
    }

    @Test
    void operationsAreDrawnByTheirWeights() {
        List<String> sent = send("read 6 A\nread 3 B\nwrite 1 C", 10_000, Waiting.NEVER);
        assertThat(Collections.frequency(sent, "A")).isBetween(5800, 6200);
        assertThat(Collections.frequency(sent, "C")).isBetween(900, 1100);
    }

    @Test
    void zipfFavoursFewKeys() {
        Map<String, Long> counts = send("read 1 {zipf:1000}", 10_000, Waiting.NEVER).stream()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        // The first rank has (2^0.01 - 1) / (1001^0.01 - 1) of the draws, which is 9.7 %.
        assertThat(counts.get("0")).isBetween(870L, 1070L);
        assertThat(counts.size()).isBetween(800, 1000);
    }

    @Test
    void onlyWritesWaitForAReplica() {
        assertThat(send("write 1 A; B", 2, Waiting.AFTER_EACH_WRITE))
                .containsExactly("A", "B", "WAIT 1 0", "A", "B", "WAIT 1 0");
        assertThat(send("write 1 A", 2, Waiting.AFTER_EACH_BATCH)).containsExactly("A", "A", "WAIT 1 0");
        assertThat(send("read 1 A", 1, Waiting.AFTER_EACH_WRITE)).containsExactly("A");
        assertThat(send("read 1 A", 1, Waiting.AFTER_EACH_BATCH)).containsExactly("A");
    }

    @Test
    void errorsAreCountedAtAnyDepthHoweverTheRepliesAreSplit() throws IOException {
        String replies = "*3|:1|-WRONGTYPE inner|*0|-ERR outer|$-1|$8|-ERR|no|".replace("|", "\r\n");
        for (int split = 0; split < replies.length(); split++) {
            errors = new ErrorTally();
            MixClient client = client("write 1 A; B", 2, Waiting.NEVER);
            client.next(2);
            ByteBuffer in = US_ASCII.encode(replies).limit(split);

            assertThat(client.scan(in, 2)).as("split at %d", split).isZero();
            assertThat(client.scan(in.limit(replies.length()), 2)).isEqualTo(2);
            assertThat(errors.summary()).isEqualTo("2 error replies, the first: WRONGTYPE inner");
            assertThat(client.missing()).isEqualTo(1);
        }
    }

    @Test
    void garbageAndSurplusRepliesEndTheLoad() {
        for (String wrong : List.of("+OK\r\n+OK\r\n", "hello\r\n", "$x\r\n")) {
            MixClient client = client("read 1 A", 1, Waiting.NEVER);
            client.next(1);
            assertThatThrownBy(() -> client.scan(US_ASCII.encode(wrong), 1))
                    .as(wrong)
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void anOperationAllocatesNothing() throws IOException {
        MixClient client = client("write 1 SET k:{zipf:1000} {text:30} {now}", 1, Waiting.NEVER);
        ByteBuffer reply = US_ASCII.encode("*1\r\n$2\r\nok\r\n");
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        client.next(1);
        client.scan(reply, 1);
        int count = 100_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < count; i++) {
            client.next(1);
            client.scan(reply.rewind(), 1);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8L * count);
    }

    @Test
    void aWrongLineIsNamed() throws IOException {
        assertThat(Mix.builtIn()).hasSize(13);
        for (String line : List.of(
                "read 1 A {zipf}", "read 0 A", "read 1 A;", "get 1 A", "read 1 {now}{now}", "read 1 a{text:1}")) {
            assertThatThrownBy(() -> Mix.parse("mix m\n" + line))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(line);
        }
    }

    private MixClient client(String lines, int pipeline, Waiting waiting) {
        Mix mix = Mix.parse("mix test\n" + lines).getFirst();
        return new MixClient(mix.operations(), pipeline, waiting, new Draws(SEED, () -> 10_000), errors);
    }

    /** Returns the commands of one batch, and checks the lengths that frame them. */
    private List<String> send(String lines, int count, Waiting waiting) {
        var encoded = US_ASCII.decode(client(lines, count, waiting).next(count))
                .toString()
                .lines()
                .iterator();
        List<String> commands = new ArrayList<>();
        while (encoded.hasNext()) {
            String[] words = new String[Integer.parseInt(encoded.next().substring(1))];
            for (int i = 0; i < words.length; i++) {
                String length = encoded.next();
                words[i] = encoded.next();
                assertThat(length).isEqualTo("$" + words[i].length());
            }
            commands.add(String.join(" ", words));
        }
        return commands;
    }
}
