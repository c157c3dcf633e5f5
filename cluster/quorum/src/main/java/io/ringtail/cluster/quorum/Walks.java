package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replica.ReplicaScan;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One loop's walks over the keys of the cluster, a page at a time: asks as many replicas of a stretch as a read would,
 * all at the same time, the nearest first, and another one for each that fails.
 *
 * <p>Nothing is kept between pages, neither here nor at the replicas: each goes on behind a key, by the ring as it is
 * then. So a key that is there throughout is in exactly one page, whatever happens to members and topology meanwhile.
 *
 * <p>Confined to the loop. What waits for disks runs elsewhere, this node's own part too.
 */
final class Walks {
    private static final long REPLAN_MILLIS = 10;

    private final QuorumContext node;
    private final Nearness nearness;
    private final MessageWriter message = new MessageWriter();

    Walks(QuorumContext node, Nearness nearness) {
        this.node = node;
        this.nearness = nearness;
    }

    /** Asks for the page that begins a walk, or goes on with it. */
    void page(
            ReplicaScan.Request request,
            @Nullable ConsistencyLevel level,
            BiConsumer<@Nullable WalkPage, @Nullable String> listener) {
        Reader<WalkPage> reader = (stretch, pages) -> new WalkPage(request.database(), request.after(), stretch, pages);
        begin(new Attempt<>(request, level, reader, listener));
    }

    /** Asks for the counts of the slots {@code [firstSlot, endSlot)}, or of the first ones. */
    void count(
            int database, int firstSlot, int endSlot, @Nullable ConsistencyLevel level,
            BiConsumer<@Nullable CountedSlots, @Nullable String> listener) {
        ReplicaScan.Request request = new ReplicaScan.Request(
                database, HashSlot.firstToken(firstSlot), HashSlot.lastToken(endSlot - 1), new byte[0], 0, 1);
        Reader<CountedSlots> reader = (stretch, answers) -> CountedSlots.of(firstSlot, stretch, answers);
        begin(new Attempt<>(request, level, reader, listener));
    }

    private void begin(Attempt<?> attempt) {
        // Never from within this call: a page that fails at once would else be told before the caller has it.
        node.loop().execute(attempt::begin);
    }

    /** Makes one result of the answers of a stretch's members. */
    private interface Reader<T> {
        T read(WalkPlan.Stretch stretch, List<byte[]> answers);
    }

    /** One page being asked for. */
    private final class Attempt<T> implements WalkPlan.Candidates {
        private final ReplicaScan.Request wanted;
        private final @Nullable ConsistencyLevel level;
        private final Reader<T> reader;
        private final BiConsumer<@Nullable T, @Nullable String> listener;
        private final long deadlineNanos;
        private final Set<Long> failed = new HashSet<>();
        private final Set<Long> withAmnesia = new HashSet<>();
        /** By member: null is under way. */
        private final Map<Long, byte @Nullable []> answers = new TreeMap<>();

        private WalkPlan.@Nullable Stretch stretch;
        private long throughToken;
        /** Answers of a round that was given up are not counted. */
        private int round;

        private boolean timedOut;
        private @Nullable String reason;
        private boolean ended;

        Attempt(
                ReplicaScan.Request wanted, @Nullable ConsistencyLevel level, Reader<T> reader,
                BiConsumer<@Nullable T, @Nullable String> listener) {
            this.reader = reader;
            this.wanted = wanted;
            this.level = level;
            this.listener = listener;
            this.deadlineNanos =
                    node.loop().nanoTime() + TimeUnit.MILLISECONDS.toNanos(node.options().readTimeoutMillis());
        }

        @Override
        public boolean isReachable(long memberId) {
            return !failed.contains(memberId) && node.isReachable(memberId);
        }

        @Override
        public boolean hasAmnesia(long memberId) {
            return withAmnesia.contains(memberId);
        }

        @Override
        public double cost(long memberId) {
            // A member that has already been asked costs nothing more.
            return answers.containsKey(memberId) ? -2 : nearness.cost(node.ringView().ring(), memberId);
        }

        void begin() {
            round++;
            answers.clear();
            throughToken = wanted.throughToken();
            proceed();
        }

        /** Chooses whom to ask by what is known now, and asks those who have not been. */
        private void proceed() {
            byte[] after = wanted.after();
            long fromToken = after.length == 0 ? wanted.fromToken() : Key.token(after, 0);
            if (node.hasAmnesia(fromToken, throughToken)) {
                withAmnesia.add(node.selfId());
            }
            WalkPlan.Stretch planned;
            try {
                Ring ring = node.ringView().ring();
                planned = WalkPlan.of(ring, keyspaces(ring), node.selfId(), fromToken, throughToken, level, this);
            } catch (QuorumException.NoReplicas e) {
                end(null, (timedOut ? e.asTimeout() : e.getMessage()) + (reason == null ? "" : ": " + reason));
                return;
            }
            stretch = planned;
            throughToken = planned.throughToken();
            List<Long> members = planned.members();
            ReplicaScan.Request request = new ReplicaScan.Request(
                    wanted.database(), wanted.fromToken(), throughToken, after, wanted.entriesMax(), wanted.bytesMax());
            int now = round;
            boolean asksHere = false;
            for (int i = 0; i < members.size(); i++) {
                long memberId = members.get(i);
                if (answers.containsKey(memberId)) {
                    continue;
                }
                answers.put(memberId, null);
                if (memberId == node.selfId()) {
                    asksHere = true;
                } else {
                    ask(memberId, planned.ring().epoch(), request);
                }
            }
            if (asksHere) {
                // Last, so that the others' answers are under way meanwhile.
                readHere(request);
            }
            if (now == round) {
                lookWhetherDone();
            }
        }

        /** A walk within one token, behind a key, is over the elements of that key. Other keyspaces do not matter. */
        private List<Keyspace> keyspaces(Ring ring) {
            byte[] after = wanted.after();
            if (wanted.fromToken() != wanted.throughToken() || after.length == 0) {
                return ring.topology().keyspaces();
            }
            Key key = new Key().setEncoded(after, 0, after.length);
            return List.of(ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize()));
        }

        private void ask(long memberId, long epoch, ReplicaScan.Request request) {
            Calls.begin(message, MessageType.SCAN)
                    .writeLong(epoch)
                    .writeLong(node.clock().nowHlc());
            request.write(message);
            // Half of the time at most for one, so that there is some left for another.
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - node.loop().nanoTime());
            long timeoutMillis = Math.clamp(node.options().readTimeoutMillis() / 2, 1, Math.max(1, leftMillis));
            Consumer<Boolean> failure = inThisRound(late -> {
                timedOut |= late;
                failedAt(memberId, null);
            });
            Consumer<MessageReader> success = inThisRound(body -> replied(memberId, body));
            if (!node.calls().ask(memberId, message, timeoutMillis, success, failure)) {
                node.loop().execute(() -> failure.accept(false));
            }
        }

        /** Drops a result that comes after the present round has been given up, or after the end. */
        private <R extends @Nullable Object> Consumer<R> inThisRound(Consumer<R> then) {
            int asked = round;
            return result -> {
                if (asked == round && !ended) {
                    then.accept(result);
                }
            };
        }

        private void readHere(ReplicaScan.Request request) {
            UnappliedKeys unapplied = node.data().unapplied();
            if (!unapplied.mayHave(request.fromToken(), request.throughToken())) {
                readStore(request);
                return;
            }
            unapplied.await(request.fromToken(), request.throughToken(), node.loop(), inThisRound(isSettled -> {
                if (isSettled) {
                    readStore(request);
                } else {
                    failedAt(node.selfId(), UnappliedKeys.UNSETTLED);
                }
            }));
        }

        private void readStore(ReplicaScan.Request request) {
            Consumer<String> failure = inThisRound(why -> failedAt(node.selfId(), why));
            Consumer<byte[]> success = inThisRound(page -> {
                answers.put(node.selfId(), page);
                lookWhetherDone();
            });
            boolean taken = node.loop().offload(() -> {
                try {
                    MessageWriter out = new MessageWriter();
                    node.data().page(request, out);
                    byte[] page = out.toByteArray();
                    node.loop().execute(() -> success.accept(page));
                } catch (UncheckedIOException | OutOfMemoryError e) {
                    // No timeout ends the wait for this node's own page.
                    node.loop().execute(() -> failure.accept("this node cannot read its data"));
                }
            });
            if (!taken) {
                node.loop().execute(() -> failure.accept("too many requests wait for the disk"));
            }
        }

        private void replied(long memberId, MessageReader body) {
            ReplyStatus status = ReplyStatus.of(body.readByte());
            boolean isUnsure = status == ReplyStatus.DONE_WITH_AMNESIA;
            Refusal refusal = isUnsure ? null : Refusal.read(memberId, status, body, node.ringView());
            if (refusal == null) {
                int at = body.skip(0);
                answers.put(memberId, Arrays.copyOfRange(body.array(), at, at + body.remaining()));
                if (isUnsure && withAmnesia.add(memberId)) {
                    proceed();
                } else {
                    lookWhetherDone();
                }
            } else if (refusal.isOfTopology()) {
                replan(memberId);
            } else {
                failedAt(memberId, refusal.why());
            }
        }

        /** Another epoch: begins anew on the ring that both will know soon. */
        private void replan(long memberId) {
            if (deadlineNanos - node.loop().nanoTime() <= 0) {
                failedAt(memberId, "the topology is changing");
                return;
            }
            int now = ++round;
            node.loop().schedule(
                    () -> {
                        if (now == round) {
                            begin();
                        }
                    },
                    REPLAN_MILLIS);
        }

        private void failedAt(long memberId, @Nullable String why) {
            answers.remove(memberId);
            failed.add(memberId);
            if (why != null) {
                reason = why;
            }
            proceed();
        }

        private void lookWhetherDone() {
            WalkPlan.Stretch asked = stretch;
            if (ended || asked == null) {
                return;
            }
            List<Long> members = asked.members();
            List<byte[]> pages = new ArrayList<>();
            for (int i = 0; i < members.size(); i++) {
                byte[] answer = answers.get(members.get(i));
                if (answer == null) {
                    return;
                }
                pages.add(answer);
            }
            T page;
            try {
                page = reader.read(asked, pages);
            } catch (MalformedMessageException e) {
                end(null, "NOREPLICAS the keys cannot be walked, what a replica has sent is not understood: " + e.getMessage());
                return;
            }
            end(page, null);
        }

        private void end(@Nullable T page, @Nullable String failure) {
            ended = true;
            answers.clear();
            listener.accept(page, failure);
        }
    }
}
