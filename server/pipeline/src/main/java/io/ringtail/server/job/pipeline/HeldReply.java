package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.protocol.ReplyScanner;
import io.ringtail.server.job.Job;
import io.ringtail.server.metrics.ErrorCounts.Access;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one pipeline in one turn, while they wait. They go out when the log is durable enough, replicas have
 * accepted what the turn wrote and confirmed what it read, and the jobs that have left are answered. Confined to the
 * event loop; owns the buffer until it is taken.
 */
final class HeldReply implements HeldTurn.Waiter {

    /** Whose replies they are. */
    interface Owner {
        /** It may be that the replies can go now. */
        void heldChanged();

        /** The encoded reply at {@code offset} goes out in the place of one that was made first. */
        void heldReplaced(Access access, byte[] reply, int offset);
    }

    private enum Stage {
        WAITING,
        /** Reads that replicas have not confirmed are running again. */
        REPEATING,
        /** The pipeline's own replies are final. */
        SETTLED,
        GONE
    }

    private final Owner owner;
    private final int replyCount;
    private final @Nullable WriteGroup writes;
    private final @Nullable ShownReads shown;
    private final @Nullable Gaps gaps;
    private final int bytes;
    private ByteBuf out;
    private Stage stage = Stage.WAITING;
    /** How many of the log and of those who have asked for a hold it still waits for. */
    private int holds;

    private @Nullable String refusal;
    /** By index, the replies that take the place of those made first; null as long as there are none. */
    private @Nullable ByteBuf @Nullable [] replaced;

    /**
     * @param replyCount in {@code out}
     * @param writes that have to end first
     * @param shown reads that have to be confirmed first
     */
    HeldReply(
            Owner owner,
            ByteBuf out,
            int replyCount,
            @Nullable WriteGroup writes,
            @Nullable ShownReads shown,
            @Nullable Gaps gaps) {
        this.owner = owner;
        this.out = out;
        this.replyCount = replyCount;
        this.writes = writes;
        this.shown = shown;
        this.gaps = gaps;
        bytes = out.readableBytes() + (shown == null ? 0 : shown.bytes());
        if (writes != null && !writes.isDone()) {
            writes.whenDone(owner::heldChanged);
        }
        if (shown != null && !shown.group().isDone()) {
            shown.group().whenDone(owner::heldChanged);
        }
    }

    /** What it occupied when it was made. */
    int bytes() {
        return bytes;
    }

    /** Keeps the replies until {@link #durable} or {@link #refuseHeld} is called. */
    void hold() {
        holds++;
    }

    @Override
    public void durable() {
        holds--;
        owner.heldChanged();
    }

    @Override
    public void refuseHeld(String error) {
        refusal = error;
        if (shown != null) {
            // Its reads will not be repeated, and the job of a gap may be waiting for that.
            shown.group().repeated();
        }
        durable();
    }

    /** Whether its owner has something to do with it: to send it, or to repeat its reads. */
    boolean isDue() {
        return isReady() || (shown != null && shown.group().isDone());
    }

    boolean isReady() {
        boolean areOwnReady = stage == Stage.SETTLED
                || (holds == 0
                        && (refusal != null
                                || (isWritten()
                                        && (shown == null || shown.group().isSettled()))));
        return areOwnReady && (gaps == null || gaps.isDue());
    }

    private boolean isWritten() {
        return writes == null || writes.isDone();
    }

    /** The reads that have to run again now, nothing else being waited for; null when there are none. Once. */
    @Nullable
    ShownReads toRepeat() {
        if (shown == null
                || stage != Stage.WAITING
                || holds > 0
                || refusal != null
                || !isWritten()
                || !shown.group().isDone()
                || shown.group().isSettled()) {
            return null;
        }
        stage = Stage.REPEATING;
        return shown;
    }

    /** Puts replies, one after the other, in the place of those of these indexes. */
    void repeated(int[] replyIndexes, byte[] replies) {
        @Nullable ByteBuf[] byIndex = new ByteBuf[replyCount];
        int at = 0;
        for (int index : replyIndexes) {
            int end = ReplyScanner.end(replies, at);
            byIndex[index] = Unpooled.wrappedBuffer(replies, at, end - at);
            at = end;
        }
        replaced = byIndex;
        if (shown != null) {
            shown.group().repeated();
        }
        owner.heldChanged();
    }

    @Nullable
    ShownReads shown() {
        return shown;
    }

    /** The bytes of other jobs' replies that {@link #take} gives next. */
    int gapBytes() {
        return gaps == null ? 0 : gaps.dueBytes();
    }

    /** Whether all of it has been taken or dropped. */
    boolean isGone() {
        return stage == Stage.GONE;
    }

    void drop() {
        stage = Stage.GONE;
        out.release();
    }

    /** What can be sent now, which is the caller's. Only if it {@linkplain #isReady is ready}. */
    ByteBuf take(ByteBufAllocator allocator) {
        if (stage != Stage.SETTLED) {
            settle(allocator);
        }
        if (gaps == null) {
            stage = Stage.GONE;
            return out;
        }
        ByteBuf merged = gaps.fill(out, allocator);
        if (gaps.areFilled()) {
            drop();
        }
        return merged;
    }

    /** Puts errors where writes have failed, and the replies of repeated reads. */
    private void settle(ByteBufAllocator allocator) {
        stage = Stage.SETTLED;
        if (shown != null) {
            // Whatever else is heard of them.
            shown.group().repeated();
        }
        List<WriteGroup.FailedWrite> failures = writes == null ? List.of() : writes.failures();
        if (refusal == null && replaced == null && failures.isEmpty()) {
            return;
        }
        ByteBuf first = out;
        out = refusal == null ? replace(failures, allocator) : refuseAll(Job.errorReply(refusal), allocator);
        first.release();
        if (gaps != null) {
            gaps.moved();
        }
    }

    private ByteBuf refuseAll(byte[] line, ByteBufAllocator allocator) {
        ByteBuf errors = allocator.buffer();
        for (int i = 0; i < replyCount; i++) {
            errors.writeBytes(line);
            owner.heldReplaced(Access.WRITE, line, 0);
        }
        return errors;
    }

    private ByteBuf replace(List<WriteGroup.FailedWrite> failures, ByteBufAllocator allocator) {
        @Nullable ByteBuf[] others = replaced == null ? new ByteBuf[replyCount] : replaced;
        BitSet failed = new BitSet();
        for (WriteGroup.FailedWrite failure : failures) {
            if (failure.replyIndex() >= 0 && failure.replyIndex() < replyCount) {
                others[failure.replyIndex()] = Unpooled.wrappedBuffer(Job.errorReply(failure.error()));
                failed.set(failure.replyIndex());
            }
        }
        if (replyCount == 1 && others[0] != null) {
            tellReplaced(out, others[0], failed.get(0));
            return others[0];
        }
        byte[] replies = ByteBufUtil.getBytes(out);
        ByteBuf made = allocator.buffer(replies.length + 128);
        int at = 0;
        for (int index = 0; at < replies.length; index++) {
            int end = ReplyScanner.end(replies, at);
            ByteBuf other = index < others.length ? others[index] : null;
            if (other == null) {
                made.writeBytes(replies, at, end - at);
            } else {
                tellReplaced(Unpooled.wrappedBuffer(replies, at, end - at), other, failed.get(index));
                made.writeBytes(other);
            }
            at = end;
        }
        return made;
    }

    /** A read that is repeated may meet the same error again, which is counted already. */
    private void tellReplaced(ByteBuf first, ByteBuf other, boolean isWrite) {
        if (other.getByte(0) == '-' && !ByteBufUtil.equals(first, other)) {
            owner.heldReplaced(isWrite ? Access.WRITE : Access.READ, other.array(), other.arrayOffset());
        }
    }
}
