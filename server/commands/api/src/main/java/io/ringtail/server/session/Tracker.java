package io.ringtail.server.session;

import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * What a client has asked for with {@code CLIENT TRACKING ON}. The client's commands change it; the threads that
 * invalidate keys read it.
 */
public final class Tracker {
    public enum Mode {
        /** Every key that the client reads. */
        READS,
        OPTIN,
        OPTOUT,
        BCAST
    }

    public final Session session;

    /** Of {@link Mode#BCAST}; in other modes only the empty one. */
    public final NavigableSet<String> prefixes = new ConcurrentSkipListSet<>();

    public volatile Mode mode = Mode.READS;

    /** The id of the client that is told; 0 for this one. */
    public volatile long redirect;

    public volatile boolean isRedirectBroken;
    public volatile boolean noLoop;

    /** Whether the other nodes send their changes. The client's commands wait until they do. */
    public volatile boolean isKnown;

    /** Whether {@code CLIENT CACHING} has made an exception of the next command. */
    private boolean excepts;

    /** Whether the keys that the current command reads are remembered. */
    private boolean remembers;

    /** Whether invalidations wait for the reply to the current command, which may hold what they invalidate. */
    private boolean holdsBack;

    public Tracker(Session session) {
        this.session = session;
    }

    /** {@code CLIENT CACHING} makes an exception of the next command. */
    public void excepts(boolean isSo) {
        excepts = isSo;
    }

    public boolean excepts() {
        return excepts;
    }

    /** A command begins, and uses up the exception. */
    public void beginCommand(boolean remembersKeys) {
        remembers = remembersKeys;
        excepts = false;
    }

    public boolean remembers() {
        return remembers;
    }

    public void holdsBack(boolean isSo) {
        holdsBack = isSo;
    }

    public boolean holdsBack() {
        return holdsBack;
    }
}
