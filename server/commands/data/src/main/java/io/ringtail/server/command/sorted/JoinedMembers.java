package io.ringtail.server.command.sorted;

import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.tree.PrefixSort;
import io.ringtail.server.command.ScratchMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a merge join so far, with their scores. They are in the order of their hashes, as each input is. So
 * one pass over an input finds all its members here. Made for one command; confined to its thread.
 */
final class JoinedMembers {
    static final class Member {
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

        private int compareName(Member other) {
            return Arrays.compareUnsigned(
                    array, offset, offset + size, other.array, other.offset, other.offset + other.size);
        }

        private int compareStored(Member other) {
            return hash == other.hash ? compareName(other) : Integer.compareUnsigned(hash, other.hash);
        }
    }

    private final ScratchMemory memory;
    private final List<Member> all;
    /** So many members are from earlier inputs. */
    private int earlierCount;
    /** The members before this index have lesser hashes than the rest of the input. */
    private int next;

    JoinedMembers(ScratchMemory memory, int expectedCount) {
        this.memory = memory;
        all = new ArrayList<>(expectedCount);
    }

    List<Member> all() {
        return all;
    }

    /** Begins a pass over an input. The members of two inputs are two ordered runs, which the sort only merges. */
    void beginInput() {
        all.sort(Member::compareStored);
        earlierCount = all.size();
        next = 0;
    }

    /** Finds a member of the input among those of earlier inputs. The hashes of one pass must not descend. */
    @Nullable
    Member find(Member named) {
        while (next < earlierCount && Integer.compareUnsigned(all.get(next).hash, named.hash) < 0) {
            next++;
        }
        if (next == earlierCount || all.get(next).hash != named.hash) {
            return null;
        }
        if (all.get(next).compareName(named) == 0) {
            return all.get(next);
        }
        // Clients can choose many names with one hash, and a plain set has those in another order.
        int index = Collections.binarySearch(all.subList(0, earlierCount), named, Member::compareStored);
        return index < 0 ? null : all.get(index);
    }

    /** Adds a copy of a member that it has not. */
    void add(Member named, double score) {
        byte[] name = memory.keep(Arrays.copyOfRange(named.array, named.offset, named.offset + named.size));
        Member added = new Member().set(named.hash, name, 0, name.length);
        added.score = score;
        all.add(added);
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
                (a, b) -> a.score < b.score ? -1 : a.score > b.score ? 1 : a.compareName(b));
        return all;
    }
}
