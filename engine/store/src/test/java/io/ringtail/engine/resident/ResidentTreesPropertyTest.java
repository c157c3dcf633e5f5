package io.ringtail.engine.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random changes of resident trees against sorted maps, with rollbacks, changes of their records, write-backs in steps,
 * evictions, flushes and power cuts in between. {@code -Dringtail.rounds=N} multiplies the steps. The seed also
 * decides the store's clocks and its random numbers.
 */
class ResidentTreesPropertyTest {
    private static final int TREES = 4;
    private static final long START_MILLIS = 1_800_000_000_000L;

    /** What a tree should have. */
    private static final class Model {
        final TreeMap<String, String> entries = new TreeMap<>();
        long summary;
        boolean isThere;

        Model copy() {
            Model copy = new Model();
            copy.entries.putAll(entries);
            copy.summary = summary;
            copy.isThere = isThere;
            return copy;
        }

        @Override
        public String toString() {
            return isThere ? summary + " " + entries : "none";
        }
    }

    private static final Patience PATIENT = new Patience() {
        @Override
        public boolean mayWait() {
            return true;
        }

        @Override
        public void checkMayWait() {}
    };

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Random storeRandom = new Random(random.nextLong());
    private final SimulatedFileSystem files = new SimulatedFileSystem();
    private final List<String> failures = new ArrayList<>();

    /** The states since the last one that is known to be durable. Models in them are never changed. */
    private final List<List<Model>> history = new ArrayList<>();

    private List<Model> models =
            IntStream.range(0, TREES).mapToObj(_ -> new Model()).toList();
    private long hlc = START_MILLIS << 16;
    private long nowNanos;
    private long budgetBytes;
    private int valueSizeMax;
    private int inPlaceCount;
    private Store store;
    private StoreSession data;
    private ResidentSession residents;

    @ParameterizedTest
    @CsvSource({"24000, 40, 4000", "600000, 40, 4000", "1100000, 1500, 3000"})
    void treesAreWhatTheirChangesMakeThem(long budget, int valueSize, int steps) throws IOException {
        System.out.println("ResidentTreesPropertyTest: -Dringtail.seed=" + seed);
        budgetBytes = budget;
        valueSizeMax = valueSize;
        open();
        for (int step = steps * Integer.getInteger("ringtail.rounds", 1); step > 0; step--) {
            step();
        }
        assertThat(inPlaceCount).isGreaterThan(steps / 8);
        store.flush();
        assertThat(stored()).isEqualTo(models.toString());
        IntStream.range(0, TREES).forEach(tree -> locked(() -> delete(tree)));
        var ignored = store.residents().maintain(false, false);
        assertThat(store.residents().bytes()).isZero();
        close();
    }

    private void open() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(files)
                .withoutThreads()
                .withSources(new StoreSources(this::wallMillis, this::nanos, storeRandom::nextLong))
                .withSizes(256 << 10, budgetBytes / 2, 1 << 20, 32 << 10);
        store = Store.openToServe(options, new StoreListener() {
            @Override
            public void backgroundFailure(String what, IOException cause) {
                failures.add(what + ": " + cause);
            }
        });
        data = store.session();
        residents = new ResidentSession(store.residents(), PATIENT);
        history.clear();
        history.add(models);
    }

    /** Advances at each reading. Now and then it stalls, as on a busy machine. */
    private long nanos() {
        nowNanos += storeRandom.nextLong(storeRandom.nextInt(500) == 0 ? 500_000_000 : 100_000);
        return nowNanos;
    }

    private long wallMillis() {
        return START_MILLIS + nowNanos / 1_000_000;
    }

    private void close() throws IOException {
        data.close();
        store.close();
        assertThat(failures).isEmpty();
    }

    private void step() throws IOException {
        int tree = random.nextInt(TREES);
        int way = random.nextInt(1000);
        if (way < 4) {
            cutPower();
        } else if (way < 6) {
            close();
            open();
        } else if (way < 8) {
            locked(() -> delete(tree));
        } else if (way < 9 && random.nextInt(4) == 0) {
            locked(this::clear);
        } else if (way < 20) {
            residents.writeBack(key(tree), false);
            locked(() -> changeRecords(tree));
        } else if (way < 50) {
            locked(() -> expire(tree));
        } else if (way < 80) {
            locked(() -> writeBackOnePage(tree));
        } else if (way < 160) {
            boolean ignored = store.runMaintenance();
        } else {
            locked(() -> transact(tree));
        }
        history.add(models);
        if (random.nextInt(3) == 0) {
            long ignored = store.append();
        }
        if (random.nextInt(40) == 0) {
            long ignored = store.append();
            store.awaitDurable();
            history.subList(0, history.size() - 1).clear();
        }
    }

    private void locked(Runnable work) {
        store.writeLock().lock();
        try {
            work.run();
        } finally {
            residents.end();
            store.writeLock().unlock();
        }
    }

    private void cutPower() throws IOException {
        data.close();
        store.abandon();
        files.powerCut(random);
        List<List<Model>> possible = List.copyOf(history);
        open();
        store.residents().writeBackAll();
        String found = stored();
        models = possible.stream()
                .filter(state -> state.toString().equals(found))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no state that it has had: " + found));
        history.set(0, models);
        assertThat(failures).isEmpty();
    }

    private static Key key(int tree) {
        return new Key().set(0, new byte[] {(byte) ('a' + tree)});
    }

    /** Replaces the model of a tree with a copy that may be changed. */
    private Model edit(int tree) {
        List<Model> next = new ArrayList<>(models);
        next.set(tree, models.get(tree).copy());
        models = next;
        return next.get(tree);
    }

    /** All trees as their records have them. Fails if a record is left that no root leads to. */
    private String stored() {
        List<Model> found = new ArrayList<>();
        for (int tree = 0; tree < TREES; tree++) {
            TreeRecords records = new TreeRecords(data, key(tree), ++hlc, store.actor());
            found.add(contentOf(records.tree));
            found.getLast().isThere = records.header.isLive(0);
            assertThat(records.leaked()).isEmpty();
        }
        return found.toString();
    }

    private static Model contentOf(Tree tree) {
        Model found = new Model();
        found.summary = tree.summary(0);
        found.isThere = true;
        for (long rank = 0; rank < tree.count(); rank++) {
            found.entries.put(text(tree.seek(rank).key()), text(tree.value()));
            assertThat(found.entries.lastKey()).isEqualTo(text(tree.key()));
        }
        return found;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    private static EntryBytes bytes(String text) {
        return new EntryBytes().add(text.getBytes(StandardCharsets.US_ASCII));
    }

    // ---- records

    private Record header(int tree) {
        Record header = new Record();
        boolean ignored = TreeRecords.read(data, key(tree), header, true);
        return header;
    }

    private void delete(int tree) {
        data.merge(key(tree), header(tree).addTombstone(++hlc, store.actor(), null));
        forget(tree);
    }

    private void forget(int tree) {
        List<Model> next = new ArrayList<>(models);
        next.set(tree, new Model());
        models = next;
    }

    private void clear() {
        data.clear(0, ++hlc);
        IntStream.range(0, TREES).forEach(this::forget);
    }

    private void expire(int tree) {
        if (models.get(tree).isThere) {
            data.replace(key(tree), header(tree).expire(++hlc, store.actor(), Long.MAX_VALUE / 4 + hlc % 1000));
        }
    }

    private void changeRecords(int tree) {
        TreeRecords records = new TreeRecords(data, key(tree), ++hlc, store.actor());
        Model model = edit(tree);
        model.isThere = true;
        change(records.tree, model);
        records.save();
    }

    /** Leaves a write-back under way, so that changes and power cuts fall into it. */
    private void writeBackOnePage(int tree) {
        if (store.residents().of(key(tree)).find(key(tree)) instanceof KeptTree kept) {
            store.residents().of(key(tree)).dirty.begin(kept);
            boolean ignored = kept.writing != null && kept.writing.pages().step();
            if (random.nextBoolean()) {
                kept.tree.shed();
            }
        }
    }

    // ---- in place

    private void transact(int firstTree) {
        if (!hold(TreeRecords.handle(residents, data, key(firstTree)), firstTree)) {
            residents.writeBack(key(firstTree), false);
            changeRecords(firstTree);
            return;
        }
        List<Model> committed = models;
        for (int commands = 1 + random.nextInt(3), tree = firstTree; commands > 0; commands--) {
            TreeHandle handle = TreeRecords.handle(residents, data, key(tree));
            if (hold(handle, tree)) {
                List<Model> before = models;
                int savepoint = residents.savepoint();
                changeBesideScan(handle, tree);
                inPlaceCount++;
                if (random.nextInt(6) == 0) {
                    residents.rollBack(savepoint);
                    models = before;
                }
                if (random.nextInt(30) == 0) {
                    assertThat(contentOf(handle.read()))
                            .hasToString(models.get(tree).toString());
                }
            }
            tree = random.nextInt(TREES);
        }
        if (random.nextInt(8) == 0) {
            models = committed;
        } else {
            residents.commit();
        }
    }

    /** A command may have one tree open twice. A scan must not go on with its copy of a leaf that has changed. */
    private void changeBesideScan(TreeHandle handle, int tree) {
        TreeHandle other = TreeRecords.handle(residents, data, key(tree));
        Tree scan = random.nextInt(10) == 0 && hold(other, tree) ? other.read() : null;
        for (int rank = 0; scan != null && rank < Math.min(5, scan.count()); rank++) {
            assertThat(scan.seek(rank).keySize()).isPositive();
        }
        change(handle.change(++hlc), edit(tree));
        if (scan != null) {
            assertThat(contentOf(scan)).hasToString(models.get(tree).toString());
        }
    }

    private boolean hold(TreeHandle handle, int tree) {
        return (handle.find(key(tree), CollectionType.LIST, null) || handle.admit(key(tree), header(tree)))
                && handle.takesChangesBy(store.actor());
    }

    /** Pushes and pops at both ends, as queues do, and changes anywhere. */
    private void change(Tree tree, Model model) {
        TreeMap<String, String> entries = model.entries;
        int way = random.nextInt(entries.size() > 400 ? 12 : 9);
        for (int i = random.nextInt(10) == 0 ? 30 : 2; i > 0; i--) {
            int rank = random.nextInt(Math.max(1, entries.size()));
            if (entries.isEmpty() || way < 3) {
                put(tree, entries, random.nextInt(2000) + 500_000);
            } else if (way < 6) {
                boolean isLeft = way == 3;
                int end = Integer.parseInt((isLeft ? entries.firstKey() : entries.lastKey()).substring(0, 7));
                put(tree, entries, end + (isLeft ? -1 : 1));
            } else if (way == 6) {
                String key = entries.keySet().stream().skip(rank).findFirst().orElseThrow();
                assertThat(tree.rank(bytes(key))).isEqualTo(rank);
                assertThat(tree.remove(bytes(key))).isTrue();
                entries.remove(key);
            } else if (way == 7) {
                boolean isLeft = random.nextInt(4) > 0;
                String value = (isLeft ? entries.pollFirstEntry() : entries.pollLastEntry()).getValue();
                assertThat(text(tree.seek(isLeft ? 0 : tree.count() - 1).value()))
                        .isEqualTo(value);
                tree.remove();
            } else {
                int from = way % 2 == 0 ? rank : 0;
                int to = Math.min(entries.size(), from + random.nextInt(way == 8 ? 4 : 100));
                tree.removeRanks(from, to);
                List.copyOf(entries.keySet()).subList(from, to).forEach(entries::remove);
            }
        }
        model.summary += random.nextLong() >> random.nextInt(Long.SIZE);
        tree.summary(0, model.summary);
    }

    private void put(Tree tree, Map<String, String> entries, int number) {
        String key = String.format(Locale.ROOT, "%07d", number) + "k".repeat(number % 97 == 0 ? 4 * valueSizeMax : 0);
        String value = Integer.toString(random.nextInt(10)).repeat(random.nextInt(valueSizeMax) >> random.nextInt(3));
        tree.put(bytes(key), bytes(value));
        entries.put(key, value);
    }
}
