package io.ringtail.server.command.sorted;

import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.tree.PrefixSort;
import io.ringtail.server.command.ScratchMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of a join so far, with their scores. Made for one command; confined to its thread. */
final class JoinedMembers {
    /** Clients can choose names with one hash. A map stays fast with them because members are comparable. */
    static final class Member implements Comparable<Member> {
        private static final byte[] NO_NAME = {};

        double score;

        /** Whether the input that is being read has it. */
        boolean isFound;

        private int hash;
        private byte[] array = NO_NAME;
        private int offset;
        private int size;

        /** @param ofName the upper half of the name's {@link MemberKeys#hash} */
        Member set(int ofName, byte[] name, int nameOffset, int nameSize) {
            hash = ofName;
            array = name;
            offset = nameOffset;
            size = nameSize;
            return this;
        }

        /** Only for a member that was added. */
        byte[] name() {
            return array;
        }

        @Override
        public int compareTo(Member other) {
            return Arrays.compareUnsigned(
                    array, offset, offset + size, other.array, other.offset, other.offset + other.size);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Member member && compareTo(member) == 0;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    private final ScratchMemory memory;
    private final List<Member> all;
    private final Map<Member, Member> byName;

    JoinedMembers(ScratchMemory memory, int expectedCount) {
        this.memory = memory;
        all = new ArrayList<>(expectedCount);
        byName = HashMap.newHashMap(expectedCount);
    }

    List<Member> all() {
        return all;
    }

    /** It may also find a member that is not {@linkplain #keep kept}. */
    @Nullable
    Member find(Member named) {
        return byName.get(named);
    }

    /** Adds a copy of a member that it has not. */
    void add(Member named, double score) {
        byte[] name = memory.keep(Arrays.copyOfRange(named.array, named.offset, named.offset + named.size));
        Member added = new Member().set(named.hash, name, 0, name.length);
        added.score = score;
        all.add(added);
        byName.put(added, added);
    }

    /** Keeps either the members that are found or the others. Afterwards none counts as found. */
    void keep(boolean found) {
        all.removeIf(member -> member.isFound != found);
        all.forEach(member -> member.isFound = false);
    }

    /** In the order of a sorted set, where both zeros are equal. */
    List<Member> sorted() {
        PrefixSort.sort(
                all,
                member -> PrefixSort.prefixOf(member.score),
                (a, b) -> a.score < b.score ? -1 : a.score > b.score ? 1 : a.compareTo(b));
        return all;
    }
}
