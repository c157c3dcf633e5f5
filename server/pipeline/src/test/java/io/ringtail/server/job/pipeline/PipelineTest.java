package io.ringtail.server.job.pipeline;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.EarlierOperations;
import io.ringtail.cluster.fetch.PendingOperations;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.route.Places;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.Request;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.pipeline.JobBatch.Rest;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pipeline without a socket or a store. The test plays its client and the owners of slots. */
class PipelineTest {

    private static final int PATIENCE_MILLIS = 100;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
    private final FakeTurns turns = new FakeTurns();
    private final FakeExecutor executor = new FakeExecutor();
    private final FakeOwners owners = new FakeOwners();
    private final Client client = new Client();
    private final Session session = new Session(1, fake(Connection.class), "client:1", "server:1", 0);
    private final List<String> replies = new ArrayList<>();
    private final List<Runnable> asides = new ArrayList<>();
    private Pipeline pipeline = open(session);

    private static final class FakeOwners implements Owners {
        final List<JobBatch> batches = new ArrayList<>();
        final Set<Integer> lanes = new HashSet<>();
        final List<Integer> allowedKibibytes = new ArrayList<>();
        long lastMemberId;
        int jobsMax = JobBatch.JOBS_MAX;

        @Override
        public void send(JobBatch batch, Destination to, ClientState state) {
            batches.add(batch);
            lastMemberId = to.memberId();
        }

        @Override
        public void sendReads(JobBatch batch, Destination to, ClientState state, int replyBytesMax) {
            allowedKibibytes.add(replyBytesMax >> 10);
            send(batch, to, state);
        }

        @Override
        public int batchJobsMax(long memberId) {
            return jobsMax;
        }

        @Override
        public long patienceMillis() {
            return PATIENCE_MILLIS;
        }

        @Override
        public void laneOpened(int slot) {
            assertThat(lanes.add(slot)).isTrue();
        }

        @Override
        public void written(int slot) {}

        @Override
        public void laneClosed(int slot) {
            assertThat(lanes.remove(slot)).isTrue();
        }
    }

    private final class Client implements PipelineClient {
        final Queue<Request> requests = new ArrayDeque<>();
        Consumer<Request> runner = request -> pipeline.run(request);
        boolean takesReplies = true;
        int releases;

        @Override
        public void goOn() {
            while (pipeline.isFree() && !requests.isEmpty()) {
                runner.accept(requests.remove());
            }
        }

        @Override
        public void repliesChanged() {}

        @Override
        public boolean takesReplies() {
            return takesReplies;
        }

        @Override
        public void fetchAhead(Job job, IntPredicate isWritten) {}

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError(cause);
        }

        @Override
        public void released() {
            releases++;
        }
    }

    /** Takes a job that runs aside, ignores counted errors, and expects nothing else. */
    @SuppressWarnings("unchecked") // the parameters of runAside
    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, with) -> {
            switch (method.getName()) {
                case "runAside" ->
                    asides.add(() -> ((Consumer<byte[]>) with[2])
                            .accept(line("aside " + FakeExecutor.text(((List<Job>) with[0]).getFirst()))));
                case "countError" -> {}
                default -> throw new AssertionError(method);
            }
            return null;
        }));
    }

    private Pipeline open(@Nullable Session of) {
        JobLoop loop = new JobLoop(turns, executor, owners, fake(Delegates.class));
        ReplyMemory memory = new ReplyMemory(BufferMemory.UNLIMITED, MemoryBudget.UNLIMITED);
        return new Pipeline(loop, client, of, session.state(), memory);
    }

    private static byte[] line(String text) {
        return ("+" + text + "\r\n").getBytes(US_ASCII);
    }

    /** Requests have a semicolon between them. Their turn goes on. */
    private void receive(String requests) {
        for (String request : requests.split(";", -1)) {
            client.requests.add(Request.of(Arrays.stream(request.split(" ", -1))
                    .map(word -> word.getBytes(US_ASCII))
                    .toArray(byte[][]::new)));
        }
        client.goOn();
    }

    private void send(String requests) {
        receive(requests);
        settle();
    }

    private void settle() {
        turns.runSteps();
        do {
            take(pipeline.endTurn(null, allocator));
            for (ByteBuf out = pipeline.takeReady(allocator); out != null; out = pipeline.takeReady(allocator)) {
                take(out);
            }
        } while (turns.runSteps());
    }

    private void take(@Nullable ByteBuf out) {
        if (out != null) {
            out.toString(US_ASCII).lines().forEach(line -> replies.add(line.replaceFirst("^\\+", "")));
            out.release();
        }
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            turns.passMillisecond();
            settle();
        }
    }

    /** The batches that owners have, with a bar between them. */
    private String underWay() {
        return owners.batches.stream()
                .filter(batch -> !batch.isOver())
                .map(batch -> batch.jobs.stream().map(FakeExecutor::text).collect(Collectors.joining(";")))
                .collect(Collectors.joining(" / "));
    }

    private JobBatch batchOf(int slot) {
        return owners.batches.stream()
                .filter(batch -> batch.slot == slot && !batch.isOver())
                .findFirst()
                .orElseThrow();
    }

    private void answerNext(int slot, String reply) {
        JobBatch batch = batchOf(slot);
        batch.next().answer(line(reply));
        batch.answered(true);
    }

    private void answer(int slot) {
        for (JobBatch batch = batchOf(slot); !batch.isOver(); ) {
            answerNext(slot, FakeExecutor.text(batch.next()));
        }
        settle();
    }

    private void answerAll() {
        while (!underWay().isEmpty()) {
            answer(owners.batches.stream()
                    .filter(batch -> !batch.isOver())
                    .findFirst()
                    .orElseThrow()
                    .slot);
        }
    }

    @AfterEach
    void allMemoryIsCountedBack() {
        assertThat(owners.lanes).isEmpty();
        assertThat(pipeline.requestBytes()).isZero();
        assertThat(pipeline.replies().heldBytes()).isZero();
        assertThat(pipeline.holdsNothing()).isTrue();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void aForwardedReadThatExceedsItsShareWaitsUntilItIsTheOldest() {
        send("farget 1;farget 2;farget 3");
        assertThat(owners.allowedKibibytes).containsExactly(1024, 512, 341);
        batchOf(2).handBack(JobBatch.Rest.TOO_LONG);
        batchOf(3).handBack(JobBatch.Rest.TOO_LONG);
        settle();
        assertThat(underWay()).isEqualTo("farget 1");

        answer(1);
        assertThat(underWay()).isEqualTo("farget 2");
        assertThat(owners.allowedKibibytes).endsWith(1024);
        batchOf(2).handBack(JobBatch.Rest.TOO_LONG);
        asides.removeFirst().run();
        settle();
        answer(3);
        assertThat(replies).containsExactly("farget 1", "aside farget 2", "farget 3");
    }

    @Test
    void afterALargeReplyOnlyAsManyReadsAreUnderWayAsFit() {
        send("farget 1");
        answerNext(1, "x".repeat(300_000));
        send("farget 2;farget 3;farget 4;farget 5;farget 6");
        assertThat(underWay()).isEqualTo("farget 2 / farget 3 / farget 4");
        answer(2);
        assertThat(underWay()).isEqualTo("farget 3 / farget 4 / farget 5 / farget 6");
        answerAll();
    }

    @Test
    void forwardedReadsShareTheBatchOfTheirClientsWrites() {
        send("farget 1;incr 1;farget 1");
        assertThat(underWay()).isEqualTo("farget 1;incr 1;farget 1");
        assertThat(owners.allowedKibibytes).isEmpty();
        answerAll();
    }

    @Test
    void aLongPipelineForwardsItsReadsInWindows() {
        send(IntStream.range(0, 300).mapToObj(slot -> "farget " + slot).collect(Collectors.joining(";")));
        assertThat(owners.batches).hasSize(128);
        answerAll();
        assertThat(replies).hasSize(300);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # requests                 | run here at once | sent at once
        get 1;set 1;dbsize         | get 1;set 1;dbsize | ''
        incr 1;get 2;ping;set 3    | get 2;ping;set 3 | incr 1
        incr 1;get 1;set 1;incr 1  | ''               | incr 1;get 1;set 1;incr 1
        incr 1;incr 2;incr 1       | ''               | incr 1;incr 1 / incr 2
        incr 1;mget 2 3            | mget 2 3         | incr 1
        incr 1;mget 1 2;ping       | ''               | incr 1
        incr 1;mget 2 1;ping       | ''               | incr 1
        incr 1;dbsize;ping         | ''               | incr 1
        incr 1;incr 1 2            | ''               | incr 1;incr 1 2
        incr 1;incr 2;incr 1 2     | ''               | incr 1 / incr 2
        incr 1 2;ping;get 1;get 2  | ping             | incr 1 2;get 1
        incr 1;incr 2 3;get 1      | ''               | incr 1;get 1 / incr 2 3
            incr 1 2;incr 3 4;get 5       | get 5                  | incr 1 2 / incr 3 4
            incr 1 2;incr 2;get 3         | get 3                  | incr 1 2;incr 2
            incr 1 2;set 2;get 3          | ''                     | incr 1 2
            incr 1 2;incr 2;incr 2;incr 2;ping;incr 2;get 3 | ping | incr 1 2;incr 2;incr 2;incr 2
            incr 1 2;incr 3 2;get 4       | ''                     | incr 1 2
        """)
    void aJobWaitsOnlyForJobsThatMayTouchItsSlots(String requests, String ran, String sent) {
        send(requests);

        assertThat(String.join(";", executor.ran)).isEqualTo(ran);
        assertThat(underWay()).isEqualTo(sent);
        answerAll();
        assertThat(String.join(";", replies)).isEqualTo(requests);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobWaitsInItsLaneForAnEarlierWriteWhileOthersGoOn(boolean isClosed) {
        WriteGroup set = new WriteGroup();
        set.began();
        receive("incr 1");
        executor.awaited = new EarlierOperations(List.of(set), List.of());
        receive("incr 1;incr 2");
        executor.awaited = EarlierOperations.NONE;
        send("incr 2;incr 3");
        if (isClosed) {
            pipeline.close();
        }
        assertThat(underWay()).isEqualTo("incr 1 / incr 3");
        answer(1);
        answer(3);
        turns.passMillisecond();
        settle();
        assertThat(underWay()).isEmpty();
        assertThat(turns.hasTimers()).as("the loop may sleep meanwhile").isFalse();

        set.ended();
        settle();

        assertThat(underWay()).isEqualTo("incr 2;incr 2 / incr 1");
        answerAll();
    }

    @Test
    void aJobWaitsForEachOfSeveralEarlierWrites() {
        List<WriteGroup> sets = List.of(new WriteGroup(), new WriteGroup(), new WriteGroup());
        sets.forEach(WriteGroup::began);
        executor.awaited = new EarlierOperations(sets, List.of());
        send("incr 1");

        for (int index : new int[] {0, 2, 1}) {
            assertThat(underWay()).isEmpty();
            sets.get(index).ended();
            settle();
        }

        assertThat(underWay()).isEqualTo("incr 1");
        answerAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobNoLongerWaitsForTheReadsOfAClientThatIsGone(boolean isOfEarlierTurn) {
        PendingOperations pending = session.state().pending;
        ReadGroup reads = pending.reads();
        int ignored = reads.add(0, 1, 1);
        executor.awaited = pending.soFar();
        if (isOfEarlierTurn) {
            assertThat(pending.takeReads()).isSameAs(reads);
        }
        send("incr 1");
        assertThat(underWay()).isEmpty();

        pipeline.close();
        settle();

        assertThat(underWay()).isEqualTo("incr 1");
        answerAll();
    }

    /** A read that is forwarded after all leaves such a group, and the reads of the next turn join it. */
    @Test
    void aJobDoesNotWaitForAGroupWithoutReads() {
        assertThat(session.state().pending.reads().count()).isZero();

        assertThat(session.state().pending.soFar()).isEqualTo(EarlierOperations.NONE);
    }

    /** Reads that are repeated come as such jobs. */
    @Test
    void jobsWithoutASessionKeepTheirOrderToo() {
        pipeline = open(null);
        client.runner = request ->
                pipeline.run(Job.of(Origin.RETRY, session.caller(), executor.table.require(request), request, null));

        send("incr 1;mget 1 2");

        assertThat(executor.ran).isEmpty();
        answer(1);
        assertThat(replies).containsExactly("incr 1", "mget 1 2");
    }

    @Test
    void repliesKeepTheirOrderWhenOwnersAnswerInAnother() {
        send("ping;incr 1;get 3;incr 2;incr 1;ping");
        send("get 4");
        answer(2);

        assertThat(replies).isEmpty();
        assertThat(pipeline.replies().heldBytes()).isPositive();
        assertThat(pipeline.requestBytes()).isPositive();
        answer(1);
        assertThat(replies).containsExactly("ping", "incr 1", "get 3", "incr 2", "incr 1", "ping", "get 4");
    }

    @Test
    void largeRepliesDoNotWaitForLaterGaps() {
        String large = "x".repeat(300_000);
        send("ping;incr 1;get 3;incr 2;get 4");
        answerNext(1, large);
        settle();

        assertThat(replies).containsExactly("ping", large);
        assertThat(pipeline.replies().heldBytes()).isLessThan(1000);
        answer(2);
        assertThat(replies).containsExactly("ping", large, "get 3", "incr 2", "get 4");
    }

    @Test
    void jobsRunUnansweredWhileRepliesAreOff() {
        session.replyMode(ReplyMode.OFF);
        receive("incr 1;set 2;incr 1");
        session.replyMode(ReplyMode.ON);
        send("get 1;ping");

        assertThat(underWay()).isEqualTo("incr 1;incr 1;get 1");
        answer(1);
        assertThat(executor.ran).containsExactly("set 2", "ping");
        assertThat(replies).containsExactly("get 1", "ping");
    }

    @Test
    void aJobGoesOnBehindJobsThatHaveNoReplies() {
        session.replyMode(ReplyMode.OFF);
        send("incr 1");
        session.replyMode(ReplyMode.ON);
        send("dbsize");
        answer(1);

        assertThat(replies).containsExactly("dbsize");
    }

    @Test
    void jobsThatAreHandedBackGoToTheNextOwnerBeforeLaterJobs() {
        send("incr 1;set 1;get 1");
        send("incr 1");
        assertThat(underWay()).isEqualTo("incr 1;set 1;get 1");

        answerNext(1, "first");
        batchOf(1).handBack(Rest.MOVED);
        executor.ownerId = 8;
        pass(10);

        assertThat(underWay()).isEqualTo("set 1;get 1;incr 1");
        assertThat(owners.lastMemberId).isEqualTo(8);
        answer(1);
        assertThat(replies).containsExactly("first", "set 1", "get 1", "incr 1");
    }

    @Test
    void aReadThatIsTooLongForAGroupRunsAsideInItsPlace() {
        send("incr 1;get 1;set 1");
        answerNext(1, "first");
        batchOf(1).handBack(Rest.TOO_LONG);
        pass(10);

        assertThat(underWay()).isEmpty();
        asides.removeFirst().run();
        settle();
        answer(1);
        assertThat(replies).containsExactly("first", "aside get 1", "set 1");
    }

    @Test
    void readsThatAreTooLongForTheirGroupsRunOneAtATime() {
        send("incr 1;get 1;incr 2;get 2");
        for (int slot : List.of(2, 1)) {
            answerNext(slot, "written");
            batchOf(slot).handBack(Rest.TOO_LONG);
        }
        for (int read = 0; read < 2; read++) {
            settle();
            assertThat(asides).hasSize(1);
            asides.removeFirst().run();
        }
        settle();
        assertThat(replies).containsExactly("written", "aside get 1", "written", "aside get 2");
    }

    @Test
    void anOwnerThatTakesNoBatchesGetsOneJobAtATime() {
        owners.jobsMax = 1;
        send("incr 1;set 1");

        assertThat(underWay()).isEqualTo("incr 1");
        answer(1);
        assertThat(underWay()).isEqualTo("set 1");
        answer(1);
    }

    @Test
    void allJobsOfALaneShareOnePatienceAndReadsNeedNoLeader() {
        executor.ownerId = Places.NOBODY;
        send("incr 1;set 1;get 1");
        pass(PATIENCE_MILLIS - 1);
        assertThat(asides).isEmpty();

        pass(10);
        asides.removeFirst().run();
        settle();

        assertThat(owners.batches).isEmpty();
        assertThat(replies)
                .map(reply -> reply.split(" ", -1)[0])
                .containsExactly("-NOREPLICAS", "-NOREPLICAS", "aside");
    }

    @Test
    void nothingIsSentForAClientThatTakesNoReplies() {
        client.takesReplies = false;
        send("incr 1");
        pass(2 * PATIENCE_MILLIS);
        assertThat(underWay()).isEmpty();

        client.takesReplies = true;
        pass(10);
        answer(1);
        assertThat(replies).containsExactly("incr 1");
    }

    @Test
    void onlySoManyJobsAreUnderWay() {
        send("incr 1;".repeat(2999) + "incr 1");

        assertThat(client.requests).hasSizeGreaterThan(1900);
        answerAll();
        assertThat(replies).hasSize(3000);
    }

    @Test
    void aRefusedTurnLeavesTheRepliesOfOwnersInTheirPlaces() {
        receive("set 2;incr 1;ping;incr 1;set 3");
        pipeline.refuseTurn("MISCONF the disk is full");
        settle();
        answer(1);

        String refused = "-MISCONF the disk is full";
        assertThat(replies).containsExactly(refused, "incr 1", refused, "incr 1", refused);
    }

    @Test
    void soDoesATurnThatNeverBecomesDurable() {
        HeldTurn turn = new HeldTurn(1);
        receive("set 2;incr 1;set 3");
        take(pipeline.endTurn(turn, allocator));
        settle();
        answer(1);
        assertThat(replies).isEmpty();

        turn.refuse("MISCONF no sync");
        settle();
        assertThat(replies).containsExactly("-MISCONF no sync", "incr 1", "-MISCONF no sync");
    }

    @Test
    void aRefusedTurnDoesNotConcernAPipelineThatHasNotWrittenInIt() {
        send("set 2");
        receive("get 2;incr 1");
        pipeline.refuseTurn("MISCONF the disk is full");
        settle();
        answer(1);

        assertThat(replies).containsExactly("set 2", "get 2", "incr 1");
    }

    @Test
    void jobsThatHaveLeftStillRunWhenTheirClientIsGone() {
        send("ping;incr 1");
        send("set 1");
        client.takesReplies = false;
        pipeline.close();
        assertThat(client.releases).isOne();

        answerNext(1, "nobody hears this");
        turns.runSteps();
        assertThat(underWay()).isEqualTo("set 1");
        answerNext(1, "nor this");
        turns.runSteps();
        assertThat(replies).isEmpty();
        assertThat(client.releases).isOne();
    }
}
