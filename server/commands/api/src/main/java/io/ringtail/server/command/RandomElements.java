package io.ringtail.server.command;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.protocol.Request;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Elements of a collection chosen at random, for {@code SPOP}, {@code SRANDMEMBER} and {@code HRANDFIELD}. Pure. */
public final class RandomElements {
    /**
     * Elements looked at, from a random place on, for one that is to be random: the nearest alone would be found as much
     * more often as nothing is before it.
     */
    private static final int CANDIDATES = 16;
    /** Elements that one command takes out, all in one moment. */
    public static final int MAX_TAKEN = 1 << 16;

    /** Elements that one command answers when it may answer one twice. */
    private static final int MAX_REPEATED = 1 << 24;

    private RandomElements() {}

    /** The names of random elements, each once: as many as wanted, or all. */
    public static List<byte[]> choose(OpenCollection collection, long wanted, boolean toChange) {
        List<byte[]> near = collection.isLarge()
                ? new ArrayList<>(collection.some(candidates(wanted), toChange))
                : collection.namesAt(indexes(wanted, (int) collection.size()));
        int count = (int) Math.min(wanted, near.size());
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (int i = 0; i < count; i++) {
            int other = random.nextInt(i, near.size());
            byte[] chosen = near.set(other, near.get(i));
            near.set(i, chosen);
        }
        return near.subList(0, count);
    }

    /** Different indexes below a size, by Floyd's sampling: all subsets are equally likely. */
    private static BitSet indexes(long wanted, int size) {
        BitSet indexes = new BitSet(size);
        for (int last = (int) Math.max(0, size - wanted); last < size; last++) {
            int index = ThreadLocalRandom.current().nextInt(last + 1);
            indexes.set(indexes.get(index) ? last : index);
        }
        return indexes;
    }

    /** @param what names the elements in the error */
    public static void checkRepeated(long count, String what) {
        if (count > MAX_REPEATED) {
            throw new CommandFailure("ERR at most " + MAX_REPEATED + " " + what + " are answered at a time");
        }
    }

    private static int candidates(long wanted) {
        return (int) Math.min(wanted, Integer.MAX_VALUE - CANDIDATES) + CANDIDATES;
    }

    /** How many elements a command looks at that {@linkplain CommandFlag#PICKS picks} some. */
    public static int wanted(Command command, Request request) {
        boolean pops = command.has(CommandFlag.WRITE);
        boolean several = request.count() > 2;
        if (several && !Numbers.isLong(request.array(), request.offset(2), request.size(2))) {
            return 0;
        }
        long wanted = several ? Math.abs(Numbers.parseLong(request.array(), request.offset(2), request.size(2))) : 1;
        return candidates(Math.clamp(wanted, 0, pops ? MAX_TAKEN + 1 : Integer.MAX_VALUE));
    }
}
