package io.ringtail.server.job;

import io.ringtail.cluster.fetch.EarlierOperations;
import io.ringtail.server.session.Parts;

/**
 * Where a {@link Job} stands. No state but {@link #ANSWERED} has written a reply or changed anything. Immutable.
 *
 * <pre>
 *   ANSWERED ─ begin ─▶ READY ─ stopAt ─▶ Wait, InParts, Blocked ─ goOn ─▶ READY
 *                         │                  │ FOR_WORKER ─ goToWorker ─▶ ON_WORKER ─ stopAt ─▶ …
 *                         └─ stopAt ─▶ ForOwner ─ leavePipeline ─▶ AT_OWNER ─ end ─▶ ANSWERED
 * </pre>
 */
public sealed interface JobState {
    JobState READY = Stage.READY;
    JobState ANSWERED = Stage.ANSWERED;

    /** The job is with somebody who runs it, or is over. */
    enum Stage implements JobState {
        READY,
        ON_WORKER,
        /** It has left its pipeline, and runs in a group at the owner of its slot. */
        AT_OWNER,
        ANSWERED
    }

    /** The job stays the head of its pipeline, and runs again when something has happened. */
    enum Wait implements JobState {
        /** All earlier replies of its pipeline have to go out. */
        BEHIND,
        /** Records, locks, replicas or a script's thread {@linkplain Job#resume resume} it. */
        CALLBACK,
        /** Long jobs have its keys or a thread, or a spill is being merged. It is woken in the order of its age. */
        IN_LINE,
        /** A moment has to pass, or {@code CLIENT PAUSE} has to end. */
        POSTPONED,
        /** It writes, and the {@link WriteGate} is closed; or its user is over its rate. */
        THROTTLED,
        /** It needs a thread that may wait for the disk. */
        FOR_WORKER
    }

    /**
     * It has to leave its pipeline for a queue.
     *
     * @param awaited what has to end before it is sent there
     */
    record ForOwner(Destination destination, EarlierOperations awaited) implements JobState {}

    /** Its parts run in its place. */
    record InParts(Parts parts) implements JobState {}

    /** Its client waits for elements, unless a first try finds some. */
    sealed interface Blocked extends JobState {
        /** It has looked, and found none. */
        record Tried() implements Blocked {}

        /** The try gets a pipeline of its own. */
        record Untried() implements Blocked {}

        /** The try follows the earlier jobs of its client in a lane, as any write does. */
        record TryInLane(ForOwner route) implements Blocked {}
    }

    /** The first job of a group cannot run there, and goes back to its sender. */
    enum HandedBack implements JobState {
        /** This node is not the owner of its slot. */
        MOVED,
        /** It has no leader, and needs several locks. */
        FOR_PARTS
    }

    /** Whether a job that was woken in line keeps what it was given. Other waits would hold up that line. */
    default boolean keepsClaims() {
        return this == Wait.CALLBACK || this == Wait.IN_LINE || this == Wait.FOR_WORKER;
    }
}
