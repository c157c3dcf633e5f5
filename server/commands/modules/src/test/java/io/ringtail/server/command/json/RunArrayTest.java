package io.ringtail.server.command.json;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.tree.Page;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.PageStore;
import io.ringtail.engine.tree.PagedTree;
import io.ringtail.engine.tree.TreeShape;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Arrays with runs and long strings, on a tree in memory. Each change saves a root, from which the next one starts. */
class RunArrayTest {
    /** Frees nothing, so that every saved root stays readable. */
    private static final class Pages implements PageStore {
        private final Map<PageId, byte[]> stored = new HashMap<>();

        @Override
        public Page page(PageId id) {
            return Page.decode(stored.get(id), 0, stored.get(id).length);
        }

        @Override
        public byte[] value(PageId id) {
            return stored.get(id);
        }

        @Override
        public RuntimeException missing() {
            return new IllegalStateException("a page is missing");
        }

        @Override
        public boolean isVoid(long hlc, long actor) {
            return false;
        }

        @Override
        public void write(PageId id, byte[] bytes, int size, @Nullable Page page) {
            stored.put(id, Arrays.copyOf(bytes, size));
        }

        @Override
        public void free(PageId id) {}
    }

    private static final String LARGE = text(Collections.nCopies(700, "123"));

    private final long seed = Long.getLong("ringtail.seed", 1);
    private final Random random = new Random(seed);
    private final PagedTree tree = new PagedTree(TreeShape.USUAL, JsonEntries.RULE, new Pages());

    private long hlc;
    private boolean packs = true;
    private boolean knowsRuns = true;
    private Budget budget;
    private Document document;
    private Editor editor;

    private static String text(List<String> elements) {
        return "[" + String.join(",", elements) + "]";
    }

    private static List<String> numbers(int count) {
        return new ArrayList<>(IntStream.range(0, count)
                .mapToObj(i -> "" + (1_000_000_000_000_000L + i))
                .toList());
    }

    /** Opens nothing, a root, or the merge of several. */
    private void open(long actor, byte[]... roots) {
        tree.begin(++hlc, actor);
        tree.clear();
        if (roots.length == 1) {
            tree.open(roots[0], 0, roots[0].length);
        } else if (roots.length > 1) {
            tree.merge(Stream.of(roots).map(ByteBuffer::wrap).toList());
        }
        budget = new Budget(1 << 26, () -> {});
        JsonEntries entries = new JsonEntries(tree, () -> packs, () -> knowsRuns, budget);
        document = new Document(entries, budget);
        editor = new Editor(entries, document, budget);
    }

    private List<JsonValue> matches(String path) {
        List<JsonValue> matches = new ArrayList<>();
        new PathWalk(document, budget)
                .forEachMatch(PathParser.parse(JsonText.ascii(path), 0, path.length(), budget), matches::add);
        return matches;
    }

    private ParsedJson parse(String text) {
        return JsonParser.parse(JsonText.ascii(text), budget);
    }

    private byte[] set(String path, String value) {
        editor.changeAll(matches(path), match -> editor.replace(match, parse(value)));
        return tree.save().copy();
    }

    private byte[] changeRoot(BiConsumer<Editor, JsonValue> change) {
        editor.changeAll(matches("$"), root -> change.accept(editor, root));
        return tree.save().copy();
    }

    private String get(String path) {
        return text(matches(path).stream()
                .map(each -> new String(document.text(each), US_ASCII))
                .toList());
    }

    private String element() {
        return switch (random.nextInt(40)) {
            case 0 -> LARGE;
            case 1 -> '"' + "x".repeat(random.nextInt(3000)) + '"';
            case 2 -> "[1,{\"a\":[]}]";
            default -> "" + random.nextLong(1L << random.nextInt(60));
        };
    }

    /** Mostly near an end, or short. */
    private int upTo(int most) {
        int distance = random.nextInt(1 + Math.min(most, 1 << random.nextInt(15)));
        return random.nextBoolean() ? distance : most - distance;
    }

    private byte[] changeAtRandom(List<String> model) {
        int from = upTo(model.size());
        int to = from + random.nextInt(1 + Math.min(model.size() - from, 1 << random.nextInt(12)));
        int step = 1 + random.nextInt(30);
        String slice = "$[" + from + ":" + to + ":" + step + "]";
        switch (random.nextInt(5)) {
            case 0 -> {
                model.subList(from, to).clear();
                return changeRoot((editor, root) -> editor.removeElements(root, from, to));
            }
            case 1 -> {
                String value = element();
                for (int i = from; i < to; i += step) {
                    model.set(i, value);
                }
                return set(slice, value);
            }
            case 2 -> {
                for (int i = from, left = Math.ceilDiv(to - from, step); left > 0; i += step - 1, left--) {
                    model.remove(i);
                }
                editor.changeAll(matches(slice), editor::remove);
                return tree.save().copy();
            }
            default -> {
                List<String> values = Stream.generate(this::element)
                        .limit(1 << random.nextInt(8))
                        .toList();
                model.addAll(from, values);
                return changeRoot((editor, root) -> editor.insert(
                        root, from, values.stream().map(this::parse).toList()));
            }
        }
    }

    @Test
    void randomChangesGiveWhatAListGivesAndLeaveNoEntries() {
        for (int count : new int[] {200, 13_000}) {
            List<String> model = numbers(count);
            open(1);
            byte[] root = set("$", text(model));
            for (int i = 0; i < Integer.getInteger("ringtail.json.commands", 150); i++) {
                open(1, root);
                root = changeAtRandom(model);
                open(1, root);
                assertThat(get("$").equals("[" + text(model) + "]"))
                        .as("seed %d, change %d", seed, i)
                        .isTrue();
                assertThat(document.count(document.root())).isEqualTo(model.size());
            }
            assertThat(get("$[::-1]")).isEqualTo(text(model.reversed()));
            assertThat(document.root().hasRuns()).isTrue();
            changeRoot((editor, array) -> editor.removeElements(array, 0, model.size()));
            assertThat(tree.count()).as("the root and the top").isEqualTo(2);
        }
    }

    @Test
    void elementsThatComeOneByOneShareEntries() {
        for (int end = 0; end <= 1; end++) {
            open(1);
            byte[] root = set("$", "[]");
            for (int i = 0; i < 2000; i++) {
                int index = i * end;
                open(1, root);
                root = changeRoot((editor, array) -> editor.insert(array, index, List.of(parse("12345"))));
            }
            assertThat(tree.count()).isLessThan(end == 1 ? 40 : 70);
        }
    }

    @Test
    void aLongStringIsStoredInPiecesThatGoWithIt() {
        String string = '"' + "0123456".repeat(LongStrings.PIECE_SIZE / 3) + '"';
        String inRuns = text(numbers(9000)).replace("[", "[" + string + ",");
        for (String around : List.of(string, "{\"a\":" + string + "}", "[" + string + "]", inRuns)) {
            String path = around.equals(string) ? "$" : "$['a',0]";
            open(1);
            byte[] root = set("$", around);
            long count = tree.count();
            for (long rank = 0; rank < count; rank++) {
                assertThat(tree.seek(rank).valueSize()).isLessThanOrEqualTo(LongStrings.PIECE_SIZE);
            }
            open(1, root);
            editor.changeAll(matches(path), match -> editor.append(match, parse("\"x\"")));
            assertThat(get("$").equals("[" + around.replace("6\"", "6x\"") + "]"))
                    .isTrue();
            assertThat(tree.count()).isEqualTo(count);
            open(1, root);
            set(path, "1");
            assertThat(tree.count()).isLessThanOrEqualTo(count - 3);
            if (!around.equals(string)) {
                open(1, root);
                editor.changeAll(matches(path), editor::remove);
                assertThat(tree.count()).isEqualTo(count - 4);
            }
        }
    }

    @Test
    void anArrayThatWasWrittenWithoutRunsKeepsItsFormAndItsMerges() {
        knowsRuns = false;
        open(1);
        byte[] old = set("$", text(numbers(500)));
        assertThat(tree.count()).isEqualTo(501);
        knowsRuns = true;
        open(1, old);
        byte[] left = set("$[0]", "1");
        open(2, old);
        byte[] right = changeRoot((editor, array) -> editor.insert(array, 1, List.of(parse("2"))));
        open(3, left, right);
        assertThat(get("$[0,1,2]")).isEqualTo("[1,2,1000000000000001]");
    }

    @Test
    void ofTwoFirstChangesWithoutALeaderTheLaterStaysAndLaterOnesMerge() {
        open(1);
        byte[] led = set("$", text(numbers(500)));
        packs = false;
        open(1, led);
        byte[] left = set("$[0]", "1");
        open(2, led);
        byte[] right = set("$[1]", "2");
        open(3, left, right);
        byte[] merged = tree.save().copy();
        assertThat(tree.count()).isEqualTo(501);
        open(1, merged);
        left = set("$[2]", "3");
        open(2, merged);
        right = set("$[3]", "4");
        open(3, left, right);
        assertThat(get("$[:4]")).isEqualTo("[1000000000000000,2,3,4]");
    }

    /** Leaders make such changes only when most replicas have forgotten a write. Elements may be lost or doubled then. */
    @Test
    void changesOfRunsThatDidNotKnowOfEachOtherMergeIntoAnArray() {
        for (int i = 0; i < 60; i++) {
            List<String> model = numbers(1500);
            open(1);
            byte[] base = set("$", text(model));
            open(1, base);
            byte[] left = changeAtRandom(new ArrayList<>(model));
            open(2, base);
            byte[] right = changeAtRandom(model);
            open(3, left, right);
            List<JsonValue> elements =
                    JsonValue.detached(parse(get("$[*]")).text()).packedChildren();
            assertThat(document.count(document.root()))
                    .as("seed %d, round %d", seed, i)
                    .isEqualTo(elements.size());
            assertThat(get("$")).isEqualTo("[" + get("$[*]") + "]");
        }
    }
}
