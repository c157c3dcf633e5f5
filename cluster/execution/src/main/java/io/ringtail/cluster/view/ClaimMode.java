package io.ringtail.cluster.view;

/** How a job claims a key, or all keys. The modes are those of a lock manager with two levels. */
enum ClaimMode {
    /** On all keys: a short job waits to write some key. */
    INTENT,
    /** A long job reads the key. On all keys: a long job has claims on single keys. */
    READ,
    /** A short job is to write. The exclusive section keeps such jobs apart, so they share the claim. */
    SHORT_WRITE,
    /** A long job writes. */
    WRITE;

    boolean isShort() {
        return this == INTENT || this == SHORT_WRITE;
    }

    boolean excludes(ClaimMode other) {
        return this == WRITE || other == WRITE || (this != other && this != INTENT && other != INTENT);
    }

    /** The weakest mode that allows what both allow. */
    ClaimMode and(ClaimMode other) {
        if (this == other || other == INTENT) {
            return this;
        }
        return this == INTENT ? other : WRITE;
    }

    /** What the claim becomes when its job turns out to be long. */
    ClaimMode ofLongJob() {
        return this == INTENT || this == READ ? READ : WRITE;
    }
}
