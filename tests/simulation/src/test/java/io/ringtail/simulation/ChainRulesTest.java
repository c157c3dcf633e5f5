package io.ringtail.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Chain;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.WriteBack;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the chains of trees is needed: a story ends badly without it. Node A leads the list at first. */
final class ChainRulesTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;
    private static final int COUNT = 40;
    private static final String WEAK = "RT.CONSISTENCY READ ONE WRITE ONE;";

    /** The story gets a list with pages and without a chain, and returns whether clients were told the truth. */
    private static boolean play(Set<Flaw> flaws, BiPredicate<Stage, String> story) {
        try (Stage stage = new Stage(flaws)) {
            String list = stage.keysLedBy(A).getFirst();
            IntStream.range(0, COUNT).forEach(i -> push(stage, A, list, "e" + i));
            stage.pass(500);
            stage.awaitSync();
            checkpoint(stage, list);
            return story.test(stage, list);
        }
    }

    private static void needs(Flaw flaw, BiPredicate<Stage, String> story) {
        assertThat(play(Set.of(), story)).as("as it is").isTrue();
        assertThat(play(Set.of(flaw), story)).as("with " + flaw).isFalse();
    }

    private static void push(Stage stage, int node, String list, String element) {
        String ignored = stage.insist(node, "RPUSH " + list + " " + element);
    }

    private static String step(Stage stage, String list) {
        return stage.ask(A, "RT.CHECKPOINT " + list + " 0 " + Long.MAX_VALUE);
    }

    private static void checkpoint(Stage stage, String list) {
        for (int i = 0; i < 100 && step(stage, list).equals("1"); i++) {
            stage.pass(1);
        }
    }

    private static void isolate(Stage stage, int node) {
        for (int other : List.of(A, B, C)) {
            if (other != node) {
                stage.cut(node, other, true);
                stage.cut(other, node, true);
            }
        }
    }

    /** Only A gets the entry of a command. The others elect a leader without it, and then A leads again. */
    private static void loseEntry(Stage stage, String command) {
        isolate(stage, A);
        var unused = stage.send(A, command);
        stage.pass(30);
        stage.breakLinks(A, B);
        stage.breakLinks(A, C);
        stage.pass(5000);
        stage.heal();
        stage.pass(5000);
    }

    /** Makes a delta that changes every leaf, and is still too small for a checkpoint to come by itself. */
    private static void touchLeaves(Stage stage, String list) {
        String sets = IntStream.range(0, 4)
                .mapToObj(i -> "LSET " + list + " " + i * 13 + " e" + i * 13)
                .collect(joining(";"));
        String ignored = stage.ask(A, "MULTI;" + sets + ";EXEC");
    }

    /** Whether a node that has no resident finds just these elements behind the first ones. */
    private static boolean hasInStore(Stage stage, String list, String... more) {
        stage.crash(A, 10);
        stage.pass(3000);
        return stage.insist(A, "LLEN " + list).equals(Integer.toString(COUNT + more.length))
                && IntStream.range(0, COUNT)
                        .allMatch(
                                i -> stage.insist(A, "LINDEX " + list + " " + i).equals("e" + i))
                && List.of(more).stream()
                        .allMatch(each ->
                                stage.insist(A, "LPOS " + list + " " + each).matches("\\d+"));
    }

    @Test
    void aReplicaReplaysWhatItsResidentLacks() {
        needs(Flaw.STALE_RESIDENT_USED, (stage, list) -> {
            List.of(B, C).forEach(node -> stage.ask(node, "LLEN " + list));
            push(stage, A, list, "new");
            stage.pass(100);
            return List.of(B, C).stream()
                    .allMatch(node -> stage.ask(node, "LINDEX " + list + " -1").equals("new"));
        });
    }

    @Test
    void aResidentWithTheChangesOfAVoidEntryIsDropped() {
        needs(Flaw.VOID_DELTA_KEPT, (stage, list) -> {
            loseEntry(stage, "RPUSH " + list + " void");
            return stage.insist(A, "RPOP " + list).equals("e" + (COUNT - 1));
        });
    }

    /** Whether the flaw does harm depends on where the story falls between the timers of the nodes. */
    @Test
    void aStepOfACheckpointThatWasVoidIsMadeAgain() {
        List<Integer> delaysMillis = List.of(0, 250, 500, 750);

        assertThat(delaysMillis).allMatch(delay -> survivesVoidStep(Set.of(), delay));
        assertThat(delaysMillis).anyMatch(delay -> !survivesVoidStep(Set.of(Flaw.ROOT_BEFORE_PAGES), delay));
    }

    private static boolean survivesVoidStep(Set<Flaw> flaws, int delayMillis) {
        return play(flaws, (stage, list) -> {
            stage.pass(delayMillis);
            touchLeaves(stage, list);
            assertThat(step(stage, list)).as("more steps follow").isEqualTo("1");
            loseEntry(stage, "RT.CHECKPOINT " + list + " 0 " + Long.MAX_VALUE);
            checkpoint(stage, list);
            return hasInStore(stage, list);
        });
    }

    @Test
    void aCheckpointBeginsAnewIfTwoOfItsStepsWereVoid() {
        boolean isRight = play(Set.of(), (stage, list) -> {
            touchLeaves(stage, list);
            assertThat(step(stage, list)).as("more steps follow").isEqualTo("1");
            String step = "RT.CHECKPOINT " + list + " 0 " + Long.MAX_VALUE;
            loseEntry(stage, step + ";" + step);
            checkpoint(stage, list);
            return hasInStore(stage, list);
        });

        assertThat(isRight).isTrue();
    }

    @Test
    void whatIsChangedDuringACheckpointStaysInTheChain() {
        needs(Flaw.DELTA_DROPPED_EARLY, (stage, list) -> {
            touchLeaves(stage, list);
            String ignored = step(stage, list);
            push(stage, A, list, "meanwhile");
            stage.pass(500);
            return hasInStore(stage, list, "meanwhile");
        });
    }

    private static Record stored(Stage stage, Key key) {
        try (StoreSession session = stage.node(B).store().session()) {
            Record record = new Record();
            return session.get(key, record, true) == Lookup.FOUND ? record : new Record();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Key pageKey(Key list, byte[] ids, int offset) {
        return MemberKeys.set(new Key(), list, CollectionType.LIST.id(), ids, offset, PageId.SIZE);
    }

    /** Takes a checkpoint as far as its new root. Returns the keys of its free lists and of their pages. */
    private static List<Key> beginFreeing(Stage stage, String list) {
        Key key = new Key().set(0, list.getBytes(StandardCharsets.UTF_8));
        touchLeaves(stage, list);
        while (TreeHeader.chain(stored(stage, key)).freeing() == null) {
            assertThat(step(stage, list)).as("more steps follow").isEqualTo("1");
        }
        Chain.Checkpoint freeing = TreeHeader.chain(stored(stage, key)).freeing();
        List<Key> pages = new ArrayList<>();
        for (int i = 0; i < freeing.pageCount(); i++) {
            pages.add(pageKey(
                    key,
                    WriteBack.idOf(freeing.mark().hlc(), freeing.mark().actor(), i)
                            .bytes(),
                    0));
            Record ids = stored(stage, pages.getLast());
            assertThat(ids.isLive(0)).isTrue();
            for (int offset = 0; offset < ids.valueSize(); offset += PageId.SIZE) {
                pages.add(pageKey(key, ids.value(), offset));
            }
        }
        return pages;
    }

    /** One element goes into the chain, and many go into the pages. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void theNextLeaderFreesThePagesThatACheckpointHasLeft(int pushedCount) {
        boolean isRight = play(Set.of(), (stage, list) -> {
            List<Key> pages = beginFreeing(stage, list);
            stage.crash(A, 3000);
            stage.pass(2000);
            assertThat(pages).anyMatch(page -> stored(stage, page).isLive(0));
            String[] pushed =
                    IntStream.range(0, pushedCount).mapToObj(i -> "n" + i).toArray(String[]::new);
            push(stage, B, list, String.join(" ", pushed));
            stage.pass(5000);
            assertThat(pages).noneMatch(page -> stored(stage, page).isLive(0));
            return hasInStore(stage, list, pushed);
        });
        assertThat(isRight).isTrue();
    }

    @Test
    void aWriteWithoutALeaderFreesThePagesThatACheckpointHasLeft() {
        boolean isRight = play(Set.of(), (stage, list) -> {
            List<Key> pages = beginFreeing(stage, list);
            stage.crash(A, 3000);
            stage.pass(2000);
            assertThat(pages).anyMatch(page -> stored(stage, page).isLive(0));
            assertThat(stage.ask(B, WEAK + "RPUSH " + list + " weak")).containsOnlyDigits();
            stage.pass(8000);
            assertThat(pages).noneMatch(page -> stored(stage, page).isLive(0));
            return hasInStore(stage, list, "weak");
        });
        assertThat(isRight).isTrue();
    }

    @Test
    void aNewLeaderMakesPagesOfWhatItHasReplayedWithoutReadingTheLeaves() {
        boolean isRight = play(Set.of(), (stage, list) -> {
            List<Integer> changed = List.of(10, 20, 30);
            changed.forEach(i -> stage.ask(A, "LSET " + list + " " + i + " new"));
            stage.crash(A, 3000);
            stage.pass(2000);
            while (stage.insist(B, "RT.CHECKPOINT " + list + " 0 " + Long.MAX_VALUE)
                    .equals("1")) {
                stage.pass(1);
            }
            stage.pass(5000);
            return stage.insist(A, "LPOS " + list + " new COUNT 0").equals("10 20 30");
        });

        assertThat(isRight).isTrue();
    }

    @Test
    void aWriteWithoutALeaderIsMergedWithTheChainAlthoughItHasFreedPages() {
        needs(Flaw.CHAIN_NOT_MERGED, (stage, list) -> {
            push(stage, A, list, "both");
            stage.pass(100);
            isolate(stage, C);
            stage.pass(5000);
            push(stage, A, list, "led");
            IntStream.range(0, 8).forEach(i -> stage.ask(C, WEAK + "RPUSH " + list + " w" + i));
            stage.heal();
            stage.pass(10_000);
            return hasInStore(stage, list, "both", "led", "w0", "w1", "w2", "w3", "w4", "w5", "w6", "w7");
        });
    }

    @Test
    void aDeletionWithoutALeaderLeavesTheDeltasThatItHasNotSeen() {
        boolean isRight = play(Set.of(), (stage, list) -> {
            push(stage, A, list, "seen");
            stage.pass(100);
            isolate(stage, C);
            stage.pass(5000);
            push(stage, A, list, "unseen");
            String ignored = stage.ask(C, WEAK + "DEL " + list);
            stage.heal();
            stage.pass(10_000);
            return stage.insist(B, "LLEN " + list).equals("1")
                    && stage.insist(B, "LPOP " + list).equals("unseen");
        });
        assertThat(isRight).isTrue();
    }
}
