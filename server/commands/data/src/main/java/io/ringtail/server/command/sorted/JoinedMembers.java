package io.ringtail.server.command.sorted;

import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.ShortBytes;
import io.ringtail.engine.tree.PrefixSort;
import io.ringtail.server.command.ScratchMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members of a join so far, with their scores. They are kept in the order of their hashes, in which the inputs are
 * read too, so each input is merged in by one pass: a merge join. Made for one command; confined to its thread.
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

        private int compareHash(Member other) {
            return Integer.compareUnsigned(hash, other.hash);
        }

        private int compareName(Member other) {
            return ShortBytes.compare(array, offset, size, other.array, other.offset, other.size);
        }
    }

    private static final Comparator<Member> BY_HASH = (a, b) -> a.hash == b.hash ? a.compareName(b) : a.compareHash(b);

    private final ScratchMemory memory;
    private final List<Member> all;

    /** Those of earlier inputs, which come first in {@link #all}. */
    private int mergedCount;

    /** Of the first member whose hash is not below the last that the input has named. */
    private int position;

    JoinedMembers(ScratchMemory memory, int expectedCount) {
        this.memory = memory;
        all = new ArrayList<>(expectedCount);
    }

    List<Member> all() {
        return all;
    }

    /** Finds a member among those of earlier inputs. The hashes that one input asks for must not descend. */
    @Nullable
    Member find(Member named) {
        assert position == 0 || all.get(position - 1).compareHash(named) < 0;
        while (position < mergedCount && all.get(position).compareHash(named) < 0) {
            position++;
        }
        if (position == mergedCount || all.get(position).hash != named.hash) {
            return null;
        }
        if (all.get(position).compareName(named) == 0) {
            return all.get(position);
        }
        // Clients can choose many names with one hash.
        int index = Collections.binarySearch(all.subList(0, mergedCount), named, BY_HASH);
        return index < 0 ? null : all.get(index);
    }

    /** Adds a copy of a member that it has not. */
    void add(Member named, double score) {
        byte[] name = memory.keep(Arrays.copyOfRange(named.array, named.offset, named.offset + named.size));
        Member added = new Member().set(named.hash, name, 0, name.length);
        added.score = score;
        all.add(added);
    }

    /** Follows the members that an input has added. */
    void endInput() {
        // The list has two runs, which the sort finds and merges.
        all.sort(BY_HASH);
        beginInput();
    }

    private void beginInput() {
        mergedCount = all.size();
        position = 0;
    }

    /** Keeps either the members that are found or the others. Afterwards none counts as found. */
    void keep(boolean found) {
        all.removeIf(member -> member.isFound != found);
        all.forEach(member -> member.isFound = false);
        beginInput();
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
