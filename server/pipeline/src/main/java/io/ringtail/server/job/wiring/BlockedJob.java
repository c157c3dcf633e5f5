package io.ringtail.server.job.wiring;

import static io.ringtail.server.command.CommandFlag.WRITE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.pipeline.Delegates;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.queue.LoopQueue;
import io.ringtail.server.job.queue.ReplyKind;
import io.ringtail.server.job.run.Statistics;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.waiting.BlockedClients;
import io.ringtail.server.waiting.Waiter;
import io.ringtail.server.waiting.Want;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A command such as {@code BLPOP} while its client waits. It stands in the line of each of its keys, and at each offer
 * runs for that key as a job that does not wait. A group on the same event loop runs that job right behind the push.
 *
 * <p>Invariant: one run at a time, and a run that has taken something is answered, whatever the timeout says. Made for
 * each such command; confined to its client's event loop.
 */
final class BlockedJob implements Delegates.Blocked {
    private static final byte[] UNBLOCKED = ascii("-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n");

    /** Each key is a place in a line. */
    private static final int KEYS_MAX = 1 << 14;

    /** About what such a place takes, beside the copies of the key's name. */
    private static final int PLACE_BYTES = 700;

    private record Offer(int source, Consumer<Boolean> told) {}

    /** What the blocked jobs of one event loop share. */
    record Context(
            Services services,
            ScheduledExecutorService loop,
            BlockedClients blockedClients,
            InternalClients internalClients,
            LoopQueue queues,
            Statistics statistics) {}

    private final Context context;
    private final Caller caller;
    private final Consumer<byte[]> replied;
    private final Session client;
    private final Taking taking;
    private final int[] sources;
    private final long arrivalMillis;
    private final List<BlockedClients.Place> places = new ArrayList<>();
    private final List<Want> wants = new ArrayList<>();
    /** By the index of a source. */
    private final List<List<StreamAlarm>> alarms = new ArrayList<>(0);

    private final ArrayDeque<Offer> offers = new ArrayDeque<>(1);
    private Request request;
    private @Nullable Future<?> timer;
    private boolean isRunning = true;
    private long lastRunNanos;
    private @Nullable Job lastWrite;

    /** It takes no more offers. */
    private boolean isOver;

    /** The reply unless the current run finds something; null while it is to go on waiting. */
    private byte @Nullable [] lastWord;

    BlockedJob(Context context, Job job, Consumer<byte[]> replied) {
        this.context = context;
        this.client = Objects.requireNonNull(job.session());
        this.caller = job.caller();
        this.taking = Objects.requireNonNull(job.command().taking());
        this.request = job.request();
        this.replied = replied;
        this.sources = taking.sources(request);
        this.arrivalMillis = context.services.data().wallMillis();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    private boolean readsAsGroup() {
        return taking.form() == Taking.Form.READ && taking.command().has(WRITE);
    }

    void begin() {
        long placeBytes = 0;
        for (int i = 0; i < Math.min(sources.length, KEYS_MAX); i++) {
            placeBytes += PLACE_BYTES + 2L * request.size(sources[i]);
        }
        client.awaits(placeBytes);
        long millis = taking.timeoutMillis(request);
        if (millis > 0) {
            timer = context.loop.schedule(() -> unblock(false), millis, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void awaitElements() {
        fixLastIds(this::lineUp);
    }

    @Override
    public void tryAside() {
        if (seemsToFindNothing()) {
            lookFirst();
        } else {
            fixLastIds(this::tryFirst);
        }
    }

    private void tryFirst() {
        int ignored = run(newTry(), this::tried);
    }

    @Override
    public Job newTry() {
        return job(Origin.TRY, request);
    }

    @Override
    public void tried(byte[] reply) {
        if (Taking.isNothing(reply.length)) {
            lineUp();
        } else {
            end(reply);
        }
    }

    @Override
    public boolean seemsToFindNothing() {
        // Other forms have options that may be wrong, and a read of a missing key is an event.
        return taking.form() == Taking.Form.POP
                && sources.length <= KEYS_MAX
                && context.services.messaging().eventFlags().indexOf(KeyEvent.KEYMISS.kind()) < 0
                && IntStream.range(0, sources.length).allMatch(i -> context.blockedClients.seemsEmpty(want(i)));
    }

    /** A read says that there is nothing as well as a try does, and it needs no locks. */
    private void lookFirst() {
        byte[][] exists = new byte[sources.length + 1][];
        Arrays.setAll(exists, i -> i == 0 ? ascii("EXISTS") : request.bytes(sources[i - 1]));
        runAside(Origin.RETRY, Request.of(exists), count -> {
            if (ReplyKind.begins(count, ":0\r")) {
                context.statistics.count(Origin.TRY, caller, taking.command(), request, lastRunNanos, false);
                lineUp();
            } else {
                tryFirst();
            }
        });
    }

    private Want want(int source) {
        return Want.of(new Key().set(client.database(), request.bytes(sources[source])), taking.type(), rivals(source));
    }

    /** {@code $} means the last id as of now, and not as of each run. */
    private void fixLastIds(Runnable then) {
        boolean mayHave = taking.form() == Taking.Form.READ && !readsAsGroup() && sources.length <= KEYS_MAX;
        int[] keys = !mayHave
                ? new int[0]
                : IntStream.of(sources)
                        .filter(key -> request.is(key + sources.length, "$"))
                        .toArray();
        if (keys.length == 0) {
            then.run();
            return;
        }
        byte[][] fixed =
                IntStream.range(0, request.count()).mapToObj(request::bytes).toArray(byte[][]::new);
        int[] missing = {keys.length};
        for (int key : keys) {
            Request last =
                    Request.of(ascii("XREVRANGE"), fixed[key], ascii("+"), ascii("-"), ascii("COUNT"), ascii("1"));
            runAside(Origin.RETRY, last, reply -> {
                // *1 · *2 · $size · id
                String[] lines = new String(reply, 0, Math.min(reply.length, 64), US_ASCII).split("\r\n", -1);
                fixed[key + sources.length] = ascii(ReplyKind.begins(reply, "*1") ? lines[3] : "0");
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
            tracker.holdsBack(isSo);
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
            Want want = want(i);
            wants.add(want);
            context.services.waiting().blockingKeys.add(want, readsAsGroup());
            places.add(context.blockedClients.enter(client.state(), want, arrivalMillis, new Waiter() {
                @Override
                public void offer(Consumer<Boolean> told) {
                    offers.add(new Offer(source, told));
                    goOn();
                }

                @Override
                public boolean takeAtOnce() {
                    return takeInGroup(source);
                }
            }));
            if (readsAsGroup()) {
                alarms.add(alarmsOf(request.bytes(sources[i]), places.getLast()));
            }
        }
        client.blocked(!places.isEmpty());
        running(false);
        goOn();
    }

    private List<StreamAlarm> alarmsOf(byte[] key, BlockedClients.Place place) {
        StreamAlarm expiry = alarm(place, Request.of(ascii("PTTL"), key));
        byte[] idle = option("CLAIM");
        return idle.length == 0
                ? List.of(expiry)
                : List.of(expiry, alarm(place, Request.of(ascii("RT.XNEXTCLAIM"), key, option("GROUP"), idle)));
    }

    private StreamAlarm alarm(BlockedClients.Place place, Request question) {
        return new StreamAlarm(context.loop, place, told -> runAside(Origin.RETRY, question, told));
    }

    /** The argument behind an option of {@code XREADGROUP}; empty without the option. */
    private byte[] option(String word) {
        int index = Taking.readOption(request, word);
        return index < 0 ? new byte[0] : request.bytes(index + 1);
    }

    /**
     * A plain reader of a stream takes nothing away, so it has a line of its own. Readers with {@code CLAIM} have a
     * line for each idle time, because they may find an entry where the first of another line has found none.
     */
    private byte[] rivals(int source) {
        if (readsAsGroup()) {
            byte[] group = option("GROUP");
            byte[] idle = option("CLAIM");
            return idle.length == 0
                    ? group
                    : ByteBuffer.allocate(group.length + 1 + idle.length)
                            .put(group)
                            .put((byte) 0)
                            .put(idle)
                            .array();
        }
        return ascii(taking.form() == Taking.Form.READ ? context.services.runId() + client.id() + " " + source : "");
    }

    private void goOn() {
        if (!isRunning && !isOver && lastWord == null && !offers.isEmpty()) {
            // The user or the size of a keyspace may have changed while the client waited.
            String denial = context.services.security().refusal(client, taking.command(), request);
            String refusal = denial != null ? denial : context.services.quotas().refusal(taking.command(), request);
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
        Job job = job(Origin.RETRY, taking.ofSource(request, sources, offer.source));
        int replySize = run(job, reply -> {
            if (!isSettled[0]) {
                answered(offer.source, reply);
            }
        });
        if (replySize >= 0 && Taking.isNothing(replySize)) {
            isSettled[0] = true;
            foundNothing();
        } else if (replySize >= 0 && job.hasWritten()) {
            leave();
        }
    }

    /** Returns whether the group that is running has taken something for the client. */
    private boolean takeInGroup(int source) {
        if (isRunning || isOver || lastWord != null || !isStillAdmitted()) {
            return false;
        }
        ClientState state = client.state();
        Job job = job(Origin.RETRY, taking.ofSource(request, sources, source));
        int slot = HashSlot.of(request.array(), request.offset(sources[source]), request.size(sources[source]));
        JobBatch.Client of = new JobBatch.Client(state.readLevel(), state.writeLevel(), state.acceptances(), null);
        Consumer<JobBatch> ended = batch -> context.loop.execute(() -> groupEnded(source, batch));
        if (!context.queues.serveInGroup(new JobBatch(slot, of, List.of(job), ended))) {
            return false;
        }
        state.wroteElsewhere();
        running(true);
        return true;
    }

    /** A job that joins a running group does not pass the dispatcher's checks. */
    private boolean isStillAdmitted() {
        Command command = taking.command();
        return Security.check(caller, command, request) == null
                && context.services.quotas().refusal(command, request) == null
                && !context.services.pause().holds(command.has(WRITE));
    }

    private void groupEnded(int source, JobBatch batch) {
        byte[] reply = batch.jobs.getFirst().copyOfReply();
        if (batch.answeredCount() > 0 && ReplyKind.of(reply) != ReplyKind.REFUSED_FOR_NOW) {
            end(reply);
        } else if (!isOver) {
            // The client has lost its place in the line, and gets it back.
            running(false);
            places.get(source).renewNow();
            goOn();
        }
    }

    private void answered(int source, byte[] reply) {
        ReplyKind kind = ReplyKind.of(reply);
        boolean isWrongType = kind == ReplyKind.WRONG_TYPE && !readsAsGroup();
        if (isOver) {
            end(reply);
        } else if (kind == ReplyKind.REFUSED_FOR_NOW) {
            places.get(source).renewSoon();
            foundNothing();
        } else if (isWrongType && taking.form() == Taking.Form.MOVE) {
            // A source of another type is no reason to stop waiting; a destination is.
            runAside(Origin.RETRY, Request.of(ascii("TYPE"), request.bytes(1)), type -> {
                lastWord = ReplyKind.begins(type, "+list") ? reply : lastWord;
                foundNothing();
            });
        } else if (isWrongType || Taking.isNothing(reply.length)) {
            foundNothing();
        } else {
            if (Parts.isError(reply)) {
                context.statistics.metrics().failed(taking.command().index());
            }
            end(reply);
        }
    }

    private void foundNothing() {
        if (lastWord == null && !isOver) {
            if (readsAsGroup()) {
                alarms.get(offers.element().source).forEach(StreamAlarm::reset);
            }
            offers.remove().told.accept(false);
        }
        running(false);
        context.blockedClients.execute(this::goOn);
    }

    private Job job(Origin origin, Request command) {
        Job job = context.internalClients.job(origin, caller, command);
        lastWrite = job.has(WRITE) ? job : lastWrite;
        job.cancelIf(() -> isOver || (lastWord != null && !places.isEmpty()));
        return job;
    }

    private void runAside(Origin origin, Request command, Consumer<byte[]> told) {
        int ignored = run(job(origin, command), told);
    }

    private int run(Job job, Consumer<byte[]> told) {
        long startNanos = System.nanoTime();
        int replySize = context.internalClients.run(job, ClientState.actingFor(client.state()), told);
        lastRunNanos = System.nanoTime() - startNanos;
        return replySize;
    }

    @Override
    public void unblock(boolean withError) {
        if (lastWord == null) {
            if (withError) {
                context.statistics.metrics().failed(taking.command().index());
            }
            lastWord = withError ? UNBLOCKED : Job.nothingReply(client.protocolVersion());
        }
        goOn();
    }

    @Override
    public void dismiss() {
        lastWord = lastWord == null ? new byte[0] : lastWord;
        goOn();
    }

    @Override
    public boolean isAtRest() {
        return !isRunning
                || !taking.command().has(WRITE)
                || (lastWrite != null && lastWrite.state() == JobState.Wait.POSTPONED);
    }

    /** Leaves all lines: it has something, or the client is gone. */
    @Override
    public void leave() {
        isOver = true;
        client.blocked(false);
        places.forEach(BlockedClients.Place::leave);
        places.clear();
        alarms.forEach(ofSource -> ofSource.forEach(StreamAlarm::cancel));
        wants.forEach(want -> context.services.waiting().blockingKeys.remove(want, readsAsGroup()));
        wants.clear();
        if (timer != null) {
            timer.cancel(false);
        }
        goOn();
    }

    private void end(byte[] reply) {
        context.statistics.logIfSlow(caller, request, lastRunNanos);
        leave();
        context.loop.execute(() -> replied.accept(reply));
    }
}
