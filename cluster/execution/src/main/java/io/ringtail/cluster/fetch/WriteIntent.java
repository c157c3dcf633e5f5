package io.ringtail.cluster.fetch;

import io.ringtail.engine.record.WriteKind;

/** What a client's current job, and the followers in its group, are going to write. Confined to the job's thread. */
public final class WriteIntent {
    private enum Access {
        READ,
        WRITE,
        /** Its changes have to get their versions from this node. */
        WRITE_HERE
    }

    private Access access = Access.READ;
    private WriteKind kind = WriteKind.ADDS;
    private int groupSize = 1;

    /**
     * @param mayWrite whether the job keeps writers out. Then it does not see what was read ahead without a lock
     * @param mustWriteHere whether its changes have to get their versions from this node
     */
    public void declare(boolean mayWrite, boolean mustWriteHere) {
        access = !mayWrite ? Access.READ : mustWriteHere ? Access.WRITE_HERE : Access.WRITE;
    }

    public boolean writes() {
        return access != Access.READ;
    }

    public boolean writesHere() {
        return access == Access.WRITE_HERE;
    }

    /** Says what the jobs do to the size of the stores, their scripts aside. */
    public void kind(WriteKind ofWrites) {
        kind = ofWrites;
    }

    public WriteKind kind() {
        return kind;
    }

    /** Says how many jobs commit together. */
    public void groupSize(int jobs) {
        groupSize = jobs;
    }

    public int groupSize() {
        return groupSize;
    }
}
