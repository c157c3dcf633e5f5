package io.ringtail.server.conversation;

import static io.ringtail.server.command.CommandFlag.WRITE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.engine.record.Key;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.path.Outcome;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.waiting.Usher;
import io.ringtail.server.waiting.Want;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A command such as {@code BLPOP} while its client waits. It stands in the line of each of its keys, and at each offer
 * runs for that key beside the connection, as a command that does not wait.
 *
 * <p>Invariant: one run at a time, and a run that has taken something is answered, whatever the timeout says. Made for
 * each such command; confined to its client's event loop.
 */
final class BlockedCommand {
    private static final byte[] UNBLOCKED = ascii("-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n");

    /** Each key is a place in a line. */
    private static final int KEYS_MAX = 1 << 14;

    private record Offer(int source, Consumer<Boolean> told) {}

    private final EventLoopContext context;
    private final Session client;
    private final Taking taking;
    private final int[] sources;
    private final long arrivalMillis;
    private final List<Usher.Place> places = new ArrayList<>();
    private final List<Want> wants = new ArrayList<>();
    private final List<ExpiryAlarm> alarms = new ArrayList<>(0);
    private final ArrayDeque<Offer> offers = new ArrayDeque<>(1);
    private Request request;
    private @Nullable Future<?> timer;
    private boolean isRunning = true;
    private long lastRunNanos;

    /** It takes no more offers. */
    private boolean isOver;

    /** The reply unless the current run finds something; null while it is to go on waiting. */
    private byte @Nullable [] lastWord;

    BlockedCommand(EventLoopContext context, Session client, Taking taking, Request request) {
        this.context = context;
        this.client = client;
        this.taking = taking;
        this.request = request;
        this.sources = taking.sources(request);
        this.arrivalMillis = context.turnMillis();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    private static boolean begins(byte[] reply, String text) {
        return new String(reply, 0, Math.min(reply.length, text.length()), US_ASCII).equals(text);
    }

    private boolean readsAsGroup() {
        return taking.form() == Taking.Form.READ && taking.command().has(WRITE);
    }

    /** @param isTried whether the command has just found nothing. Nothing is answered from within this call */
    void begin(boolean isTried) {
        long millis = taking.timeoutMillis(request);
        if (millis > 0) {
            timer = context.loop.schedule(() -> unblock(false), millis, TimeUnit.MILLISECONDS);
        }
        fixLastIds(isTried ? this::lineUp : () -> beside(request, true, (_, _) -> {}, reply -> {
            if (Taking.isNothing(reply.length)) {
                lineUp();
            } else {
                end(reply);
            }
        }));
    }

    /** {@code $} means the last id as of now, and not as of each run. */
    private void fixLastIds(Runnable then) {
        boolean mayHave = taking.form() == Taking.Form.READ && !readsAsGroup() && sources.length <= KEYS_MAX;
        int[] keys = IntStream.of(sources).filter(key -> mayHave && request.is(key + sources.length, "$")).toArray();
        if (keys.length == 0) {
            then.run();
            return;
        }
        byte[][] fixed = IntStream.range(0, request.count()).mapToObj(request::bytes).toArray(byte[][]::new);
        int[] missing = {keys.length};
        for (int key : keys) {
            Request last =
                    Request.of(ascii("XREVRANGE"), fixed[key], ascii("+"), ascii("-"), ascii("COUNT"), ascii("1"));
            beside(last, false, (_, _) -> {}, reply -> {
                // *1 · *2 · $size · id
                String[] lines = new String(reply, 0, Math.min(reply.length, 64), US_ASCII).split("\r\n", -1);
                fixed[key + sources.length] = ascii(begins(reply, "*1") ? lines[3] : "0");
                lastWord = Parts.isError(reply) ? reply : lastWord;
                if (--missing[0] == 0 && lastWord != null && Parts.isError(lastWord)) {
                    end(lastWord);
                } else if (missing[0] == 0) {
                    request = Request.of(fixed);
                    then.run();
                }
            });
        }
    }

    /** Invalidations wait for the reply of a run, but not while the client only waits. */
    private void running(boolean isSo) {
        isRunning = isSo;
        Tracker tracker = client.tracker();
        if (tracker != null) {
            tracker.holdsBack = isSo;
            // Sends those that have waited.
            client.connection().push(new byte[0]);
        }
    }

    private void lineUp() {
        if (sources.length > KEYS_MAX) {
            lastWord = ascii("-ERR a client waits for at most " + KEYS_MAX + " keys at a time\r\n");
        }
        for (int i = 0; i < sources.length && lastWord == null && !isOver; i++) {
            int source = i;
            Want want = Want.of(new Key().set(client.database(), request.bytes(sources[i])), taking.type(), rivals(i));
            wants.add(want);
            context.services.waiting().blockingKeys.add(want, readsAsGroup());
            places.add(context.usher.enter(client.state(), want, arrivalMillis, told -> {
                offers.add(new Offer(source, told));
                goOn();
            }));
            if (readsAsGroup()) {
                Request pttl = Request.of(ascii("PTTL"), request.bytes(sources[i]));
                alarms.add(new ExpiryAlarm(
                        context.loop, places.getLast(), replied -> beside(pttl, false, (_, _) -> {}, replied)));
            }
        }
        client.blocked(!places.isEmpty());
        running(false);
        goOn();
    }

    /** A plain reader of a stream takes nothing away, so it has a line of its own. */
    private byte[] rivals(int source) {
        if (readsAsGroup()) {
            return request.bytes(Taking.readOption(request, "GROUP") + 1);
        }
        return ascii(taking.form() == Taking.Form.READ ? context.services.runId() + client.id() + " " + source : "");
    }

    private void goOn() {
        if (!isRunning && !isOver && lastWord == null && !offers.isEmpty()) {
            // The user may have changed while the client waited.
            String refusal = context.services.security().refusal(client, taking.command(), request);
            lastWord = refusal == null ? null : ascii("-" + refusal + "\r\n");
        }
        if (!isRunning && !isOver && lastWord != null) {
            end(lastWord);
        }
        while (isOver && !offers.isEmpty()) {
            offers.remove().told.accept(true);
        }
        if (!isRunning && !offers.isEmpty()) {
            running(true);
            run(offers.element());
        }
    }

    /** The line need not wait for the reply, which waits for the log and for replicas. */
    private void run(Offer offer) {
        boolean[] isSettled = {false};
        beside(taking.ofSource(request, sources, offer.source), false, (session, reply) -> {
            if (Taking.isNothing(reply.size())) {
                isSettled[0] = true;
                foundNothing();
            } else if (session.wrote()) {
                leave();
            }
        }, reply -> {
            if (!isSettled[0]) {
                answered(offer.source, reply);
            }
        });
    }

    private void answered(int source, byte[] reply) {
        boolean isWrongType = begins(reply, "-WRONGTYPE") && !readsAsGroup();
        if (isOver) {
            end(reply);
        } else if (begins(reply, "-NOREPLICAS") || begins(reply, "-CLUSTERDOWN")) {
            places.get(source).renewSoon();
            foundNothing();
        } else if (isWrongType && taking.form() == Taking.Form.MOVE) {
            // A source of another type is no reason to stop waiting; a destination is.
            beside(Request.of(ascii("TYPE"), request.bytes(1)), false, (_, _) -> {}, type -> {
                lastWord = begins(type, "+list") ? reply : lastWord;
                foundNothing();
            });
        } else if (isWrongType || Taking.isNothing(reply.length)) {
            foundNothing();
        } else {
            if (Parts.isError(reply)) {
                context.dispatcher.threadMetrics().failed(taking.command().index());
            }
            end(reply);
        }
    }

    private void foundNothing() {
        if (lastWord == null && !isOver) {
            if (readsAsGroup()) {
                alarms.get(offers.element().source).reset();
            }
            offers.remove().told.accept(false);
        }
        running(false);
        context.usher.execute(this::goOn);
    }

    /**
     * @param isFirst whether it is the run that statistics count
     * @param ranHere told at once if the command has ended on this loop
     */
    private void beside(
            Request command, boolean isFirst, BiConsumer<Session, ReplyWriter> ranHere, Consumer<byte[]> replied) {
        SideRun run =
                new SideRun(context, client.peer(), client.database(), client.protocolVersion(), new SideRun.Task() {
            @Override
            public Outcome run(Session session, ReplyWriter reply) {
                Outcome outcome = Outcome.ANSWERED;
                if (isOver || (lastWord != null && !places.isEmpty())) {
                    context.dispatcher.abandon(session);
                    reply.nullArray();
                } else {
                    long startNanos = System.nanoTime();
                    outcome = context.dispatcher.run(session, command, reply);
                    lastRunNanos = System.nanoTime() - startNanos;
                }
                if (outcome == Outcome.ANSWERED) {
                    ranHere.accept(session, reply);
                }
                return outcome;
            }

            @Override
            public Request forWorker() {
                return command;
            }

            @Override
            public void answered(byte[] reply) {
                context.loop.execute(() -> replied.accept(reply));
            }
        });
        run.session().announced(true);
        run.session().counted(isFirst);
        run.session().trying(true);
        run.session().state().actFor(client.state());
        run.begin();
    }

    /** Ends the wait as its timeout would, or with an error. */
    void unblock(boolean withError) {
        if (lastWord == null) {
            if (withError) {
                context.dispatcher.threadMetrics().failed(taking.command().index());
            }
            lastWord = withError ? UNBLOCKED : ascii(client.protocolVersion() == 3 ? "_\r\n" : "*-1\r\n");
        }
        goOn();
    }

    /** Leaves all lines: it has something, or the client is gone. */
    void leave() {
        isOver = true;
        client.blocked(false);
        places.forEach(Usher.Place::leave);
        places.clear();
        alarms.forEach(ExpiryAlarm::cancel);
        wants.forEach(want -> context.services.waiting().blockingKeys.remove(want, readsAsGroup()));
        wants.clear();
        if (timer != null) {
            timer.cancel(false);
        }
        goOn();
    }

    private void end(byte[] reply) {
        context.dispatcher.logIfSlow(client, request, lastRunNanos);
        leave();
        context.loop.execute(() -> client.connection().answerForwarded(reply, 0, reply.length));
    }
}
