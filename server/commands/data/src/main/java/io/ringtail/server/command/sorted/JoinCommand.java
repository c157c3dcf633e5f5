package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.WALKS;

import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.ScratchMemory;
import io.ringtail.server.command.sorted.JoinedMembers.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * One union, intersection or difference of sorted sets. A plain set counts as a sorted set whose scores are 1. Made
 * for the command; confined to its thread.
 *
 * <p>All inputs can be read in the order of their members' hashes. So a long join is stored in <i>slices</i> of hashes,
 * and only one slice is in memory at a time.
 */
final class JoinCommand {
    private enum Join { UNION, INTER, DIFF }

    private enum Result { LIST, STORE, COUNT }

    private record Input(int key, boolean isPlain, long size) {}

    /** Hashes of members: their upper 32 bits, in {@code [from, to)}. */
    private record Slice(long from, long to) {
        static final long END = 1L << Integer.SIZE;

        static Slice of(long index, long count) {
            return new Slice(END * index / count, END * (index + 1) / count);
        }

        double share() {
            return (double) (to - from) / END;
        }
    }

    private static final int SLICE_MEMBERS = 16_384;

    /** Scanning an input costs less than looking members up, unless it has so many times more of them. */
    private static final int SCANNED_TIMES_MAX = 16;

    private final Call call;
    private final Join join;
    private final Result result;
    private final List<Input> inputs = new ArrayList<>();

    /** By the argument that names the input. */
    private final double[] weights;

    private DoubleBinaryOperator aggregate = Double::sum;

    /** Whether each member of an input counts as 1, whatever its score. */
    private boolean countsMembers;

    private boolean withScores;
    private long countedMax;

    static void register(CommandTable table) {
        addJoin(table, "zunion", Join.UNION, "2.0.0", "what is in any of several sorted sets.");
        addJoin(table, "zinter", Join.INTER, "2.0.0", "what is in all of several sorted sets.");
        addJoin(table, "zdiff", Join.DIFF, "6.2.0", "what is in the first sorted set and in no other.");
        table.add("zintercard", -3, call -> new JoinCommand(call, Join.INTER, Result.COUNT).run())
                .flags(READONLY, WALKS)
                .keyFinder(KeyPositions.countedAt(1))
                .docs("7.0.0", "O(N log N)", "Counts what is in all of several sorted sets.",
                        "numkeys key [key ...] [LIMIT limit]");
    }

    /** Adds the command that lists a join, and the one that stores it. */
    private static void addJoin(CommandTable table, String name, Join join, String storedSince, String what) {
        String inputs = "numkeys key [key ...]"
                + (join == Join.DIFF ? "" : " [WEIGHTS weight [weight ...]] [AGGREGATE <SUM|MIN|MAX|COUNT>]");
        table.add(name, -3, call -> new JoinCommand(call, join, Result.LIST).run())
                .flags(READONLY, WALKS)
                .keyFinder(KeyPositions.countedAt(1))
                .docs("6.2.0", "O(N log N)", "Lists " + what, inputs + " [WITHSCORES]");
        table.addStore(name + "store", -4, call -> new JoinCommand(call, join, Result.STORE).run())
                .flags(WALKS)
                .keyFinder(KeyPositions::findStoredAndCounted)
                .docs(storedSince, "O(N log N)", "Stores " + what, "destination " + inputs);
    }

    private JoinCommand(Call call, Join join, Result result) {
        this.call = call;
        this.join = join;
        this.result = result;
        this.weights = new double[call.count()];
        Arrays.fill(weights, 1);
    }

    private void run() {
        readInputs();
        readOptions();
        if (join != Join.DIFF) {
            // The smallest first: an intersection has no more, and sums are rounded as in Redis.
            inputs.sort(Comparator.comparingLong(Input::size));
        }
        if (result != Result.STORE) {
            call.trees().sortedSet().maybeTakeLongToScan(membersMax());
        }
        switch (result) {
            case COUNT -> count();
            case LIST -> list();
            case STORE -> store();
        }
    }

    private long membersMax() {
        return join == Join.UNION ? inputs.stream().mapToLong(Input::size).sum() : inputs.getFirst().size;
    }

    private JoinedMembers join(Slice slice) {
        int expected = (int) Math.min(inputs.getFirst().size, SLICE_MEMBERS);
        JoinedMembers joined = new JoinedMembers(new ScratchMemory(call), expected);
        addAll(joined, inputs.getFirst(), slice);
        for (Input input : inputs.subList(1, inputs.size())) {
            if (join == Join.UNION) {
                addAll(joined, input, slice);
            } else {
                findAll(joined, input, slice);
                joined.keep(join == Join.INTER);
            }
        }
        return joined;
    }

    private void readInputs() {
        int first = result == Result.STORE ? 3 : 2;
        long count = call.integer(first - 1);
        if (count < 1) {
            String name = call.text(0).toLowerCase(Locale.ROOT);
            throw new CommandException("ERR at least 1 input key is needed for '" + name + "' command");
        }
        if (count > call.count() - first) {
            throw CommandException.SYNTAX;
        }
        for (int key = first; key < first + count; key++) {
            boolean isPlain = call.trees().sortedSet().open(call.key(key), READ) == OpenCollection.Found.ANOTHER_TYPE;
            inputs.add(new Input(key, isPlain, isPlain ? plain(key).size() : call.trees().sortedSet().size()));
        }
    }

    private void readOptions() {
        boolean isWeighed = join != Join.DIFF && result != Result.COUNT;
        for (int i = inputs.getLast().key + 1; i < call.count(); i++) {
            int left = call.count() - i - 1;
            if (isWeighed && call.is(i, "WEIGHTS") && left >= inputs.size()) {
                for (Input input : inputs) {
                    weights[input.key] = call.real(++i, new CommandException("ERR weight value is not a float"));
                }
            } else if (isWeighed && call.is(i, "AGGREGATE") && left > 0) {
                countsMembers = call.is(++i, "COUNT");
                aggregate = switch (call.quoted(i).toUpperCase(Locale.ROOT)) {
                    case "SUM", "COUNT" -> Double::sum;
                    case "MIN" -> (a, b) -> b < a ? b : a;
                    case "MAX" -> (a, b) -> b > a ? b : a;
                    default -> throw CommandException.SYNTAX;
                };
            } else if (result == Result.LIST && call.is(i, "WITHSCORES")) {
                withScores = true;
            } else if (result == Result.COUNT && call.is(i, "LIMIT") && left > 0) {
                countedMax = call.integer(++i, 0, "ERR LIMIT can't be negative");
            } else {
                throw CommandException.SYNTAX;
            }
        }
    }

    private OpenCollection plain(int key) {
        boolean ignored = call.open(call.collection(), call.key(key), CollectionType.SET);
        return call.collection();
    }

    private static double numberOrZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }

    private double weighed(Input input, double score) {
        return weights[input.key] * (countsMembers ? 1 : score);
    }

    private void combine(Member member, double score) {
        member.score = numberOrZero(aggregate.applyAsDouble(member.score, score));
        member.isFound = true;
    }

    private void addAll(JoinedMembers joined, Input input, Slice slice) {
        scan(input, slice, (named, stored) -> {
            double score = numberOrZero(weighed(input, stored));
            if (joined.find(named) instanceof Member known) {
                combine(known, score);
            } else {
                joined.add(named, score);
            }
        });
    }

    /** The taker gets each member with its score. The member is valid during the call. */
    private void scan(Input input, Slice slice, ObjDoubleConsumer<Member> taker) {
        Member named = new Member();
        if (input.size == 0) {
            return;
        }
        if (input.isPlain) {
            try (RecordCursor cursor = plain(input.key).scan(slice.from << Integer.SIZE, Integer.MAX_VALUE)) {
                while (cursor.next() && MemberKeys.hash(cursor.key()) >>> Integer.SIZE < slice.to) {
                    Key key = cursor.key();
                    int hash = (int) (MemberKeys.hash(key) >>> Integer.SIZE);
                    int offset = MemberKeys.memberOffset(key);
                    taker.accept(named.set(hash, key.bytes(), offset, key.size() - offset), 1);
                }
            }
            return;
        }
        OpenSortedSet set = SortedSetCommands.open(call, input.key, READ);
        long end = slice.to == Slice.END ? set.size() : set.countBelowHash((int) slice.to);
        for (long place = slice.from == 0 ? 0 : set.countBelowHash((int) slice.from); place < end; place++) {
            int hash = set.atHashed(place);
            double score = set.score();
            taker.accept(named.set(hash, set.memberArray(), set.memberOffset(), set.memberSize()), score);
        }
    }

    /** Marks the members that the input has too. An intersection takes their scores. */
    private void findAll(JoinedMembers joined, Input input, Slice slice) {
        // An event loop would have to fetch all of a plain set.
        boolean mayScan = !input.isPlain || call.data().bulk().isInBackground();
        if (mayScan && input.size * slice.share() <= (double) SCANNED_TIMES_MAX * joined.all().size()) {
            scan(input, slice, (named, score) -> {
                if (joined.find(named) instanceof Member known) {
                    combine(known, weighed(input, score));
                }
            });
            return;
        }
        ToDoubleFunction<byte[]> scoreOf =
                input.isPlain ? lookUpInPlain(joined, input) : SortedSetCommands.open(call, input.key, READ)::find;
        for (Member member : joined.all()) {
            double score = scoreOf.applyAsDouble(member.name());
            if (!Double.isNaN(score)) {
                combine(member, weighed(input, score));
            }
        }
    }

    private ToDoubleFunction<byte[]> lookUpInPlain(JoinedMembers joined, Input input) {
        OpenCollection set = plain(input.key);
        Key header = set.key();
        Predicate<byte[]> fits = member -> set.fits(member.length);
        if (set.isLarge()) {
            Key[] members = joined.all().stream().map(Member::name).filter(fits)
                    .map(member -> MemberKeys.set(new Key(), header, CollectionType.SET.id(), member, 0, member.length))
                    .toArray(Key[]::new);
            set.expect(members, members.length);
        }
        return member -> fits.test(member) && set.find(member, 0, member.length) ? 1 : Double.NaN;
    }

    private void count() {
        int count = join(Slice.of(0, 1)).all().size();
        call.reply().integer(countedMax == 0 ? count : Math.min(countedMax, count));
    }

    private void list() {
        List<Member> members = join(Slice.of(0, 1)).sorted();
        Listing listing = Listing.of(call.reply(), withScores);
        listing.begin(call.reply(), members.size());
        for (Member each : members) {
            listing.add(call.reply(), each.name(), 0, each.name().length, each.score);
        }
    }

    private void store() {
        long members = membersMax();
        OpenSortedSet made = call.otherTrees().sortedSet();
        made.maybeTakeLong(members);
        long slices = call.data().bulk().isInBackground() ? 1 + members / SLICE_MEMBERS : 1;
        try (OpenSortedSet.Loader loader = made.load()) {
            for (long i = 0; i < slices; i++) {
                for (Member each : join(Slice.of(i, slices)).all()) {
                    loader.add(each.name(), 0, each.name().length, each.score);
                }
            }
            boolean ignored = call.open(made, 1, REPLACE);
            loader.finish();
        }
        call.store(made, 1, switch (join) {
            case UNION -> KeyEvent.ZUNIONSTORE;
            case INTER -> KeyEvent.ZINTERSTORE;
            case DIFF -> KeyEvent.ZDIFFSTORE;
        });
    }
}
