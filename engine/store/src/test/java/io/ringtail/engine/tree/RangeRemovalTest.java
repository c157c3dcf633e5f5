package io.ringtail.engine.tree;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the removal of a long range reads and frees, in stored trees and in resident ones. */
final class RangeRemovalTest {
    private static final long ACTOR = 1;
    private static final int COUNT = 50_000;

    private static final ResidentCursor.Meter UNMETERED = new ResidentCursor.Meter() {
        @Override
        public void spends(int bytes) {}

        @Override
        public void addsValue(int size) {}
    };

    private record Member(double score, String name) {
        static final Comparator<Member> ORDER =
                Comparator.comparingDouble(Member::score).thenComparing(Member::name);

        EntryBytes byScore() {
            long bits = Double.doubleToLongBits(score);
            return new EntryBytes()
                    .addByte(0)
                    .addLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE)
                    .add(name.getBytes(US_ASCII));
        }

        EntryBytes byHash() {
            return new EntryBytes()
                    .addByte(1)
                    .addInt(name.hashCode() * 0x9E3779B9)
                    .add(name.getBytes(US_ASCII));
        }

        void addTo(Tree tree, int paddingSize) {
            tree.put(byScore(), new EntryBytes());
            tree.put(
                    byHash(),
                    new EntryBytes().addLong(Double.doubleToLongBits(score)).add(new byte[paddingSize]));
        }
    }

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<PageId> readLeaves = new ArrayList<>();
    private final MemoryPages pages = new MemoryPages() {
        @Override
        public Page page(PageId id) {
            Page page = super.page(id);
            if (page.isLeaf()) {
                readLeaves.add(id);
            }
            return page;
        }
    };
    private final PageReader reader = id -> {
        if (id.number() < 0 || isPage(id)) {
            Page ignored = pages.page(id);
        }
        return ByteBuffer.wrap(pages.stored.get(id));
    };
    private final TreeJournal<String> journal = new TreeJournal<>();
    private final ResidentCursor<String> cursor = new ResidentCursor<>(journal, reader, UNMETERED);

    @AutoClose
    private TreeMemory memory = new TreeMemory(TreeMemory.Shape.USUAL);

    private byte[] root;
    private long hlc;

    /** The large values of these tests end with zeros. An entry ends with its writer. */
    private boolean isPage(PageId id) {
        byte[] bytes = pages.stored.get(id);
        return bytes.length < Long.BYTES || EntryBytes.longAt(bytes, bytes.length - Long.BYTES) != 0;
    }

    private PagedTree paged() {
        PagedTree tree = new PagedTree(memory.shape.stored(), new MergeRule() {}, pages);
        tree.begin(++hlc, ACTOR);
        if (root != null) {
            tree.open(root, 0, root.length);
        }
        return tree;
    }

    private ResidentTree resident() {
        return new ResidentTree(memory, ByteBuffer.wrap(root), hlc, ACTOR);
    }

    private void change(boolean isResident, Consumer<Tree> change) {
        if (isResident) {
            root = root != null ? root : paged().save().copy();
            ResidentTree tree = resident();
            cursor.open("", tree, ++hlc);
            change.accept(cursor);
            journal.commit((_, _, _, _) -> {});
            end(beginWriteBack(tree));
            tree.free();
        } else {
            PagedTree tree = paged();
            change.accept(tree);
            root = tree.save().copy();
        }
    }

    private WriteBack beginWriteBack(ResidentTree tree) {
        tree.sweep(Integer.MAX_VALUE);
        return new WriteBack(tree, (id, array, size) -> pages.write(id, array, size, null));
    }

    private void end(WriteBack writeBack) {
        while (writeBack.step()) {
            // Each step writes one page.
        }
        root = writeBack.root();
        writeBack.freed().forEach(pages::free);
        writeBack.end();
    }

    private void assertNothingIsLeftBehind() {
        Set<PageId> reached = new HashSet<>();
        PagedTree tree = paged();
        addPages(tree.root, reached);
        for (long rank = 0; rank < tree.count(); rank++) {
            Tree ignored = tree.seek(rank);
            if (tree.run.has(tree.index, Run.EXTERNAL)) {
                reached.add(tree.run.valueId(tree.index));
            }
        }
        assertThat(pages.stored.keySet().equals(reached))
                .as(
                        "%d records are stored, and the root leads to %d; seed %d",
                        pages.stored.size(), reached.size(), seed)
                .isTrue();
    }

    private void addPages(Page parent, Set<PageId> into) {
        for (Child child : parent.children) {
            into.add(child.savedId());
            addPages(pages.page(child.savedId()), into);
        }
    }

    /** Every so many entries have a large value. */
    private void fillList(boolean isResident, int largeEvery) {
        change(isResident, tree -> {
            for (int i = 1; i <= COUNT; i++) {
                tree.add(new EntryBytes().addLong(i), new byte[2000], 0, i % largeEvery == 0 ? 2000 : 10);
            }
        });
        readLeaves.clear();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aCutReadsTheLeavesAtItsEndsAndThoseWithLargeValues(boolean isWrittenResident, boolean isCutResident) {
        fillList(isWrittenResident, COUNT / 10);
        int storedBefore = pages.stored.size();

        change(isCutResident, tree -> tree.removeRanks(1000, COUNT - 1000));

        assertThat(storedBefore - pages.stored.size()).isGreaterThan(400);
        // Nine leaves have a large value. The leaf at each end may be joined with its neighbor.
        assertThat(readLeaves).hasSizeLessThanOrEqualTo(9 + 4);
        assertThat(EntryBytes.longAt(paged().seek(1000).key(), 0)).isEqualTo(COUNT - 999);
        assertNothingIsLeftBehind();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesOfOlderVersionsAreReadForTheirLargeValues(boolean isResident) {
        fillList(false, 1000);
        PagedTree tree = paged();
        tree.replaceRoot(withoutMarks(tree.root));
        root = tree.save().copy();

        change(isResident, each -> each.removeRanks(1000, COUNT - 1000));

        assertThat(paged().count()).isEqualTo(2000);
        assertNothingIsLeftBehind();
    }

    private Page withoutMarks(Page parent) {
        List<Child> children = new ArrayList<>();
        for (Child child : parent.children) {
            PageId id = child.savedId();
            PageId unmarked = new PageId(id.hlc(), id.writer(), PageId.serial(id.number()));
            EntryBytes bytes = new EntryBytes();
            PageFormat.writePage(withoutMarks(pages.page(id)), bytes);
            pages.free(id);
            pages.write(unmarked, bytes.array(), bytes.size(), null);
            children.add(new Child(child.low(), child.count(), unmarked, null));
        }
        return new Page(parent.height, parent.run.slice(0, parent.run.count), children);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removingMembersReadsOnlyTheEndsOfTheHalfByScore(boolean isResident) {
        change(true, tree -> {
            for (int i = 0; i < COUNT / 2; i++) {
                new Member(i, "member" + i).addTo(tree, 0);
            }
        });
        Map<PageId, byte[]> before = new HashMap<>(pages.stored);
        readLeaves.clear();

        change(isResident, tree -> tree.removeMembers(5000, 15_000));

        assertThat(readLeaves.stream().distinct().map(before::get).filter(leaf -> leaf[2 + Integer.BYTES] == 0))
                .hasSizeLessThanOrEqualTo(5);
        assertThat(paged().count()).isEqualTo(COUNT - 20_000);
        assertNothingIsLeftBehind();
    }

    @Test
    void aResidentTreeCopiesNothingThatALongRemovalTakes() {
        fillList(true, Integer.MAX_VALUE);
        change(true, tree -> {
            tree.removeRanks(COUNT / 2, COUNT);
            tree.removeRanks(0, 10);
            assertThat(tree.count()).isEqualTo(COUNT / 2 - 10);
            assertThat(journal.bytes()).isLessThan(100);
        });
        assertThat(readLeaves).hasSizeLessThanOrEqualTo(2);
    }

    // ---- against a model

    private List<Member> members = new ArrayList<>();
    private int namesGiven;

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 40", "false, 0"})
    void sortedSetsAreWhatTheirChangesMakeThem(boolean isTiny, int paddingSize) {
        if (isTiny) {
            memory.close();
            memory = new TreeMemory(TreeMemory.Shape.TINY);
        }
        int addedMax = isTiny ? 200 : 2000;
        for (int round = 0; round < (isTiny ? 60 : 12) * Integer.getInteger("ringtail.rounds", 1); round++) {
            if (root == null || random.nextBoolean()) {
                change(false, tree -> {
                    for (int left = random.nextInt(4); left >= 0; left--) {
                        changeMembers(tree, addedMax, paddingSize);
                    }
                });
            } else {
                changeInPlace(addedMax, paddingSize);
            }
            assertIsModel(paged());
            assertNothingIsLeftBehind();
            assertThat(memory.usedBytes()).as("seed %d", seed).isZero();
        }
    }

    /** Transactions with rollbacks, between steps of sweeps and write-backs. A second tree follows by the deltas. */
    private void changeInPlace(int addedMax, int paddingSize) {
        ResidentTree tree = resident();
        ResidentTree follower = resident();
        Map<PageId, byte[]> first = new HashMap<>(pages.stored);
        TreeJournal<String> followed = new TreeJournal<>();
        ResidentCursor<String> replay = new ResidentCursor<>(followed, id -> ByteBuffer.wrap(first.get(id)), UNMETERED);
        WriteBack writeBack = null;
        for (int transactions = random.nextInt(6); transactions >= 0; transactions--) {
            for (int commands = random.nextInt(3); commands >= 0; commands--) {
                List<Member> before = new ArrayList<>(members);
                int savepoint = journal.savepoint();
                do {
                    cursor.open("", tree, ++hlc);
                    changeMembers(cursor, addedMax, paddingSize);
                } while (random.nextInt(3) == 0);
                if (random.nextInt(4) == 0) {
                    journal.rollBack(savepoint);
                    members = before;
                }
            }
            journal.commit((_, array, offset, size) -> {
                ByteBuffer delta = ByteBuffer.wrap(array, offset, size);
                replay.open("", follower, TreeDelta.hlc(delta));
                TreeDelta.apply(delta, replay);
                followed.commit((_, _, _, _) -> {});
            });
            tree.sweep(random.nextInt(2000));
            if (writeBack != null && random.nextBoolean()) {
                end(writeBack);
                writeBack = null;
                tree.shed();
            } else if (writeBack == null && tree.hlc > tree.takenHlc && random.nextBoolean()) {
                writeBack = beginWriteBack(tree);
            }
        }
        if (writeBack != null) {
            end(writeBack);
        }
        if (tree.hlc > tree.takenHlc) {
            end(beginWriteBack(tree));
        }
        replay.open("", follower, follower.hlc);
        assertIsModel(replay);
        tree.free();
        follower.free();
    }

    private void changeMembers(Tree tree, int addedMax, int paddingSize) {
        if (members.isEmpty() || random.nextBoolean()) {
            for (int left = random.nextInt(addedMax); left >= 0; left--) {
                Member member = new Member(random.nextInt(60) - 30, "m" + namesGiven++);
                member.addTo(tree, random.nextInt(20) == 0 ? paddingSize : 0);
                members.add(member);
            }
            members.sort(Member.ORDER);
        } else {
            int from = random.nextInt(3) == 0 ? 0 : random.nextInt(members.size());
            int to = random.nextInt(5) == 0 ? members.size() : from + 1 + random.nextInt(members.size() - from);
            tree.removeMembers(from, to);
            members.subList(from, to).clear();
        }
        assertThat(tree.count()).as("seed %d", seed).isEqualTo(2L * members.size());
    }

    private void assertIsModel(Tree tree) {
        assertThat(tree.count()).as("seed %d", seed).isEqualTo(2L * members.size());
        for (int rank = 0; rank < members.size(); rank++) {
            Member member = members.get(rank);
            boolean isRight =
                    Arrays.equals(tree.seek(rank).key(), member.byScore().copy())
                            && tree.rank(member.byScore()) == rank
                            && tree.find(member.byHash());
            if (!isRight) {
                throw new AssertionError(member + " is not at rank " + rank + "; seed " + seed);
            }
        }
    }
}
