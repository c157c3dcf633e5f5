package io.ringtail.server.conversation;

import io.ringtail.protocol.ReplyScanner;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.path.Dispatcher;
import io.ringtail.server.command.path.Outcome;
import io.ringtail.server.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads that were answered from this node's data and that other replicas did not confirm. Those of one turn run again,
 * several at a time, on records read from as many replicas as the level asks for. The new replies replace the first
 * ones.
 *
 * <p>What runs together reads whole records. A command that runs alone reads no value if it only looks at keys, as
 * {@code EXISTS} does. So if there is no memory for the records of several commands, each of them runs alone.
 *
 * <p>Made only when a read was not confirmed. Confined to the event loop.
 */
final class RepeatedReads implements SideRun.Task {
    /** Commands whose records are read together. */
    private static final int TOGETHER_MAX = 64;

    private static final byte[] NO_MEMORY = "-OOM ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ONE_BY_ONE = ("-" + Dispatcher.ONE_BY_ONE).getBytes(StandardCharsets.US_ASCII);

    private final EventLoopContext context;
    private final Session client;
    private final HeldReply held;
    private final ShownReads shown;
    private final ShownReads.Doubtful doubtful;
    /** Of the reads that have been run; null before the first of them, which are mostly all. */
    private byte @Nullable [] replies;

    private int togetherMax = TOGETHER_MAX;
    private int begun;
    private int end;

    private RepeatedReads(EventLoopContext context, Session client, HeldReply held, ShownReads shown) {
        this.context = context;
        this.client = client;
        this.held = held;
        this.shown = shown;
        this.doubtful = shown.doubtful();
    }

    /** Begins to run again what is doubtful in {@code held}, which is told. */
    static void begin(EventLoopContext context, Session client, HeldReply held, ShownReads shown) {
        client.state().unsettled.repeats(shown.group());
        new RepeatedReads(context, client, held, shown).beginNext();
    }

    private void beginNext() {
        begun = end;
        end = Math.min(doubtful.requests().size(), begun + togetherMax);
        SideRun run = new SideRun(context, client.peer(), shown.database(), shown.protocolVersion(), this);
        run.session().state().readLevel(shown.readLevel());
        run.session().state().staysOnLoop(true);
        // Not from within a turn's end, which goes over those that have something to send.
        context.loop.execute(run::begin);
    }

    private List<Request> requests() {
        return doubtful.requests().subList(begun, end);
    }

    @Override
    public Outcome run(Session session, ReplyWriter reply) {
        return replyCount() == 1
                ? context.dispatcher.run(session, requests().getFirst(), reply)
                : context.dispatcher.repeat(session, requests(), reply);
    }

    @Override
    public int replyCount() {
        return end - begun;
    }

    /** Whether one of the replies says so. */
    private static boolean has(byte[] replies, byte[] error) {
        for (int at = 0; at < replies.length; at = ReplyScanner.end(replies, at)) {
            if (Arrays.equals(replies, at, Math.min(replies.length, at + error.length), error, 0, error.length)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void answered(byte[] some) {
        if (replyCount() > 1 && (has(some, NO_MEMORY) || has(some, ONE_BY_ONE))) {
            togetherMax = 1;
            end = begun;
            beginNext();
            return;
        }
        byte[] before = replies;
        if (before == null) {
            replies = some;
        } else {
            byte[] all = Arrays.copyOf(before, before.length + some.length);
            System.arraycopy(some, 0, all, before.length, some.length);
            replies = all;
        }
        // Too much of it ends the connection.
        held.repeating(some.length);
        if (held.isDropped()) {
            return;
        }
        if (end < doubtful.requests().size()) {
            beginNext();
        } else {
            // What was shown of these keys meanwhile may be older than what they are now known to be.
            client.state().unsettled.repeats(shown.group());
            held.repeated(doubtful.replyIndexes(), Objects.requireNonNull(replies));
        }
    }
}
