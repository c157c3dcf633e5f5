package io.ringtail.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BundlingTransportTest implements Transport, Loop {
    private static final long MEMBER = 7;

    private final BundlingTransport bundles = new BundlingTransport(this, this, 10_000, 40);
    private final List<Runnable> lastSteps = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();

    /** The ids in each message that the link has taken. */
    private final List<List<Integer>> sent = new ArrayList<>();

    private int answerSize = Calls.HEADER_SIZE;
    private final List<Integer> handled = new ArrayList<>();
    private final BundleIntake intake = bundles.newIntake((from, message, offset, _) -> {
        int id = message[offset + Long.BYTES];
        handled.add(id);
        from.send(Arrays.copyOf(message(MessageType.JOBS_REPLY, id), answerSize), 0, answerSize);
    });

    private int lastReport;
    private long nowNanos;
    private boolean isFull;
    private int version = ProtocolVersion.BUNDLES;

    @Test
    void aTurnSharesAMessageAndOtherRequestsKeepTheirPlace() {
        ask(MessageType.JOBS, 1);
        ask(MessageType.SUBMIT, 2);
        ask(MessageType.READ, 3);
        ask(MessageType.JOBS, 4);
        run(lastSteps);
        assertThat(sent).isEqualTo(List.of(List.of(1, 2), List.of(3), List.of(4)));
    }

    @Test
    void anOlderMemberGetsNoBundle() {
        version--;
        ask(MessageType.JOBS, 1);
        ask(MessageType.JOBS, 2);
        run(lastSteps);
        assertThat(sent).isEqualTo(List.of(List.of(1), List.of(2)));
    }

    @Test
    void aPaceKeepsABundleOpenOverTurns() {
        ask(MessageType.JOBS, 1);
        run(lastSteps);
        byte[] answer = message(MessageType.JOBS_REPLY, 1);
        MessageWriter reply = Calls.beginReply(new MessageWriter(), MessageType.BUNDLE_REPLY, 20)
                .writeBytes(answer, 0, answer.length);
        bundles.reply(MEMBER, reply.bytes(), 0, reply.size(), new Calls(bundles, this));
        ask(MessageType.JOBS, 2);
        run(lastSteps);
        assertThat(bundles.waitNanos(MEMBER)).as("a quarter of the timeout").isEqualTo(10_000_000);
        ask(MessageType.JOBS, 3);
        run(timers);
        run(lastSteps);
        assertThat(sent).isEqualTo(List.of(List.of(1), List.of(2, 3)));
    }

    @Test
    void aFullLinkGetsTheBundleLater() {
        ask(MessageType.JOBS, 1);
        isFull = true;
        run(lastSteps);
        isFull = false;
        run(timers);
        run(lastSteps);
        assertThat(sent).isEqualTo(List.of(List.of(1)));
    }

    @Test
    void theNextLinkCarriesNoFailedRequest() {
        ask(MessageType.JOBS, 1);
        bundles.linkDown(MEMBER);
        ask(MessageType.JOBS, 2);
        run(lastSteps);
        assertThat(sent).isEqualTo(List.of(List.of(2)));
    }

    @Test
    void theAnswersOfATurnShareAMessage() {
        new Sender().bring(bundle(message(MessageType.JOBS, 1), message(MessageType.SUBMIT, 2)));
        run(lastSteps);
        assertThat(sent).isEqualTo(List.of(List.of(1, 2)));
    }

    /** The leader of a popular key sends more than it receives, because reads and writes are answered apart. */
    @Test
    void theReportCountsBothDirections() {
        ask(MessageType.READ, 1);
        ask(MessageType.JOBS, 2);
        new Sender().bring(message(MessageType.READ, 3));
        new Sender().bring(message(MessageType.JOBS, 4));
        run(lastSteps);
        int handledCount = sent.size() + handled.size();
        nowNanos += 1_000_000_000;
        ask(MessageType.JOBS, 5);
        ask(MessageType.JOBS, 6);
        run(lastSteps);
        assertThat(lastReport).isEqualTo(handledCount).isEqualTo(6);
    }

    @Test
    void aBurstKeepsTheOrderOfEachLink() {
        becomePopular();
        Sender second = new Sender();
        new Sender().bring(message(MessageType.JOBS, 1));
        second.bring(message(MessageType.JOBS, 2));
        assertThat(handled).isEmpty();
        second.bring(message(MessageType.READ, 3));
        run(timers);
        assertThat(handled).containsExactly(2, 3, 1);
    }

    @Test
    void aBurstLeavesOutTheCommandsOfAClosedLink() {
        becomePopular();
        Sender gone = new Sender();
        gone.bring(message(MessageType.JOBS, 1));
        new Sender().bring(message(MessageType.JOBS, 2));
        gone.isOpen = false;
        run(timers);
        assertThat(handled).containsExactly(2);
    }

    @Test
    void aMalformedBundleInABurstEndsOnlyItsLink() {
        becomePopular();
        byte[] whole = bundle(message(MessageType.JOBS, 1));
        List<byte[]> malformed = List.of(
                bundle(new byte[0]),
                bundle(whole),
                bundle(message(MessageType.JOBS_REPLY, 1)),
                Arrays.copyOf(whole, whole.length - 1),
                Arrays.copyOf(whole, 3));
        for (byte[] each : malformed) {
            Sender faulty = new Sender();
            faulty.bring(each);
            new Sender().bring(message(MessageType.JOBS, 2));
            run(timers);
            assertThat(faulty.failures).singleElement().isInstanceOf(MalformedMessageException.class);
            assertThat(handled).containsExactly(2);
            handled.clear();
        }
    }

    @Test
    void largeAnswersBringThePaceOnce() {
        becomePopular();
        answerSize = 3000;
        new Sender().bring(bundle(message(MessageType.JOBS, 1), message(MessageType.JOBS, 2)));
        run(timers);
        assertThat(sent).isEqualTo(List.of(List.of(1), List.of(), List.of(2)));
    }

    @Test
    void aStopWaitsOnlyWhileSendersMayKeepAPace() {
        assertThat(bundles.heldByOthersMillis()).isZero();
        becomePopular();
        assertThat(bundles.heldByOthersMillis()).isGreaterThan(SenderPace.MILLIS_MAX);
        nowNanos += 2 * SenderPace.VALID_NANOS;
        assertThat(bundles.heldByOthersMillis()).isZero();
    }

    /** A thousand senders bring 50,000 messages a second, for one window. */
    private void becomePopular() {
        List<Sender> senders = Stream.generate(Sender::new).limit(1000).toList();
        for (int i = 0; nowNanos <= SenderPace.WINDOW_NANOS; i++, nowNanos += 20_000) {
            senders.get(i % senders.size()).bring(message(MessageType.JOBS, 0));
        }
        run(timers);
        run(lastSteps);
        handled.clear();
        sent.clear();
    }

    private final class Sender implements ReplyPath {
        final List<Throwable> failures = new ArrayList<>();
        boolean isOpen = true;

        void bring(byte[] message) {
            intake.request(this, message, 0, message.length);
        }

        @Override
        public long memberId() {
            return MEMBER;
        }

        @Override
        public void send(byte[] message, int offset, int size) {
            boolean ignored = BundlingTransportTest.this.send(MEMBER, message, offset, size);
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public void requestFailed(Throwable cause) {
            failures.add(cause);
        }
    }

    private static byte[] bundle(byte[]... parts) {
        MessageWriter out = Calls.begin(new MessageWriter(), MessageType.BUNDLE);
        for (byte[] part : parts) {
            out.writeBytes(part, 0, part.length);
        }
        return out.toByteArray();
    }

    private static byte[] message(MessageType type, int id) {
        return new MessageWriter().begin(type).writeLong(id).toByteArray();
    }

    private void ask(MessageType type, int id) {
        assertThat(bundles.send(MEMBER, message(type, id), 0, Calls.HEADER_SIZE))
                .isTrue();
    }

    private static void run(List<Runnable> steps) {
        List<Runnable> due = List.copyOf(steps);
        steps.clear();
        due.forEach(Runnable::run);
    }

    @Override
    public boolean send(long memberId, byte[] message, int offset, int size) {
        List<Integer> ids = new ArrayList<>();
        Bundle.Receiver noting = (_, start, _) -> ids.add((int) message[start + Long.BYTES]);
        if (message[offset] == MessageType.BUNDLE.code() || message[offset] == MessageType.BUNDLE_REPLY.code()) {
            lastReport = Bundle.report(message, offset, size);
            Bundle.unpack(message, offset, size, noting);
        } else {
            noting.take(message, offset, size);
        }
        return !isFull && sent.add(ids);
    }

    @Override
    public void beforeSending(Runnable step) {
        lastSteps.add(step);
    }

    @Override
    public boolean isResponsive(long memberId) {
        return true;
    }

    @Override
    public int version(long memberId) {
        return version;
    }

    @Override
    public void execute(Runnable task) {
        timers.add(task);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        timers.add(task);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public boolean offload(Runnable blocking) {
        return false;
    }
}
