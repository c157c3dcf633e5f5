package io.ringtail.server.command.service;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Asks all other members one question. Layout in {@code docs/formats/node-protocol.md}. Safe for concurrent use. */
public final class Survey {
    public static final int TIMEOUT_MILLIS = 2_000;

    private static final int BYTES_MAX = 1 << 20;
    private static final byte[] NO_ANSWER = {};

    /** Messages carry the ordinal. */
    public enum Subject {
        REPORT,
        CACHE_BYTES,
        KEY_USE,
        STEP_BACK,
        CONDITION,
        LAST_BACKUP,
        QUOTA_BYTES,
        FEEDS,
        SWITCHOVER
    }

    private final ClusterNode node;
    private final Map<Integer, UnaryOperator<byte[]>> answerers = new ConcurrentHashMap<>();

    /** To be made after the node's loops, and before the node starts. */
    public Survey(ClusterNode node) {
        this.node = node;
        for (DataLoop links : node.dataLoops()) {
            links.serve(MessageType.SURVEY, (from, id, in) -> request(links.loop(), from, id, in));
        }
    }

    /** @param answerer runs on a thread that may block for a moment */
    public void answer(Subject subject, UnaryOperator<byte[]> answerer) {
        answerers.put(subject.ordinal(), answerer);
    }

    private void request(Loop loop, ReplyPath from, long id, MessageReader in) {
        UnaryOperator<byte[]> answerer = answerers.getOrDefault(in.readByte(), _ -> NO_ANSWER);
        byte[] question = in.readBytes(BYTES_MAX);
        in.finish();
        if (!loop.offload(() -> answerer.apply(question), answer -> reply(from, id, answer))) {
            reply(from, id, NO_ANSWER);
        }
    }

    private static void reply(ReplyPath to, long id, byte[] answer) {
        MessageWriter out = Calls.beginReply(new MessageWriter(), MessageType.SURVEY_REPLY, id)
                .writeBytes(answer, 0, answer.length);
        to.send(out.bytes(), 0, out.size());
    }

    /** The answers that come in time, by member. The future always completes. */
    public CompletableFuture<Map<Long, byte[]>> ask(Subject subject, byte[] question) {
        if (node.isAlone()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Answers answers = new Answers();
        DataLoop links = node.dataLoops().getFirst();
        links.loop().execute(() -> {
            MessageWriter out = Calls.begin(new MessageWriter(), MessageType.SURVEY)
                    .writeByte(subject.ordinal())
                    .writeBytes(question, 0, question.length);
            for (Member member : node.ring().topology().members()) {
                long id = member.id();
                if (id != node.selfId() && links.reaches(id) && links.calls().version(id) >= ProtocolVersion.SURVEYS
                        && links.calls().send(id, out, TIMEOUT_MILLIS, answers)) {
                    answers.missing++;
                }
            }
            answers.countOne();
        });
        return answers.all.completeOnTimeout(Map.of(), 2L * TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Confined to the loop. */
    private static final class Answers implements Calls.Callback {
        final CompletableFuture<Map<Long, byte[]>> all = new CompletableFuture<>();
        final Map<Long, byte[]> received = new HashMap<>();
        /** One more until all members have been asked. */
        int missing = 1;

        @Override
        public void replied(long memberId, MessageType type, MessageReader body) {
            byte[] answer = body.readBytes(BYTES_MAX);
            if (answer.length > 0) {
                received.put(memberId, answer);
            }
            countOne();
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            countOne();
        }

        void countOne() {
            if (--missing == 0) {
                all.complete(received);
            }
        }
    }
}
