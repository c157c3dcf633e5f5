package io.ringtail.cluster.fetch;

/** Where the reply of a client's current job stands among those of the turn. Confined to the job's thread. */
public final class ReplyPlace {
    private int index;
    private boolean mayBeShown;

    /**
     * @param ofReply a failed write is told there; negative when the job has no reply
     * @param mayShow whether the job may be answered from this node's data before other replicas confirm them
     */
    public void moveTo(int ofReply, boolean mayShow) {
        index = ofReply;
        mayBeShown = mayShow;
    }

    public void forbidShowing() {
        mayBeShown = false;
    }

    public int index() {
        return index;
    }

    public boolean mayBeShown() {
        return mayBeShown;
    }
}
