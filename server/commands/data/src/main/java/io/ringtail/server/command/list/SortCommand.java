package io.ringtail.server.command.list;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.KEYWISE;
import static io.ringtail.server.command.CommandFlag.LAST_KEY;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_BY_PATTERN;
import static io.ringtail.server.command.CommandFlag.WALKS;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.EntrySorter;
import io.ringtail.engine.tree.PrefixSort;
import io.ringtail.engine.tree.Tree;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Doubles;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Ranks;
import io.ringtail.server.command.ScratchMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** One {@code SORT} or {@code SORT_RO}. Made for the command; confined to its thread. */
final class SortCommand {
    private static final CommandException NO_NUMBER =
            new CommandException("ERR One or more scores can't be converted into double");
    private static final byte[] NOTHING = {};

    /** The array is valid during the call. */
    private interface Taker {
        void take(byte[] array, int offset, int size);
    }

    private final Call call;
    private final ScratchMemory memory;
    private final List<KeyPattern> answered = new ArrayList<>();
    private KeyPattern weights = KeyPattern.ITSELF;
    private boolean sorts = true;
    private boolean descends;
    private boolean byText;
    private long skipped;
    private long most = -1;
    private int destination;

    static void register(CommandTable table) {
        table.addWrite("sort", -2, call -> new SortCommand(call, true).run())
                .flags(DENYOOM, KEYWISE, LAST_KEY, WALKS, MAY_TAKE_LONG, READS_BY_PATTERN)
                .keyFinder(SortCommand::keys)
                .docs("1.0.0", "O(N log N)", "Sorts the elements of a list, a set or a sorted set.",
                        "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] [ASC|DESC]"
                                + " [ALPHA] [STORE destination]");
        table.addRead("sort_ro", -2, call -> new SortCommand(call, false).run())
                .flags(WALKS, READS_BY_PATTERN)
                .docs("7.0.0", "O(N log N)", "As SORT, and stores nothing.",
                        "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] [ASC|DESC] [ALPHA]");
    }

    private static void keys(Request request, IntConsumer keys) {
        keys.accept(1);
        int stored = 0;
        int at = 2;
        while (at + 1 < request.count()) {
            stored = request.is(at, "STORE") ? at + 1 : stored;
            at += request.is(at, "LIMIT") ? 3 : stored > at || request.is(at, "BY") || request.is(at, "GET") ? 2 : 1;
        }
        if (stored > 0) {
            keys.accept(stored);
        }
    }

    private SortCommand(Call call, boolean mayStore) {
        this.call = call;
        this.memory = new ScratchMemory(call);
        for (int i = 2; i < call.count(); i++) {
            int left = call.count() - i - 1;
            if (call.is(i, "ASC") || call.is(i, "DESC")) {
                descends = call.is(i, "DESC");
            } else if (call.is(i, "ALPHA")) {
                byText = true;
            } else if (call.is(i, "LIMIT") && left >= 2) {
                skipped = Math.max(0, call.integer(++i));
                most = call.integer(++i);
            } else if (call.is(i, "STORE") && left >= 1 && mayStore) {
                destination = ++i;
            } else if (call.is(i, "BY") && left >= 1) {
                weights = new KeyPattern(call.bytes(++i));
                sorts &= weights.namesKeys();
            } else if (call.is(i, "GET") && left >= 1) {
                answered.add(new KeyPattern(call.bytes(++i)));
            } else {
                throw CommandException.SYNTAX;
            }
        }
    }

    private void run() {
        boolean exists = call.data().read(call.key(1), call.record(), ValuePart.NONE);
        boolean isSet = exists && call.record().collectionType() == CollectionType.SET;
        if (isSet && !sorts && (destination > 0 || call.inScript())) {
            // A set has no order of its own, and what is stored must not depend on chance.
            sorts = true;
            byText = true;
            weights = KeyPattern.ITSELF;
        }
        if (exists && mayLeave() && call.data().bulk().isInBackground()) {
            storeAnyNumber();
            return;
        }
        if (!exists) {
            answer(List.of());
        } else if (sorts) {
            answer(limited(sorted()));
        } else {
            answer(isSet ? limited(elements()) : elements());
        }
    }

    private List<byte[]> elements() {
        List<byte[]> elements = new ArrayList<>();
        forEachElement(
                (array, offset, size) -> elements.add(memory.keep(Arrays.copyOfRange(array, offset, offset + size))));
        return elements;
    }

    /** In the background a command has the locks of the keys that it names, and of no others. */
    private boolean mayLeave() {
        return destination > 0 && readsNamedKeysOnly();
    }

    private boolean readsNamedKeysOnly() {
        return answered.isEmpty() && !weights.namesKeys();
    }

    private void storeAnyNumber() {
        OpenList stored = call.otherTrees().list();
        try (ExternalSort sort = new ExternalSort(call.data().bulk().newSorter(sorts && descends))) {
            long[] place = {0};
            forEachElement((array, offset, size) -> {
                byte[] element = Arrays.copyOfRange(array, offset, offset + size);
                sort.add(element, sorts ? prefixOf(element) : place[0]++);
            });
            boolean ignored = call.open(stored, destination, REPLACE);
            OpenList.Loader loader = stored.load();
            sort.drainTo(loader, sorts ? skipped : 0, sorts ? most : -1);
            loader.finish();
        }
        call.store(stored, destination, KeyEvent.SORTSTORE);
    }

    private void answer(List<byte[]> elements) {
        List<List<byte @Nullable []>> columns = new ArrayList<>();
        for (KeyPattern pattern : answered.isEmpty() ? List.of(KeyPattern.ITSELF) : answered) {
            columns.add(pattern.lookUp(call, elements, memory));
        }
        OpenList stored = call.otherTrees().list();
        if (destination > 0) {
            boolean ignored = call.open(stored, destination, REPLACE);
        } else {
            call.reply().arrayHeader(new Ranks(0, (long) elements.size() * columns.size()).replyCount());
        }
        for (int row = 0; row < elements.size(); row++) {
            for (List<byte @Nullable []> column : columns) {
                byte[] value = column.get(row);
                if (destination > 0) {
                    stored.push(false, value == null ? NOTHING : value, 0, value == null ? 0 : value.length);
                } else if (value == null) {
                    call.reply().nullBulk();
                } else {
                    call.reply().bulk(value);
                }
            }
        }
        if (destination > 0) {
            call.store(stored, destination, KeyEvent.SORTSTORE);
        }
    }

    /** Of the key whose header {@link Call#record} is. Of a tree that is not sorted, only those that are answered. */
    private void forEachElement(Taker taker) {
        CollectionType type = call.record().collectionType();
        if (type == CollectionType.SET) {
            boolean ignored = call.open(call.collection(), call.key(1), CollectionType.SET);
            if (mayLeave()) {
                call.elements().maybeTakeLong(call.collection().header());
            }
            call.collection().forEach((name, offset, size, _, _, _) -> taker.take(name, offset, size));
            return;
        }
        OpenList list = call.trees().list();
        OpenSortedSet set = call.trees().sortedSet();
        OpenTree source = type == CollectionType.LIST ? list : set;
        boolean ignored = call.open(source, 1, READ);
        Ranks ranks = sorts ? new Ranks(0, source.size()) : new Ranks(0, source.size()).limit(skipped, most, descends);
        source.maybeTakeLong(mayLeave() ? ranks.count() : 0);
        if (readsNamedKeysOnly()) {
            source.maybeTakeLongToScan(ranks.count());
        } else if (call.data().bulk().isLong(ranks.count(), 0)) {
            source.readsMuch();
        }
        for (long i = 0; i < ranks.count(); i++) {
            long rank = ranks.at(i, descends && !sorts);
            if (type == CollectionType.LIST) {
                Tree entry = list.at(rank);
                taker.take(entry.valueArray(), entry.valueOffset(), entry.valueSize());
            } else {
                taker.take(set.at(rank).memberArray(), set.memberOffset(), set.memberSize());
            }
        }
    }

    private double numberOf(byte @Nullable [] text) {
        return text == null ? 0 : numberOf(text, 0, text.length);
    }

    private double numberOf(byte[] text, int offset, int size) {
        double number = byText ? 0 : Doubles.parseLeniently(text, offset, size);
        if (Double.isNaN(number)) {
            throw NO_NUMBER;
        }
        return number + 0.0;
    }

    private List<byte[]> limited(List<byte[]> all) {
        Ranks ranks = new Ranks(0, all.size()).limit(skipped, most, false);
        return all.subList((int) ranks.from(), (int) ranks.to());
    }

    /** Leaves out what lies behind the limit. */
    private List<byte[]> sorted() {
        int count = (int) new Ranks(0, Integer.MAX_VALUE).limit(skipped, most, false).to();
        SortSelection first = new SortSelection(count, byText, descends);
        if (weights.namesKeys()) {
            List<byte[]> elements = elements();
            List<byte @Nullable []> texts = weights.lookUp(call, elements, memory);
            for (int i = 0; i < elements.size(); i++) {
                first.add(elements.get(i), texts.get(i), numberOf(texts.get(i)));
            }
        } else {
            forEachElement(
                    (array, offset, size) -> first.add(array, offset, size, numberOf(array, offset, size), memory));
        }
        return first.sorted();
    }

    private long prefixOf(byte[] element) {
        return byText ? PrefixSort.prefixOf(element) : PrefixSort.prefixOf(numberOf(element));
    }

    /**
     * Sorts the elements of a {@code SORT … STORE} in files. Made for one command in the background; confined to its
     * thread.
     */
    private static final class ExternalSort implements AutoCloseable {
        private static final EntryBytes NO_VALUE = new EntryBytes();

        private final EntrySorter sorter;
        private final EntryBytes key = new EntryBytes();
        private long count;

        ExternalSort(EntrySorter sorter) {
            this.sorter = sorter;
        }

        /** Elements are sorted by their unsigned prefixes, and then by their bytes. */
        void add(byte[] element, long prefix) {
            sorter.add(key.clear().addLong(prefix).add(element), NO_VALUE);
            count++;
        }

        /** Gives a list the elements that {@code LIMIT skipped most} chooses. */
        void drainTo(OpenList.Loader list, long skipped, long most) {
            Ranks chosen = new Ranks(0, count).limit(skipped, most, false);
            long[] rank = {0};
            sorter.drainTo((bytes, offset, size, _, _, _) -> {
                if (rank[0] >= chosen.from() && rank[0] < chosen.to()) {
                    list.add(bytes, offset + Long.BYTES, size - Long.BYTES);
                }
                rank[0]++;
            });
        }

        @Override
        public void close() {
            sorter.close();
        }
    }
}
