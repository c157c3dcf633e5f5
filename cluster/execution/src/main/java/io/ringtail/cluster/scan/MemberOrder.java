package io.ringtail.cluster.scan;

import io.ringtail.engine.record.MemberKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The order in which the elements of a collection are stored: by the hashes of their names. Pure. */
public final class MemberOrder {
    private MemberOrder() {}

    static byte[][] sorted(List<byte[]> members) {
        byte[][] sorted = members.toArray(byte[][]::new);
        Arrays.sort(sorted, MemberOrder::compare);
        return sorted;
    }

    /** Some of sorted members: from a hash on, and behind the last from the first. */
    public static List<byte[]> from(byte[][] members, long fromHash, int wanted) {
        int begin = firstFrom(members, fromHash);
        int count = Math.min(wanted, members.length);
        List<byte[]> some = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            some.add(members[(begin + i) % members.length]);
        }
        return some;
    }

    /** The index of the first member of a hash or a greater one, unsigned. */
    static int firstFrom(byte[][] members, long fromHash) {
        int low = 0;
        int high = members.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(hash(members[middle]), fromHash) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static long hash(byte[] member) {
        return MemberKeys.hash(member, 0, member.length);
    }

    /** The order in which members lie in a set. */
    public static int compare(byte[] a, byte[] b) {
        int order = Long.compareUnsigned(hash(a), hash(b));
        return order != 0 ? order : Arrays.compareUnsigned(a, b);
    }
}
