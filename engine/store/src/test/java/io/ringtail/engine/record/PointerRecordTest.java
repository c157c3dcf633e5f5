package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PointerRecordTest {
    private static final long ONE = 1;
    private static final long OTHER = 2;
    private static final byte[] MEMBER = {'m'};

    private static Key key(String name) {
        return new Key().set(3, name.getBytes(StandardCharsets.UTF_8));
    }

    private static Record changed(Record before, long hlc, long actor, ElementChanges changes, boolean begins) {
        Record after = before.isEmpty() ? new Record() : new Record().copyOf(before);
        return after.changeElements(hlc, actor, changes, new Context().of(before), begins, 0)
                .detach();
    }

    private static ElementChanges pointing(Key inode, long madeAtHlc) {
        return new ElementChanges().point(CollectionType.SET, Inodes.pointer(inode, madeAtHlc));
    }

    private static void assertMergePointsTo(Record one, Record other, Key inode) {
        for (Record merged : List.of(
                new Record().copyOf(one).merge(other),
                new Record().copyOf(other).merge(one))) {
            Record decoded = new Record().wrap(Arrays.copyOf(merged.encoded(), merged.size()), 0, merged.size());
            assertThat(Inodes.pointsTo(decoded, inode)).isTrue();
            assertThat(decoded.collectionType()).isEqualTo(CollectionType.SET);
        }
    }

    @ParameterizedTest
    @CsvSource({"{a}, true", "long name{a}b}, true", "{}{a}, false", "{ab, false", "a}, false", "plain, false"})
    void onlyANameWhoseInodeHasItsSlotSuits(String name, boolean suits) {
        Key inode = Inodes.key(key(name), 1);
        assertThat(Inodes.suit(key(name))).isEqualTo(suits);
        assertThat(inode.slot() == key(name).slot()).isEqualTo(suits);
        assertThat(Inodes.isBackPointer(Inodes.backPointerKey(inode))).isTrue();
        assertThat(Inodes.isBackPointer(inode)).isFalse();
    }

    @Test
    void aLaterWriteThatHasNotSeenThePointerDoesNotHideIt() {
        ElementChanges adding = new ElementChanges().begin(CollectionType.SET);
        adding.put(MEMBER, 0, 1, MEMBER, 0, 0, 0, false);
        Record small = changed(new Record(), 10, ONE, adding, true);
        Key inode = Inodes.key(key("{a}"), 1);
        assertMergePointsTo(
                changed(small, 20, ONE, pointing(inode, 20), true), changed(small, 30, OTHER, adding, false), inode);
    }

    @Test
    void aLaterChangeOfTheOldInodeDoesNotUndoARename() {
        Key old = Inodes.key(key("{a}live"), 1);
        Key renamed = Inodes.key(key("{a}next"), 1);
        Record first = changed(new Record(), 10, ONE, pointing(old, 10), true);
        assertMergePointsTo(
                changed(first, 20, ONE, pointing(renamed, 20), true),
                changed(first, 30, OTHER, pointing(old, 10), false),
                renamed);
    }
}
