package io.ringtail.cluster.quorum;

import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one client's turn, for which its replies wait. Each write reports once: enough replicas have accepted
 * it, or it has failed. Messages that are on their way to other nodes count as writes. Confined to the loop.
 */
public final class WriteGroup {
    /** A write that failed, and the reply that has to say so. */
    public record FailedWrite(int replyIndex, Failure failure) {
        public String error() {
            return FailureTexts.of(failure);
        }
    }

    private final @Nullable AcceptanceListener acceptances;
    /** Where each step of the group's writes is to be noted; null, nearly always, is nowhere. */
    private @Nullable RequestTrace trace;

    private boolean isStep;
    private boolean isCommitted;
    private WriteKind kind = WriteKind.ADDS;
    private int pending;
    private @Nullable List<Runnable> beforeDone;
    private @Nullable Runnable whenDone;
    private @Nullable List<Runnable> alsoWhenDone;
    private @Nullable List<FailedWrite> failures;
    private List<AnswerAhead> answersAhead = List.of();

    /** Of a client that will not ask how many replicas have its writes. */
    public WriteGroup() {
        this(null);
    }

    /** @param acceptances told who accepts the writes, before and after the group has ended */
    public WriteGroup(@Nullable AcceptanceListener acceptances) {
        this.acceptances = acceptances;
    }

    public @Nullable AcceptanceListener acceptances() {
        return acceptances;
    }

    /** Says of which kind the writes and steps are that begin from now on. */
    public WriteGroup writes(WriteKind next) {
        kind = next;
        return this;
    }

    public WriteKind kind() {
        return kind;
    }

    public void trace(@Nullable RequestTrace of) {
        trace = of;
    }

    public @Nullable RequestTrace trace() {
        return trace;
    }

    /**
     * Begins a group of writes of the same client, in its turn or later. This group waits until {@link #endStep}.
     */
    public WriteGroup beginStep() {
        began();
        WriteGroup step = new WriteGroup(acceptances);
        step.trace = trace;
        step.isStep = true;
        step.kind = kind;
        return step;
    }

    /** A group of the same client for the records of a committed entry. They keep their versions. */
    public WriteGroup ofCommitted() {
        WriteGroup step = new WriteGroup(acceptances);
        step.trace = trace;
        step.isStep = true;
        step.isCommitted = true;
        return step;
    }

    boolean isCommitted() {
        return isCommitted;
    }

    /** @param write the write of the step that failed; null if the step went well */
    public void endStep(@Nullable FailedWrite write) {
        if (write == null) {
            ended();
        } else {
            failed(write.replyIndex, write.failure);
        }
    }

    /** Whether no reply waits for the log of the turn in which its writes begin. */
    boolean isStep() {
        return isStep;
    }

    public void began() {
        pending++;
    }

    public void ended() {
        pending--;
        if (pending > 0) {
            return;
        }
        List<Runnable> steps = beforeDone;
        if (steps != null) {
            beforeDone = null;
            began();
            try {
                steps.forEach(Runnable::run);
            } finally {
                ended();
            }
            return;
        }
        Runnable first = whenDone;
        List<Runnable> others = alsoWhenDone;
        whenDone = null;
        alsoWhenDone = null;
        try {
            if (first != null) {
                first.run();
            }
        } finally {
            Listeners.tell(others);
        }
    }

    public void failed(int replyIndex, Failure failure) {
        List<FailedWrite> known = failures;
        if (known == null) {
            known = new ArrayList<>();
            failures = known;
        }
        known.add(new FailedWrite(replyIndex, failure));
        ended();
    }

    /** Says which answers hold if this group ends well. */
    public void answersAhead(List<AnswerAhead> answers) {
        answersAhead = answers;
    }

    /** None unless the group waits for one entry and for nothing else, such as messages. */
    public List<AnswerAhead> answersAhead() {
        return pending == 1 && beforeDone == null && failures == null ? answersAhead : List.of();
    }

    public boolean isDone() {
        return pending == 0;
    }

    /** Runs a step when all have ended, or now if they have. What the step begins keeps the group from being done. */
    public void beforeDone(Runnable step) {
        if (beforeDone == null) {
            beforeDone = new ArrayList<>(2);
        }
        beforeDone.add(step);
        began();
        ended();
    }

    /** Has {@code listener} told when all have ended; not called when that is so already. */
    public void whenDone(Runnable listener) {
        if (whenDone == null) {
            whenDone = listener;
        } else {
            alsoWhenDone = alsoWhenDone == null ? new ArrayList<>(2) : alsoWhenDone;
            alsoWhenDone.add(listener);
        }
    }

    /** Those that failed. */
    public List<FailedWrite> failures() {
        List<FailedWrite> known = failures;
        return known == null ? List.of() : known;
    }
}
