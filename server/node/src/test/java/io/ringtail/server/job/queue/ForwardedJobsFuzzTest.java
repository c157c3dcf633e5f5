package io.ringtail.server.job.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.job.Job;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hands JOBS and FORWARD to the first of two nodes, as its link would. A {@link MalformedMessageException} ends that
 * link; any other message has to be answered. In the commands, {@code @} stands for a hash tag that the node leads.
 */
class ForwardedJobsFuzzTest {

    private static final int HEADER_SIZE = 1 + Long.BYTES;
    private static final String NOT_FORWARDED = "-ERR this command is never forwarded between nodes: ";

    private static LocalCluster cluster;
    private static String tag;

    /** A command, or the commands of a transaction with semicolons between them. */
    private record Sent(int flags, int database, String commands) {
        static Sent command(String line) {
            return new Sent(0, 0, line);
        }

        static Sent transaction(String lines) {
            return new Sent(1, 0, lines);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, 2);
        tag = IntStream.range(0, 1000)
                .mapToObj(i -> "{" + i + "}")
                .filter(key -> cluster.leaderOf(key) == 0)
                .findFirst()
                .orElseThrow();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void jobsOfABatchRunInTheirOrder() {
        assertThat(ask(Sent.command("INCR @n"), Sent.transaction("INCR @n;GET @n"), Sent.command("DECR @n")))
                .containsExactly(":1\r\n", "*2\r\n:2\r\n$1\r\n2\r\n", ":1\r\n");
    }

    @Test
    void commandsThatNoNodeForwardsGetAnError() {
        List<String> lines = List.of(
                "MONITOR",
                "WAIT 5 0",
                "SUBSCRIBE c",
                "MULTI",
                "EXEC",
                "WATCH @k",
                "CONFIG SET maxclients 77",
                "CLIENT PAUSE 100000",
                "KEYS *",
                "FLUSHALL",
                "RT.TRACE GET @k",
                "SHUTDOWN");
        for (String line : lines) {
            assertThat(askOne(Sent.command(line))).as(line).startsWith(NOT_FORWARDED);
            assertThat(askOld(Sent.command(line))).as(line).startsWith(NOT_FORWARDED);
        }
    }

    @Test
    void transactionWithACommandThatIsNeverQueuedHasNoEffect() {
        for (String line : List.of("MULTI", "EXEC", "DISCARD", "WATCH @k", "RT.TRACE GET @k", "SHUTDOWN")) {
            Sent sent = Sent.transaction("SET @refused 1;" + line);
            assertThat(askOne(sent)).as(line).startsWith(NOT_FORWARDED);
            assertThat(askOld(sent)).as(line).startsWith(NOT_FORWARDED);
        }
        assertThat(askOne(Sent.command("EXISTS @refused"))).isEqualTo(":0\r\n");
    }

    @Test
    void commandsOfAConnectionFailInsideATransaction() {
        for (String line : List.of("MONITOR", "SUBSCRIBE c", "CLIENT SETNAME n", "RESET", "QUIT")) {
            Sent sent = Sent.transaction("GET @k;" + line);
            for (String reply : List.of(askOne(sent), askOld(sent))) {
                assertThat(reply).as(line).containsAnyOf(NOT_FORWARDED, "has to run at the node of its client");
            }
        }
    }

    @Test
    void refusedJobGoesBackUntilItIsTheFirst() {
        assertThat(ask(Sent.command("INCR @first"), Sent.command("MONITOR"), Sent.command("INCR @first")))
                .containsExactly(":1\r\n");
    }

    /** The client waits at its own node, which forwards one try at a time. */
    @Test
    void blockingCommandsDoNotWait() {
        for (String line : List.of("BLPOP @none 0", "BZPOPMIN @none 0", "XREAD BLOCK 0 STREAMS @none $")) {
            assertThat(askOne(Sent.command(line))).as(line).isEqualTo("*-1\r\n");
            assertThat(askOld(Sent.command(line))).as(line).isEqualTo("*-1\r\n");
        }
    }

    /** The sender has checked its own setting, which may be higher while the nodes restart one by one. */
    @Test
    void databaseBeyondTheConfiguredOnesIsKeptApart() {
        assertThat(askOne(new Sent(0, 254, "INCR @far"))).isEqualTo(":1\r\n");
        assertThat(askOld(new Sent(0, 254, "INCR @far"))).isEqualTo(":2\r\n");
        assertThat(askOne(Sent.command("EXISTS @far"))).isEqualTo(":0\r\n");
    }

    @Test
    void jobsOfAWarmUpAreServed() {
        assertThat(askOne(new Sent(0, 255, "INCR @warm"))).isEqualTo(":1\r\n");
        assertThat(askOld(new Sent(0, 255, "INCR @warm"))).isEqualTo(":2\r\n");
    }

    @Test
    void unknownFlagsAreMalformed() {
        Sent sent = new Sent(16, 0, "INCR @k");
        assertThatThrownBy(() -> askOne(sent)).hasCauseInstanceOf(MalformedMessageException.class);
        assertThatThrownBy(() -> askOld(sent)).hasCauseInstanceOf(MalformedMessageException.class);
    }

    @Test
    void forwardedReadsKeepTheirBoundAndCannotWrite() {
        assertThat(askOne(Sent.command("APPEND @ten 0123456789"))).isEqualTo(":10\r\n");
        Sent get = new Sent(4, 0, "GET @ten");
        List<Job> two = TestJobs.batch(2).jobs;

        assertThat(JobReplies.read(send(reads(34, get, get)), two).answeredCount())
                .isEqualTo(2);
        assertThat(JobReplies.read(send(reads(33, get, get)), two).answeredCount())
                .isEqualTo(1);
        assertThat(JobReplies.read(send(reads(16, get, get)), two).answeredCount())
                .isZero();
        assertThatThrownBy(() -> send(reads(99, get, new Sent(4, 0, "DEL @ten"))))
                .hasCauseInstanceOf(MalformedMessageException.class);
    }

    /** @param replyBytesMax below 128, so that it takes one byte */
    private static byte[] reads(int replyBytesMax, Sent... sent) {
        byte[] jobs = jobs(sent);
        byte[] message = Arrays.copyOf(jobs, jobs.length + 1);
        message[jobs.length] = (byte) replyBytesMax;
        return message;
    }

    @Test
    void badArgumentsGetAnError() {
        String longKey = "@" + "k".repeat(1 << 17);
        for (String line : List.of("INCR " + longKey, "EVAL x 9 @k", "ZUNION -1 @k", "GET", "NOSUCH", "BLPOP @k x")) {
            assertThat(askOne(Sent.command(line))).startsWith("-ERR").doesNotContain("internal error");
            assertThat(askOld(Sent.command(line))).startsWith("-ERR").doesNotContain("internal error");
        }
    }

    @Test
    void claimedSizesAllocateNothing() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // Counts of requests, arguments, bytes, watched keys, and bytes of a user's name.
        for (String hex : List.of("01ffff3f", "0001ffff3f", "000101ffffff7f", "0100ffff3f", "030000ffffff7f")) {
            byte[] body = HexFormat.of().parseHex(hex);
            long leastBytes = Long.MAX_VALUE;
            // The first run loads classes.
            for (int run = 0; run < 2; run++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                assertThatThrownBy(() -> JobMessages.read(new MessageReader().wrap(body, 0, body.length)))
                        .isInstanceOf(MalformedMessageException.class);
                leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            }
            assertThat(leastBytes).as(hex).isLessThan(100_000);
        }
    }

    @Test
    void damagedMessageIsMalformedOrAnswered() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("-Dringtail.seed=" + seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<Sent> samples = List.of(
                Sent.command("HSET @hash f v"),
                Sent.command("LMPOP 1 @list LEFT"),
                new Sent(4, 1, "GET @text"),
                new Sent(2, 0, "EVAL return(1) 1 @text"),
                Sent.transaction("SADD @set a;SELECT 1;MGET @text @set"));
        for (int i = 0; i < Integer.getInteger("rounds", 500); i++) {
            Sent sent = samples.get(random.nextInt(samples.size()));
            byte[] whole = random.nextBoolean() ? forward(sent) : jobs(sent, samples.get(i % samples.size()));
            whole = i % 4 == 0 ? reads(100, samples.get(2), new Sent(4, 0, "HGETALL @hash")) : whole;
            byte[] message = TestJobs.damaged(whole, HEADER_SIZE, random);
            String hex = HexFormat.of().formatHex(message);
            try {
                assertThat(new String(send(message), ISO_8859_1)).as(hex).doesNotContain("internal error");
            } catch (CompletionException e) {
                assertThat(e.getCause()).as(hex).isInstanceOf(MalformedMessageException.class);
            }
        }
        assertThat(askOne(Sent.command("APPEND @afterwards x"))).isEqualTo(":1\r\n");
    }

    private static List<String> ask(Sent... sent) {
        List<Job> jobs = TestJobs.batch(sent.length).jobs;
        int count = JobReplies.read(send(jobs(sent)), jobs).answeredCount();
        return jobs.stream().limit(count).map(TestJobs::reply).toList();
    }

    private static String askOne(Sent sent) {
        List<String> replies = ask(sent);
        assertThat(replies).as("replies to %s", sent).hasSize(1);
        return replies.getFirst();
    }

    private static String askOld(Sent sent) {
        return new String(send(forward(sent)), ISO_8859_1);
    }

    private static byte[] jobs(Sent... sent) {
        MessageWriter out = Calls.begin(new MessageWriter(), MessageType.JOBS).writeLong(1);
        out.writeVarint(HashSlot.of(tag.getBytes(ISO_8859_1), 0, tag.length()));
        out.writeText("").writeText("").writeVarint(sent.length);
        for (Sent each : sent) {
            write(out.writeByte(2).writeByte(each.database), each);
        }
        return out.toByteArray();
    }

    private static byte[] forward(Sent sent) {
        MessageWriter out =
                Calls.begin(new MessageWriter(), MessageType.FORWARD).writeLong(1);
        write(out.writeByte(2).writeByte(sent.database).writeText("").writeText(""), sent);
        return out.toByteArray();
    }

    private static void write(MessageWriter out, Sent sent) {
        String[] lines = sent.commands.replace("@", tag).split(";", -1);
        out.writeByte(sent.flags).writeVarint(lines.length);
        for (String line : lines) {
            List<String> words = List.of(line.split(" ", -1));
            out.writeVarint(words.size());
            words.forEach(out::writeText);
        }
        if ((sent.flags & 1) == 0) {
            out.writeVarint(0);
        } else {
            out.writeVarint(1).writeByte(0).writeText(tag + "watched").writeBoolean(false);
            out.writeLong(0).writeLong(0).writeLong(0);
        }
        if ((sent.flags & 2) != 0) {
            out.writeText("user").writeText("~* +@all");
        }
    }

    /** Returns the body of the answer behind its HLC. What the node throws is the cause of the exception. */
    private static byte[] send(byte[] message) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        ReplyPath from = new ReplyPath() {
            @Override
            public long memberId() {
                return cluster.node(1).selfId();
            }

            @Override
            public void send(byte[] reply, int offset, int size) {
                answer.complete(Arrays.copyOfRange(reply, offset + HEADER_SIZE + Long.BYTES, offset + size));
            }
        };
        DataLoop links = cluster.node(0).dataLoops().getFirst();
        links.loop().execute(() -> {
            try {
                links.request(from, message, 0, message.length);
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer.orTimeout(Patience.MILLIS, TimeUnit.MILLISECONDS).join();
    }
}
