package io.ringtail.server.psync;

import io.ringtail.cluster.topology.Member;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.session.Session;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@code RT.SWITCHOVER}, at the followed node and at the members that it asks. Safe for concurrent use.
 *
 * <ol>
 *   <li>The follower catches up while the writers still run.
 *   <li>Each member pauses its writers, and waits for the commands that have begun. This pause ends by itself.
 *   <li>The follower acknowledges all writes, until a round finds no new one. Blocked clients may still have popped.
 *   <li>Each member confirms that it is still paused, and stays so.
 * </ol>
 */
final class Switchover {

    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int QUESTION_BYTES = 1 + Integer.BYTES + Long.BYTES;
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

    /** Messages carry the ordinal. */
    private enum Order {
        PAUSE,
        DRAIN,
        HOLD,
        RESUME,
        /** Takes back the pause of one attempt, and leaves any earlier pause in force. */
        UNDO
    }

    /** @param formerEndMillis of the pause that the attempt has found, or 0 */
    private record Paused(long attempt, long formerEndMillis) {}

    /** @param downMax so many members may fail to answer */
    record Options(int timeoutMillis, int holdMillis, int leftOutMax, int downMax) {
        static Options of(Call call) {
            List<String> names = List.of("TIMEOUT", "HOLD", "LEFTOUT", "DOWN");
            int[] values = {3_000, 3_600_000, 0, 0};
            for (int i = 2; i < call.count(); i += 2) {
                int index = names.indexOf(call.quoted(i).toUpperCase(Locale.ROOT));
                if (index < 0 || i + 1 == call.count()) {
                    throw CommandException.SYNTAX;
                }
                values[index] = Arguments.between(call, i + 1, 0, Integer.MAX_VALUE, "ERR value is out of range");
            }
            return new Options(values[0], values[1], values[2], values[3]);
        }
    }

    private final FollowerRun.Parts parts;
    private final Survey survey;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /** The clients that have not been seen at rest since the pause began. */
    private final Set<Long> busyIds = ConcurrentHashMap.newKeySet();

    /** Tells this node's latest attempt from all others. */
    private volatile long ownAttempt;

    private volatile Paused paused = new Paused(0, Long.MAX_VALUE);

    Switchover(FollowerRun.Parts parts, Survey survey) {
        this.parts = parts;
        this.survey = survey;
        survey.answer(Survey.Subject.SWITCHOVER, this::answer);
    }

    CompletableFuture<byte[]> begin(Options options, FollowerRun run) {
        return start(() -> {
            ownAttempt = parts.node().selfId() + parts.nanoTime();
            FollowerLink link = run.link();
            awaitFollower(
                    run,
                    options,
                    parts.nanoTime() + Math.max(CATCH_UP_NANOS, TimeUnit.MILLISECONDS.toNanos(options.timeoutMillis)));
            try {
                pauseAndAwait(run, options);
                require(link.isOpen(), "ERR the follower has lost its link");
            } catch (RuntimeException e) {
                boolean ignored = tell(Order.UNDO, 0, Integer.MAX_VALUE);
                throw e;
            }
        });
    }

    CompletableFuture<byte[]> abort() {
        return start(() -> require(tell(Order.RESUME, 0, 0), "ERR a member is still paused"));
    }

    private CompletableFuture<byte[]> start(Runnable work) {
        require(!isRunning.getAndSet(true), "ERR a switch-over is under way");
        Executor ownThread = task -> {
            var unused = parts.threads().start("switchover", task);
        };
        return CompletableFuture.runAsync(work, ownThread)
                .whenComplete((_, _) -> isRunning.set(false))
                .thenApply(_ -> OK);
    }

    private void pauseAndAwait(FollowerRun run, Options options) {
        long endNanos = parts.nanoTime() + TimeUnit.MILLISECONDS.toNanos(options.timeoutMillis);
        boolean isDrained = tell(Order.PAUSE, options.timeoutMillis, options.downMax);
        while (!isDrained) {
            require(parts.nanoTime() - endNanos < 0, "TIMEOUT commands of clients are still running");
            parts.threads().sleep(LOOK_NANOS);
            isDrained = tell(Order.DRAIN, 0, options.downMax);
        }
        long roundNanos;
        do {
            roundNanos = parts.nanoTime();
            parts.threads().sleep(QUIET_NANOS);
            awaitFollower(run, options, endNanos);
        } while (run.lag.writtenNanos() - roundNanos >= 0);
        require(
                tell(Order.HOLD, options.holdMillis, options.downMax),
                "TIMEOUT the pause of a member has ended too early");
    }

    private void awaitFollower(FollowerRun run, Options options, long endNanos) {
        CompletableFuture<Boolean> arrival = run.ask(true).arrival();
        boolean hasArrived = parts.threads().await(arrival, endNanos - parts.nanoTime());
        arrival.complete(false);
        require(hasArrived, "TIMEOUT the follower has not acknowledged all writes; its state is " + run.state());
        long count = run.leftOutCount();
        require(
                count <= options.leftOutMax,
                "ERR the follower lacks " + count + " keys or indexes: see the log, FT._LIST and RT.FEED LIST. LEFTOUT "
                        + count + " accepts that");
    }

    private static void require(boolean holds, String error) {
        if (!holds) {
            throw new CommandException(error);
        }
    }

    /** Returns whether all members that answer have carried out the order. */
    private boolean tell(Order order, int millis, int downMax) {
        byte[] question = ByteBuffer.allocate(QUESTION_BYTES)
                .put((byte) order.ordinal())
                .putInt(millis)
                .putLong(ownAttempt)
                .array();
        CompletableFuture<Map<Long, byte[]>> asked = survey.ask(Survey.Subject.SWITCHOVER, question);
        boolean isDone = obey(order, millis, ownAttempt);
        Map<Long, byte[]> answers = asked.join();
        List<String> silent = parts.node().ring().topology().members().stream()
                .filter(member -> member.id() != parts.node().selfId() && !answers.containsKey(member.id()))
                .map(Member::name)
                .toList();
        require(
                silent.size() <= downMax,
                "NOREPLICAS these members are down, or not upgraded: " + String.join(", ", silent));
        return isDone && answers.values().stream().allMatch(answer -> answer[0] == 1);
    }

    private byte[] answer(byte[] question) {
        ByteBuffer in = ByteBuffer.wrap(question);
        boolean isDone = question.length == QUESTION_BYTES
                && Byte.toUnsignedInt(question[0]) < Order.values().length
                && obey(Order.values()[in.get()], in.getInt(), in.getLong());
        return new byte[] {(byte) (isDone ? 1 : 0)};
    }

    private boolean obey(Order order, int millis, long attempt) {
        Services services = parts.services();
        long nowMillis = System.currentTimeMillis();
        long endMillis = services.pause().holds(true) ? services.pause().endMillis() : 0;
        return switch (order) {
            case PAUSE -> {
                paused = new Paused(attempt, endMillis);
                services.pause().begin(false, nowMillis + millis, nowMillis);
                services.sessions().all().forEach(session -> busyIds.add(session.id()));
                yield drain();
            }
            case DRAIN -> drain();
            case HOLD -> {
                if (endMillis != 0) {
                    services.pause().begin(false, nowMillis + millis, nowMillis);
                }
                yield System.currentTimeMillis() < endMillis && busyIds.isEmpty();
            }
            case RESUME, UNDO -> {
                Paused last = paused;
                if (order == Order.RESUME) {
                    services.pause().end();
                } else if (last.attempt == attempt) {
                    services.pause().shorten(last.formerEndMillis);
                }
                services.sessions()
                        .all()
                        .forEach(session -> session.connection().resume());
                yield true;
            }
        };
    }

    private boolean drain() {
        List<CompletableFuture<?>> looks = new ArrayList<>();
        for (long id : busyIds) {
            if (parts.services().sessions().find(id) instanceof Session session) {
                looks.add(session.connection().isAtRest().thenApply(rests -> rests && busyIds.remove(id)));
            } else {
                busyIds.remove(id);
            }
        }
        return parts.threads().await(CompletableFuture.allOf(looks.toArray(CompletableFuture<?>[]::new)), DRAIN_NANOS)
                && busyIds.isEmpty();
    }
}
