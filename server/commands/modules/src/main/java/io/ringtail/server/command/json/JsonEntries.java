package io.ringtail.server.command.json;

import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.server.collection.Positions;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a document in a {@link Tree}; docs/formats/json.md has the bytes.
 *
 * <pre>
 *   key                                 value
 *   1 (8)                               the root; see {@link RootEntry}
 *   id of an object (8) · quoted name   sequence (8) · a member
 *   id of an array (8) · position       an element
 *   id of an array (8) · number (8)     a leaf or a node of a {@link RunArray}
 *   id of a string (8) · offset (4)     a piece of it; see {@link LongStrings}
 * </pre>
 *
 * <p>A scalar, or a container of up to {@value #PACKED_SIZE_MAX} bytes, is <i>packed</i>: its entry holds its text. A
 * larger container is <i>spread</i>: its entry holds its id, and each child has an entry. So a change rewrites at most
 * that much beside the value, and a small document is one part. A change that may race with others spreads all
 * containers that it writes, because trees merge entry by entry. Any other change spreads an array of short elements
 * into runs of them, and a long string into pieces. Only this class sees those pieces.
 *
 * <ol>
 *   <li>Exactly one entry refers to an id, and that entry never moves. So there are no cycles, also after a merge.
 *   <li>An object has an even id, and an array an odd one. A negative id is that of a string if it is even, and
 *       else that of an array with runs.
 *   <li>One counter, which only grows, makes the ids, the sequences, the numbers and the positions at the ends of
 *       arrays.
 * </ol>
 *
 * <p>Made for one command; confined to its thread.
 */
final class JsonEntries {
    static final int PACKED_SIZE_MAX = 2048;

    /** The first byte of a reference. No JSON text begins with it. */
    static final byte REFERENCE = 0;

    private static final int REFERENCE_SIZE = 1 + Long.BYTES;
    private static final int COUNTER = 0;

    static final MergeRule RULE = new MergeRule() {
        @Override
        public int summarySize() {
            return 1;
        }

        @Override
        public void mergeSummary(long[] summary, long[] other) {
            summary[COUNTER] = Math.max(summary[COUNTER], other[COUNTER]);
        }

        /** Frees the containers that have lost, and mends the arrays with runs that several have changed. */
        @Override
        public void resolve(Tree tree, byte[] key, List<byte[]> values) {
            JsonEntries entries = new JsonEntries(tree, () -> false, () -> false, new Budget(0, () -> {}));
            long id = EntryBytes.longAt(key, 0);
            if (hasRuns(id) && EntryBytes.longAt(key, Long.BYTES) == RunIndex.TOP) {
                entries.runs(id).recount();
            }
            int start = textStart(id);
            for (byte[] lost : values.subList(1, values.size())) {
                if (lost[start] == REFERENCE) {
                    entries.drop(EntryBytes.longAt(lost, start + 1));
                }
            }
        }
    };

    /** The ranks {@code [from, to)} of the children of a spread container. A change of the tree outdates them. */
    record Span(long id, long from, long to) {
        long count() {
            return to - from;
        }
    }

    private final Tree tree;
    private final BooleanSupplier packs;
    private final BooleanSupplier knowsRuns;
    private final Budget budget;
    private final EntryBytes key = new EntryBytes();

    /** How far the counter has advanced beyond what the tree has. */
    private long unsavedCount;

    private boolean isChanged;

    private long runChangeCount;

    /** The arrays with runs whose elements the budget has allowed for. */
    private @Nullable Set<Long> countedArrays;

    /**
     * @param packs whether no other change can race with this one, so that values may share an entry
     * @param knowsRuns whether all nodes can read arrays with runs, and strings in pieces
     */
    JsonEntries(Tree tree, BooleanSupplier packs, BooleanSupplier knowsRuns, Budget budget) {
        this.tree = tree;
        this.packs = packs;
        this.knowsRuns = knowsRuns;
        this.budget = budget;
        budget.allowEntries(tree.count());
    }

    static boolean isObject(long id) {
        return (id & 1) == 0;
    }

    static boolean hasRuns(long id) {
        return id < 0 && !isObject(id);
    }

    private static boolean isString(long id) {
        return id < 0 && isObject(id);
    }

    /** Whether the current entry has a reference at an offset of its value. Does not read a large value. */
    static boolean isAtReference(Tree tree, int start) {
        return tree.valueSize() == start + REFERENCE_SIZE && tree.valueArray()[tree.valueOffset() + start] == REFERENCE;
    }

    private static int textStart(long id) {
        return isObject(id) ? Long.BYTES : 0;
    }

    /** The quoted name or the position in a key. */
    static byte[] suffixOf(byte[] key) {
        return Arrays.copyOfRange(key, Long.BYTES, key.length);
    }

    // ---- reading

    Part root() {
        byte[] content = RootEntry.read(tree, key);
        budget.spendOnText(content.length);
        return withString(new Part(RootEntry.KEY, 0, 0, content));
    }

    @Nullable
    Part member(long id, byte[] name, int depth) {
        budget.spend(Budget.STEPS_OF_ENTRY);
        return tree.find(key.clear().addLong(id).add(name)) ? read(key.copy(), depth) : null;
    }

    /** The present state of the entry that a part is a copy of; null if it has been removed. */
    @Nullable
    Part readAgain(Part part) {
        if (Arrays.equals(part.key, RootEntry.KEY)) {
            return root();
        }
        return tree.find(key.clear().add(part.key)) ? read(part.key, part.depth) : null;
    }

    RunArray runs(long id) {
        RunArray array = new RunArray(this, tree, id, budget);
        if (countedArrays == null) {
            countedArrays = new HashSet<>();
        }
        if (countedArrays.add(id)) {
            budget.allowEntries(array.count());
        }
        return array;
    }

    Span children(long id) {
        budget.spend(Budget.STEPS_OF_ENTRY);
        return new Span(
                id, tree.rank(key.clear().addLong(id)), tree.rank(key.clear().addLong(id + 1)));
    }

    Part at(long rank, int depth) {
        return read(tree.seek(rank).key(), depth);
    }

    private Part read(byte[] ofKey, int depth) {
        budget.spend(Budget.STEPS_OF_ENTRY);
        budget.spendOnText(tree.valueSize());
        int start = textStart(EntryBytes.longAt(ofKey, 0));
        byte[] value = tree.valueArray();
        int offset = tree.valueOffset();
        long sequence = start == 0 ? 0 : EntryBytes.longAt(value, offset);
        return withString(
                new Part(ofKey, sequence, depth, Arrays.copyOfRange(value, offset + start, offset + tree.valueSize())));
    }

    /** Gives a part that refers to a string in pieces the text of that string. */
    Part withString(Part part) {
        if (part.text[0] == REFERENCE && isString(EntryBytes.longAt(part.text, 1))) {
            part.stringId = EntryBytes.longAt(part.text, 1);
            part.text = LongStrings.read(tree, children(part.stringId), budget);
        }
        return part;
    }

    /** The entries of an object are sorted by name. Returns their indexes in the order in which they were added. */
    int[] orderOf(Span members) {
        long[] sequences = new long[Math.toIntExact(members.count())];
        for (int i = 0; i < sequences.length; i++) {
            budget.spend(Budget.STEPS_OF_ENTRY);
            sequences[i] = EntryBytes.longAt(tree.seek(members.from + i).valueArray(), tree.valueOffset());
        }
        long[] sorted = sequences.clone();
        Arrays.sort(sorted);
        // Members that two nodes have added at the same time may have one sequence. Their names decide then.
        Arrays.setAll(sequences, i -> (long) Arrays.binarySearch(sorted, sequences[i]) << Integer.SIZE | i);
        Arrays.sort(sequences);
        int[] order = new int[sequences.length];
        Arrays.setAll(order, i -> (int) sequences[i]);
        return order;
    }

    // ---- writing

    boolean isChanged() {
        return isChanged;
    }

    boolean mayRace() {
        return !packs.getAsBoolean();
    }

    /** Grows with each change of an array with runs. */
    long runChangeCount() {
        return runChangeCount;
    }

    void write(Part part) {
        dropString(part);
        JsonValue value = JsonValue.of(part, null);
        RunArray.Stretch stretch = part.stretch;
        if (stretch == null) {
            write(part.key, part.sequence, value);
        } else {
            spliceRuns(
                    stretch.id(), stretch.from(), stretch.to(), part.isRun() ? value.packedChildren() : List.of(value));
        }
    }

    /** See {@link RunArray#splice}. */
    void spliceRuns(long id, long from, long to, List<JsonValue> values) {
        runs(id).splice(from, to, values);
        runChangeCount++;
        isChanged = true;
    }

    void addMember(long id, byte[] name, JsonValue value) {
        write(key.clear().addLong(id).add(name).copy(), nextCount(), value);
    }

    void append(long id, JsonValue value) {
        addAtDigit(id, nextCount(), value);
    }

    private void addAtDigit(long id, long count, JsonValue value) {
        key.clear().addLong(id);
        Positions.addLevel(key, Math.multiplyExact(count, Positions.STEP), tree.writer());
        write(key.copy(), 0, value);
    }

    /**
     * Inserts elements so that the first has the given index.
     *
     * @return false, with nothing changed, if the positions there have grown too long
     */
    boolean insert(Span elements, long index, List<ParsedJson> values) {
        if (index == elements.count()) {
            values.forEach(value -> append(elements.id, value.value()));
            return true;
        }
        if (index == 0) {
            values.reversed().forEach(value -> addAtDigit(elements.id, -nextCount(), value.value()));
            return true;
        }
        byte[] before = suffixOf(tree.seek(elements.from + index - 1).key());
        byte[] after = suffixOf(tree.seek(elements.from + index).key());
        EntryBytes position = new EntryBytes();
        if (Positions.isTooLong(Positions.between(before, after, tree.writer(), position))) {
            return false;
        }
        for (ParsedJson value : values) {
            before = Positions.between(before, after, tree.writer(), position).copy();
            write(key.clear().addLong(elements.id).add(before).copy(), 0, value.value());
        }
        return true;
    }

    private void write(byte[] toKey, long sequence, JsonValue value) {
        budget.spendFreely(2L * Budget.STEPS_OF_ENTRY);
        budget.spendOnText(value.size());
        boolean spreads = !value.isSpread()
                && (isTooLargeToPack(value) || (mayRace() && value.kind().isContainer()));
        EntryBytes stored = new EntryBytes(Long.BYTES + (spreads ? REFERENCE_SIZE : value.size()));
        if (isObject(EntryBytes.longAt(toKey, 0))) {
            stored.addLong(sequence);
        }
        if (spreads) {
            stored.addByte(REFERENCE).addLong(spread(value));
        } else {
            stored.add(value.part.text, value.start, value.size());
        }
        if (Arrays.equals(toKey, RootEntry.KEY)) {
            RootEntry.write(tree, stored, key);
        } else {
            tree.put(key.clear().add(toKey), stored);
        }
        isChanged = true;
    }

    boolean isTooLargeToPack(JsonValue value) {
        return value.size() > PACKED_SIZE_MAX && (value.kind().isContainer() || (LongStrings.suits(value) && mayCut()));
    }

    /** Whether arrays may be written in runs, and strings in pieces. */
    private boolean mayCut() {
        return !mayRace() && knowsRuns.getAsBoolean();
    }

    /** Writes the children of a packed container, or the pieces of a string. Returns the id to refer to them by. */
    long spread(JsonValue value) {
        long id = newId(value.kind());
        long negativeId = id | Long.MIN_VALUE;
        if (value.kind() == JsonKind.STRING) {
            LongStrings.write(tree, negativeId, value);
            return negativeId;
        }
        if (!isObject(id) && mayCut() && RunArray.suits(value)) {
            new RunArray(this, tree, negativeId, budget).fill(value);
            return negativeId;
        }
        for (JsonValue child = value.firstPacked(); child != null; child = child.nextPacked()) {
            if (isObject(id)) {
                addMember(id, child.name(), child);
            } else {
                append(id, child);
            }
        }
        return id;
    }

    /**
     * The counter alone would give two nodes the same id, and so would a key that was deleted and made anew. So the
     * ids of a change count from a hash of its version, which has 61 bits.
     */
    private long newId(JsonKind kind) {
        key.clear().addLong(tree.hlc()).addInt(tree.writer());
        long first = MemberKeys.hash(key.array(), 0, key.size()) >>> 3;
        return (first + nextCount()) << 1 | (kind == JsonKind.ARRAY ? 1 : 0);
    }

    /** For a leaf or a node of an array with runs. Bits of the writer keep apart what two nodes number alike. */
    long newNumber() {
        return nextCount() << Character.SIZE | (char) tree.writer();
    }

    private long nextCount() {
        return tree.summary(COUNTER) + ++unsavedCount;
    }

    /** Comes behind the last write of a command. */
    void saveCounter() {
        if (unsavedCount > 0) {
            tree.summary(COUNTER, tree.summary(COUNTER) + unsavedCount);
            unsavedCount = 0;
        }
    }

    // ---- removing

    /** Removes an entry, but not the container that it may refer to. */
    void remove(Part part) {
        budget.spend(Budget.STEPS_OF_ENTRY);
        dropString(part);
        if (part.stretch == null) {
            isChanged |= tree.remove(key.clear().add(part.key));
        } else {
            spliceRuns(part.stretch.id(), part.firstIndex(), part.endIndex(), List.of());
        }
    }

    private void dropString(Part part) {
        if (part.stringId != Part.NO_ID) {
            drop(part.stringId);
            part.stringId = Part.NO_ID;
        }
    }

    /** Removes all that lies in a spread container. */
    void drop(long id) {
        drop(children(id));
    }

    /** Removes some children of a container, and all that lies in them. */
    void drop(Span children) {
        budget.spendFreely(children.count() * Budget.STEPS_OF_ENTRY);
        int start = textStart(children.id);
        EntryBytes ids = new EntryBytes(0);
        for (long rank = children.from; rank < children.to; rank++) {
            if (isAtReference(tree.seek(rank), start)) {
                ids.add(tree.valueArray(), tree.valueOffset() + start + 1, Long.BYTES);
            }
        }
        removeRanks(children.from, children.to);
        for (int at = 0; at < ids.size(); at += Long.BYTES) {
            drop(EntryBytes.longAt(ids.array(), at));
        }
    }

    /** Removes all entries but the root's. Among them are those that a merge has left without a parent. */
    void dropBeneathRoot() {
        long from = tree.rank(key.clear().addLong(RootEntry.ID + 1));
        budget.spendFreely((tree.count() - from) * Budget.STEPS_OF_ENTRY);
        removeRanks(from, tree.count());
    }

    private void removeRanks(long from, long to) {
        if (from < to) {
            tree.removeRanks(from, to);
            isChanged = true;
        }
    }
}
