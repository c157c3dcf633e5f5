package io.ringtail.cluster.fetch;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.WriteKind;
import org.jspecify.annotations.Nullable;

/**
 * How the current job of a {@link ClientState} runs on this node. The followers in a group share the placement of the
 * first job. Confined to the thread that runs the job.
 */
public final class JobPlacement {
    private int replyIndex;
    private boolean showsReads;
    private boolean writes;
    private boolean writesHere;
    private ValuePart wanted = ValuePart.ALL;
    private WriteKind kind = WriteKind.ADDS;
    private int groupSize = 1;
    private boolean isPlaced;
    private boolean isLed;
    private boolean clears;
    private @Nullable ConsistencyLevel readLevel;

    /**
     * @param index of the job's reply in the turn: a failed write is told there. Negative when it has none
     * @param mayShowReads whether it may be answered from this node's data before other replicas confirm them
     */
    public void repliesAt(int index, boolean mayShowReads) {
        replyIndex = index;
        showsReads = mayShowReads;
    }

    public void showNoReads() {
        showsReads = false;
    }

    /**
     * @param mayWrite whether the job keeps writers out. Then it does not see what was read ahead without a lock
     * @param mustWriteHere whether its changes have to get their versions from this node
     */
    public void intend(boolean mayWrite, boolean mustWriteHere) {
        writes = mayWrite;
        writesHere = mustWriteHere;
    }

    /** Says how much of large values has to be fetched: all, none, or none if this node has them in memory. */
    public void want(ValuePart part) {
        wanted = part;
    }

    /** Says what the job and its followers do to the size of the stores, their scripts aside. */
    public void kind(WriteKind ofWrites) {
        kind = ofWrites;
    }

    /** Says how many jobs commit together. */
    public void groupSize(int jobs) {
        groupSize = jobs;
    }

    public int groupSize() {
        return groupSize;
    }

    void place() {
        isPlaced = true;
    }

    /** @param level to read at; null is the client's */
    public void lead(boolean locksAllSlots, @Nullable ConsistencyLevel level) {
        isLed = true;
        clears = locksAllSlots;
        readLevel = level;
    }

    void end() {
        isPlaced = false;
        groupSize = 1;
        isLed = false;
        clears = false;
        readLevel = null;
    }

    /** Whether it is settled that the job runs here, and its records have been asked for. */
    public boolean isPlaced() {
        return isPlaced;
    }

    /** Whether the job runs under locks that leaders have granted, and ends with an entry. */
    public boolean isLed() {
        return isLed;
    }

    /** Whether the job is led, and has the locks of all slots. */
    public boolean clears() {
        return clears;
    }

    public boolean writes() {
        return writes;
    }

    public boolean writesHere() {
        return writesHere;
    }

    public boolean showsReads() {
        return showsReads;
    }

    public int replyIndex() {
        return replyIndex;
    }

    public WriteKind kind() {
        return kind;
    }

    public ValuePart wanted() {
        return wanted;
    }

    @Nullable
    ConsistencyLevel readLevel() {
        return readLevel;
    }
}
