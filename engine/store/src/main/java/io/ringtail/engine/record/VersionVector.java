package io.ringtail.engine.record;

/**
 * Says which events are known: of each actor it names, all through one hybrid time. Two vectors unite actor by actor,
 * by the greater time.
 *
 * <p>Sorted by actor, unsigned, each actor once. Reusable and mutable; confined to one thread at a time.
 */
public sealed class VersionVector extends VersionList permits ActorCounts {
    /** Where an actor is, or, when it is not named, {@code -1 - index} of where it would be. */
    public int indexOf(long actor) {
        if (size() > 0 && actor(0) == actor) {
            return 0;
        }
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(actor(middle), actor);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Whether the event is known. */
    public boolean covers(long hlc, long actor) {
        int index = indexOf(actor);
        return index >= 0 && Long.compareUnsigned(hlc, hlc(index)) <= 0;
    }

    /** Makes all events of an actor through {@code hlc} known. */
    void raise(long actor, long hlc) {
        raise(actor, hlc, 0);
    }

    /** The later time brings its number. Two numbers of one time should be equal; if not, the greater one is kept. */
    void raise(long actor, long hlc, long number) {
        int index = indexOf(actor);
        if (index < 0) {
            insert(-1 - index, hlc, actor, number);
        } else if (Long.compareUnsigned(hlc, hlc(index)) > 0 || (hlc == hlc(index) && number > number(index))) {
            set(index, hlc, number);
        }
    }

    /** Adds an actor that is greater than all it names. */
    void append(long actor, long hlc) {
        insert(size(), hlc, actor, 0);
    }

    void merge(VersionVector other) {
        for (int i = 0; i < other.size(); i++) {
            raise(other.actor(i), other.hlc(i), other.number(i));
        }
    }

    /** The index of the greatest version it names; -1 when it is empty. */
    int greatest() {
        int greatest = -1;
        for (int i = 0; i < size(); i++) {
            if (greatest < 0 || compare(i, hlc(greatest), actor(greatest)) > 0) {
                greatest = i;
            }
        }
        return greatest;
    }

    /** The greatest time it names, unsigned; 0 when it is empty. */
    long maxHlc() {
        return size() == 0 ? 0 : hlc(size() == 1 ? 0 : greatest());
    }

    boolean isAllLaterThan(long hlc) {
        for (int i = 0; i < size(); i++) {
            if (Long.compareUnsigned(hlc(i), hlc) <= 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (int i = 0; i < size(); i++) {
            text.append(i == 0 ? "" : " ").append(describe(i));
        }
        return text.append('}').toString();
    }

    String describe(int index) {
        return Long.toUnsignedString(actor(index)) + ":" + Long.toUnsignedString(hlc(index));
    }
}
