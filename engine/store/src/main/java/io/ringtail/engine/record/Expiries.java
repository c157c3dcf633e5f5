package io.ringtail.engine.record;

/**
 * When a sibling expires. There are several entries if {@code EXPIRE} was called at the same time on different nodes;
 * each entry has a time and the version of its call. Usually there is one, or none.
 *
 * <p>The latest time counts, and {@code PERSIST}, a time of 0, is later than any. So nobody who asked for a longer life
 * finds the value gone.
 *
 * <p>Sorted by version, greatest first, each once. Reusable and mutable; confined to one thread at a time.
 */
final class Expiries extends VersionList {
    long end(int index) {
        return number(index);
    }

    private static boolean isLater(long end, long other) {
        // One less makes 0, which is never, the greatest.
        return Long.compareUnsigned(end - 1, other - 1) > 0;
    }

    /** Adds an entry in its place; when its version is there already, of the two ends the later holds. */
    void add(long end, long hlc, long actor) {
        int at = 0;
        while (at < size() && compare(at, hlc, actor) > 0) {
            at++;
        }
        if (at < size() && hlc(at) == hlc && actor(at) == actor) {
            set(at, hlc, isLater(end, end(at)) ? end : end(at));
            return;
        }
        insert(at, hlc, actor, end);
    }

    /** Adds an entry that is older than all. */
    void append(long end, long hlc, long actor) {
        insert(size(), hlc, actor, end);
    }

    /** Keeps what both have, and what one has and the other does not know of. */
    void merge(Context known, Expiries other, Context otherKnown) {
        for (int i = size() - 1; i >= 0; i--) {
            if (otherKnown.knows(hlc(i), actor(i)) && other.find(hlc(i), actor(i)) < 0) {
                remove(i);
            }
        }
        for (int i = 0; i < other.size(); i++) {
            if (!known.knows(other.hlc(i), other.actor(i)) || find(other.hlc(i), other.actor(i)) >= 0) {
                add(other.end(i), other.hlc(i), other.actor(i));
            }
        }
    }

    /**
     * Merges with one that has none of these, but may know of them: whoever knows of an end knows of what ends, unless
     * its context was pruned.
     */
    void forgetKnown(Context otherKnown) {
        for (int i = size() - 1; i >= 0; i--) {
            if (otherKnown.knows(hlc(i), actor(i))) {
                remove(i);
            }
        }
    }

    /** The entry that holds; -1 when there is none. */
    int holding() {
        int holding = size() == 0 ? -1 : 0;
        for (int i = 1; i < size(); i++) {
            if (isLater(end(i), end(holding))) {
                holding = i;
            }
        }
        return holding;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < size(); i++) {
            text.append(" ends ").append(end(i)).append(" by ").append(Long.toUnsignedString(hlc(i))).append('@');
            text.append(Long.toUnsignedString(actor(i)));
        }
        return text.toString();
    }
}
