package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.Request;
import io.ringtail.server.job.Job;
import io.ringtail.server.session.Caller;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one client's turn that were answered from this node's data. They are kept so that those can run again
 * that other replicas do not confirm.
 *
 * <p>Made for a turn that has such commands, and reused when its replies are sent. Confined to the event loop.
 */
public final class ShownReads {
    /** Bytes of requests of one turn; reads beyond are not shown before they are confirmed. */
    private static final int MAX_BYTES = 1 << 20;

    private final MessageWriter requests = new MessageWriter();
    private int[] replyIndexes = new int[16];
    private int[] offsets = new int[16];
    private int count;
    private Showings showings = Showings.NONE;
    private boolean areProxied;
    private @Nullable Caller caller;
    private @Nullable ConsistencyLevel readLevel;
    private @Nullable ReadGroup group;

    /** Starts with none. */
    void begin(Caller of, @Nullable ConsistencyLevel level, Showings showingsLeft) {
        showings = showingsLeft;
        caller = of;
        readLevel = level;
        requests.beginBare();
        count = 0;
        group = null;
    }

    /** Whether a read can be kept with those that are here: what it depends on is kept once for all of them. */
    boolean takes(Caller of, @Nullable ConsistencyLevel level) {
        return requests.size() < MAX_BYTES && of == caller && level == readLevel;
    }

    void add(Job read, int replyIndex) {
        areProxied = read.findings().has(Finding.PROXIED);
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
            replyIndexes = Arrays.copyOf(replyIndexes, 2 * count);
        }
        offsets[count] = requests.size();
        replyIndexes[count++] = replyIndex;
        write(read.request());
    }

    /**
     * All arguments in one piece, as they stand in what the client sent, with what is between them: most are short, and
     * a copy of each would cost more.
     */
    private void write(Request request) {
        int arguments = request.count();
        int begin = request.offset(0);
        int end = request.offset(arguments - 1) + request.size(arguments - 1);
        requests.writeVarint(arguments);
        for (int i = 0; i < arguments; i++) {
            requests.writeVarint(request.offset(i) - begin).writeVarint(request.size(i));
        }
        requests.writeRaw(request.array(), begin, end - begin);
    }

    private Request read(int offset, int size) {
        MessageReader in = new MessageReader().wrap(requests.bytes(), offset, size);
        int arguments = in.readVarint(size);
        int[] offsets = new int[arguments];
        int[] sizes = new int[arguments];
        for (int i = 0; i < arguments; i++) {
            offsets[i] = in.readVarint(size);
            sizes[i] = in.readVarint(size);
        }
        int begin = offset + size - in.remaining();
        return Request.over(Arrays.copyOfRange(requests.bytes(), begin, offset + size), offsets, sizes);
    }

    /** The turn has ended: these are the reads that its replies wait for. */
    void group(ReadGroup ofTurn) {
        group = ofTurn;
    }

    ReadGroup group() {
        return Objects.requireNonNull(group, "the turn of these reads goes on");
    }

    int bytes() {
        return requests.size();
    }

    /** How often the repeated reads may be shown. A write that has overtaken them is here by then, as a rule. */
    public Showings showingsOfRepeat() {
        return showings.after(group());
    }

    /** Tells the job that repeats one of these reads what its earlier runs have found out. */
    public void inform(Job repeated) {
        if (areProxied) {
            repeated.findings().note(Finding.PROXIED);
        }
        if (!showingsOfRepeat().areLeft() && group().isOnlyOvertaken()) {
            repeated.findings().note(Finding.OUTRUN);
        }
    }

    public Caller caller() {
        return Objects.requireNonNull(caller);
    }

    public @Nullable ConsistencyLevel readLevel() {
        return readLevel;
    }

    /** The commands that have to be run again, in order. */
    public List<Request> doubtful() {
        BitSet indexes = group().doubtfulReplies();
        List<Request> doubtful = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (indexes.get(replyIndexes[i])) {
                int end = i + 1 < count ? offsets[i + 1] : requests.size();
                doubtful.add(read(offsets[i], end - offsets[i]));
            }
        }
        return doubtful;
    }
}
