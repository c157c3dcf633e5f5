package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.ringtail.protocol.ReplyScanner;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The places among the replies of one turn that are kept for jobs which have left their pipeline. The replies go out
 * together when all gaps are filled, or earlier if they have grown large. Confined to the event loop.
 */
final class Gaps {

    private static final int EARLY_BYTES = 256 << 10;

    /**
     * @param repliesBefore and {@code offset} count only the replies that the pipeline has written itself
     * @param isSent false if the client has switched replies off
     */
    private record Gap(Job job, int repliesBefore, int offset, boolean isSent) {}

    /** Null where the reply has gone. */
    private final List<@Nullable Gap> gaps = new ArrayList<>(4);

    private int filled;
    private int answered;
    private int answeredBytes;
    private boolean hasMoved;
    /** Of the pipeline's own replies. */
    private int sentBytes;

    void add(Job job, int repliesBefore, int offset, boolean isSent) {
        gaps.add(new Gap(job, repliesBefore, offset, isSent));
    }

    private Gap gap(int index) {
        return Objects.requireNonNull(gaps.get(index));
    }

    /** Other replies have taken the place of some that the pipeline wrote. */
    void moved() {
        hasMoved = true;
    }

    /** Whether {@link #fill} has something to send. */
    boolean isDue() {
        while (answered < gaps.size() && gap(answered).job.state() == JobState.ANSWERED) {
            answeredBytes += gap(answered++).job.replySize();
        }
        return answered == gaps.size() || answeredBytes >= EARLY_BYTES;
    }

    /** The bytes of the jobs' replies that {@link #fill} takes next. */
    int dueBytes() {
        return answeredBytes;
    }

    boolean areFilled() {
        return filled == gaps.size();
    }

    /** Merges the replies up to the first job that is not answered. Reads {@code own} as far as that. */
    ByteBuf fill(ByteBuf own, ByteBufAllocator allocator) {
        if (hasMoved) {
            findOffsets(ByteBufUtil.getBytes(own));
        }
        ByteBuf out = HeldBuffers.of(own.readableBytes() + answeredBytes, allocator);
        for (; filled < answered; filled++) {
            Gap gap = gap(filled);
            gaps.set(filled, null);
            out.writeBytes(own, gap.offset - sentBytes);
            sentBytes = gap.offset;
            if (gap.isSent) {
                out.writeBytes(gap.job.replyArray(), gap.job.replyOffset(), gap.job.replySize());
            }
        }
        answeredBytes = 0;
        return areFilled() ? out.writeBytes(own) : out;
    }

    private void findOffsets(byte[] own) {
        hasMoved = false;
        int offset = 0;
        int passed = 0;
        for (int i = 0; i < gaps.size(); i++) {
            Gap gap = gap(i);
            for (; passed < gap.repliesBefore && offset < own.length; passed++) {
                offset = ReplyScanner.end(own, offset);
            }
            gaps.set(i, new Gap(gap.job, gap.repliesBefore, offset, gap.isSent));
        }
    }
}
