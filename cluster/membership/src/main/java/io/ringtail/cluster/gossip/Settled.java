package io.ringtail.cluster.gossip;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;

/**
 * How far a node's books are closed, and how far it holds all that other replicas hold; what the words mean is
 * {@code cluster.settle}'s. Immutable.
 *
 * @param closed a hybrid time; 0 is never, as with the next
 * @param whole a hybrid time
 * @param wholeEpoch of the topology that {@code whole} was found by
 * @param cleanEpoch of the last topology by which it held nothing of the partitions that it was going to be given; 0
 * when there was none
 * @param horizon the hybrid time through which its disk knows that all members have been whole
 */
public record Settled(long closed, long whole, long wholeEpoch, long cleanEpoch, long horizon) {
    public static final Settled NOTHING = new Settled(0, 0, 0, 0);

    /** Bytes it takes at most. */
    static final int SIZE_LIMIT = 5 * Numbers.SIZE_LIMIT;

    public Settled(long closed, long whole, long wholeEpoch, long cleanEpoch) {
        this(closed, whole, wholeEpoch, cleanEpoch, 0);
    }

    void write(MessageWriter out, int version) {
        Numbers.write(out, closed);
        Numbers.write(out, whole);
        Numbers.write(out, wholeEpoch);
        Numbers.write(out, cleanEpoch);
        if (version >= ProtocolVersion.HORIZONS) {
            Numbers.write(out, horizon);
        }
    }

    /**
     * @throws io.ringtail.cluster.message.MalformedMessageException when it is anything else than what {@link #write}
     * wrote
     */
    static Settled read(MessageReader in, int version) {
        return new Settled(Numbers.read(in), Numbers.read(in), Numbers.read(in), Numbers.read(in),
                version >= ProtocolVersion.HORIZONS ? Numbers.read(in) : 0);
    }

    public Settled withClean(long epoch) {
        return new Settled(closed, whole, wholeEpoch, epoch, horizon);
    }

    public Settled withHorizon(long hlc) {
        return new Settled(closed, whole, wholeEpoch, cleanEpoch, hlc);
    }

    public Settled {
        if ((closed | whole | wholeEpoch | cleanEpoch | horizon) < 0) {
            throw new IllegalArgumentException("one of " + closed + ", " + whole + ", " + wholeEpoch + ", " + cleanEpoch
                    + ", " + horizon + " is negative");
        }
    }
}
