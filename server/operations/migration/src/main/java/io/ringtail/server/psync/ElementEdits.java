package io.ringtail.server.psync;

import io.ringtail.server.changes.RangeElement;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Makes the commands that change a follower's copy of one key. Confined to the follower's thread. */
abstract class ElementEdits {

    /**
     * Adjacent elements that take the place of others. Those before and behind them are unchanged.
     *
     * @param rank how many elements the follower has before them
     * @param removed have no values
     * @param range all elements that the range has now. The new ones are {@code [from, to)}
     */
    record Hunk(long rank, List<RangeElement> removed, List<RangeElement> range, int from, int to) {
        List<RangeElement> added() {
            return range.subList(from, to);
        }

        /** Whether an added element has the key of a removed one. */
        boolean replaces(RangeElement added) {
            return Collections.binarySearch(removed, added, BY_KEY) >= 0;
        }

        /** The removed elements whose keys are not added again. */
        List<RangeElement> gone() {
            return removed.stream()
                    .filter(each -> Collections.binarySearch(added(), each, BY_KEY) < 0)
                    .toList();
        }
    }

    static final Comparator<RangeElement> BY_KEY = Comparator.comparing(RangeElement::key, Arrays::compareUnsigned);

    /** Those that are not sent yet. */
    final List<List<byte[]>> commands = new ArrayList<>();

    final byte[] key;

    ElementEdits(byte[] key) {
        this.key = key;
    }

    /** Returns false if no commands can make the change. The copy has to be built anew then. */
    abstract boolean apply(Hunk hunk) throws IOException;

    /** Hears the version of the key before each step. Returns false as {@link #apply} does. */
    boolean beginStep(long version) {
        return true;
    }

    /** Returns false if something was put off, so that another pass has to follow. */
    boolean endPass() {
        return true;
    }

    /** Whether the follower gets the element only in part. */
    boolean loses(RangeElement element) {
        return false;
    }

    final void emit(Object... words) {
        commands.add(RemoteServer.request(words));
    }

    /** For a command that takes any number of elements behind its key. It continues the last command if it can. */
    final void gather(String name, Object first, Object... others) {
        if (commands.isEmpty()
                || !Arrays.equals(commands.getLast().getFirst(), name.getBytes(StandardCharsets.US_ASCII))) {
            emit(name, key);
        }
        commands.getLast().addAll(RemoteServer.request(first));
        commands.getLast().addAll(RemoteServer.request(others));
    }
}
