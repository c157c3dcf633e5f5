package io.ringtail.server.job;

/** Who has made a job. That decides whether statistics see it, and whether {@code CLIENT PAUSE} holds it up. */
public enum Origin {
    /** A client has sent it, or it is a part of what a client has sent. */
    CLIENT,
    /** A client's job that has left its pipeline, here or at another member. It has passed the check for a pause. */
    ADMITTED,
    /** The slow log gets the whole command, of which this job is a part or the first try. */
    TRY,
    /** The command has run before, and was counted then. */
    RETRY,
    /** The server changes keys by itself, as in eviction. */
    SERVER,
    /** The server looks at itself. A pause does not blind those who watch. */
    WATCHER;

    public boolean isCounted() {
        return this == CLIENT || this == ADMITTED || this == TRY;
    }

    public boolean isLoggedIfSlow() {
        return this == CLIENT || this == ADMITTED;
    }

    public boolean heedsPause() {
        return this != WATCHER && this != ADMITTED;
    }
}
