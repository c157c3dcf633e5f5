package io.ringtail.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checkers of large collections and their inodes, on states that the test makes up. */
class CollectionCheckersTest {
    private static final List<InodeState.Pointer> POINTER = List.of(new InodeState.Pointer("key", "inode", false));

    @ParameterizedTest
    @CsvSource({
        "2 e1 e2 0  1 e1, 0",
        "WRONGTYPE WRONGTYPE 1 e1, 0",
        "3 e1 e2, 1",
        "1 e1 e2, 1",
        "2 e1 e1, 1",
        "1 e1 9  0, 1",
        "9 ERR the data cannot be read, 1"
    })
    void aCountIsFollowedByAsManyElements(String reply, int violations) {
        assertThat(CollectionsAreWhole.check("key", List.of(reply.split(" ", -1)), "e"))
                .hasSize(violations);
    }

    @Test
    void anInodeWithBothPointersIsSound() {
        InodeState state = new InodeState(POINTER, Set.of("inode"), Map.of("inode", "key"));

        assertThat(NoLiveInodeIsFreed.check(state)).isEmpty();
        assertThat(OrphansAreFreed.check(state)).isEmpty();
    }

    @Test
    void aPointerNeedsItsInodeAndItsOwnBackPointer() {
        assertThat(NoLiveInodeIsFreed.check(new InodeState(POINTER, Set.of(), Map.of("inode", "key"))))
                .hasSize(1);
        assertThat(NoLiveInodeIsFreed.check(new InodeState(POINTER, Set.of("inode"), Map.of("inode", "old name"))))
                .hasSize(1);
    }

    @Test
    void anInodeOrABackPointerWithoutAPointerIsAnOrphan() {
        assertThat(OrphansAreFreed.check(new InodeState(List.of(), Set.of("one"), Map.of("other", "key"))))
                .extracting(Violation::subject)
                .containsExactly("one", "other");
    }

    @Test
    void anInodeMayBeThereOrGoneWhileClocksDisagreeOnItsExpiry() {
        List<InodeState.Pointer> doubtful = List.of(new InodeState.Pointer("key", "inode", true));

        assertThat(NoLiveInodeIsFreed.check(new InodeState(doubtful, Set.of(), Map.of())))
                .isEmpty();
        assertThat(OrphansAreFreed.check(new InodeState(doubtful, Set.of("inode"), Map.of("inode", "key"))))
                .isEmpty();
    }
}
