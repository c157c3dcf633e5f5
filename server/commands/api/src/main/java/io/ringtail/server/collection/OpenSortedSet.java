package io.ringtail.server.collection;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.EntrySorter;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A sorted set. Each member has two entries, which one change writes and which therefore merge alike.
 *
 * <pre>
 *   0 · score (8, in the order of its bytes) · member      no value; its rank in the tree is the member's rank
 *   1 · hash of the member (4) · member                    the score, see {@link StoredScore}
 * </pre>
 *
 * <p>A score is never NaN, so NaN stands for "no such member". -0 is stored as 0.
 */
public final class OpenSortedSet extends OpenTree {
    public static final int MEMBER_SIZE_MAX = 500 << 10;

    private static final int BY_SCORE = 0;
    private static final int BY_HASH = 1;
    private static final int BY_SCORE_PREFIX = 9;
    private static final int BY_HASH_PREFIX = 5;
    /** A removal of more than one member in so many goes over all entries by hash. */
    private static final int SWEPT_SHARE = 256;

    private static final int SORTED_BYTES_MAX = 1 << 20;
    private static final byte[] NOTHING = {};

    private static final MergeRule RULE = new MergeRule() {
        @Override
        public void resolve(Tree tree, byte[] key, List<byte[]> values) {
            if (key[0] != BY_HASH) {
                return;
            }
            byte[] member = Arrays.copyOfRange(key, BY_HASH_PREFIX, key.length);
            EntryBytes sum = StoredScore.addUp(values);
            double score = StoredScore.score(sum == null ? values.getFirst() : sum.array(), 0);
            for (byte[] value : values) {
                if (StoredScore.score(value, 0) != score) {
                    boolean ignored = tree.remove(byScore(new EntryBytes(), StoredScore.score(value, 0)).add(member));
                }
            }
            if (sum != null) {
                tree.put(new EntryBytes().add(key), sum);
                tree.put(byScore(new EntryBytes(), score).add(member), new EntryBytes());
            }
        }
    };

    private final EntryBytes found = new EntryBytes();
    private final EntryBytes key = new EntryBytes();
    private final EntryBytes value = new EntryBytes();
    private double foundScore;

    public OpenSortedSet(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.SORTED_SET, RULE);
    }

    private static EntryBytes byScore(EntryBytes into, double score) {
        long bits = Double.doubleToLongBits(score + 0.0);
        return into.clear().addByte(BY_SCORE).addLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
    }

    private void byHash(byte[] member, int offset, int size) {
        int hash = (int) (MemberKeys.hash(member, offset, size) >>> Integer.SIZE);
        found.clear().addByte(BY_HASH).addInt(hash).add(member, offset, size);
    }

    private EntryBytes foundByScore(double score) {
        return byScore(key, score).add(found.array(), BY_HASH_PREFIX, found.size() - BY_HASH_PREFIX);
    }

    @Override
    public long size() {
        return tree.count() / 2;
    }

    // ---- by name; what follows a find is about the member that was looked for

    /** The score of a member; NaN if it is none. */
    public double find(byte[] member, int offset, int size) {
        byHash(member, offset, size);
        foundScore = tree.find(found) ? StoredScore.score(tree.valueArray(), tree.valueOffset()) : Double.NaN;
        return foundScore;
    }

    public double find(byte[] member) {
        return find(member, 0, member.length);
    }

    public long rankOfFound() {
        return tree.rank(foundByScore(foundScore));
    }

    /** Gives the member a score, and adds it if it was none. */
    public void setFound(double score) {
        StoredScore.writeSet(value.clear(), score);
        store(score);
    }

    /** Adds to the member's score so that what others add at the same time counts, too. The sum must be a number. */
    public void addToFound(double delta) {
        StoredScore.writeAdded(value.clear(), tree, !Double.isNaN(foundScore), delta);
        store(StoredScore.score(value.array(), 0));
    }

    private void store(double score) {
        if (Double.isNaN(foundScore)) {
            tree.add(found, value.array(), 0, value.size());
        } else {
            tree.replace(value.array(), 0, value.size());
            tree.removeUnread(foundByScore(foundScore));
        }
        tree.add(foundByScore(score), NOTHING, 0, 0);
    }

    public void removeFound() {
        tree.remove();
        tree.removeUnread(foundByScore(foundScore));
    }

    // ---- all at once

    /** Fills a set that was opened to be replaced. Confined to the command's thread. */
    public final class Loader implements AutoCloseable {
        private final EntrySorter sorter = newSorter();
        private long count;

        /** Adds a member that it has not. */
        public void add(byte[] member, int offset, int size, double score) {
            maybeTakeLong(++count);
            byHash(member, offset, size);
            StoredScore.writeSet(value.clear(), score);
            sorter.add(found, value);
            sorter.add(foundByScore(score), value.clear());
        }

        public void finish() {
            TreeBuilder builder = builder();
            sorter.drainTo(builder::add);
            builder.finish();
        }

        @Override
        public void close() {
            sorter.close();
        }
    }

    public Loader load() {
        return new Loader();
    }

    // ---- by rank

    /** How many members have a lower score, or also an equal one. */
    public long countBelow(double score, boolean orEqual) {
        return tree.rank(orEqual ? byScore(key, score).behindPrefix() : byScore(key, score));
    }

    /** How many members come before a text, or are it. Meaningful if the members' texts ascend with their ranks. */
    public long countBefore(byte[] text, boolean orEqual) {
        if (size() > 0 && at(0).score() == at(size() - 1).score()) {
            byScore(key, score()).add(text);
            return tree.rank(orEqual ? key.addByte(0) : key);
        }
        long low = 0;
        for (long high = size(); low < high; ) {
            long middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(at(middle).member(), text) < (orEqual ? 1 : 0)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Moves to the member of a rank. */
    public OpenSortedSet at(long rank) {
        tree.seek(rank);
        return this;
    }

    /** Removes the members of the ranks {@code [from, to)}. */
    public void remove(long from, long to) {
        if (to - from == size()) {
            tree.removeAll();
            return;
        }
        if (to - from == 1) {
            removeByScore(from);
            tree.removeUnread(found);
            return;
        }
        if (to - from > Math.max(BulkWrites.LONG_COUNT, size() / SWEPT_SHARE)) {
            maybeTakeLongToRemove(to - from);
            tree.removeMembers(from, to);
            return;
        }
        maybeTakeLong(to - from);
        // In the order of their hashes, many removals reach a page together.
        for (long left = to - from; left > 0; ) {
            List<byte[]> hashed = new ArrayList<>();
            for (long bytes = 0; left > 0 && bytes < SORTED_BYTES_MAX; left--, bytes += found.size()) {
                removeByScore(from);
                hashed.add(Arrays.copyOf(found.array(), found.size()));
            }
            hashed.sort(Arrays::compareUnsigned);
            hashed.forEach(each -> tree.removeUnread(found.clear().add(each)));
        }
    }

    /** Leaves the member's other key in {@link #found}. */
    private void removeByScore(long rank) {
        at(rank).byHash(memberArray(), memberOffset(), memberSize());
        tree.remove();
    }

    /** How many members have a lower hash, which is unsigned. */
    public long countBelowHash(int hash) {
        return tree.rank(key.clear().addByte(BY_HASH).addInt(hash)) - size();
    }

    /** Moves to a member by its place in the order of hashes, and returns its hash. */
    public int atHashed(long place) {
        tree.seek(size() + place);
        return EntryBytes.intAt(tree.keyArray(), tree.keyOffset() + 1);
    }

    // ---- the member that it has moved to

    private boolean isAtHashed() {
        return tree.keyArray()[tree.keyOffset()] == BY_HASH;
    }

    public double score() {
        if (isAtHashed()) {
            return StoredScore.score(tree.valueArray(), tree.valueOffset());
        }
        long bits = EntryBytes.longAt(tree.keyArray(), tree.keyOffset() + 1);
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }

    public byte[] memberArray() {
        return tree.keyArray();
    }

    public int memberOffset() {
        return tree.keyOffset() + (isAtHashed() ? BY_HASH_PREFIX : BY_SCORE_PREFIX);
    }

    public int memberSize() {
        return tree.keySize() - (isAtHashed() ? BY_HASH_PREFIX : BY_SCORE_PREFIX);
    }

    public byte[] member() {
        return Arrays.copyOfRange(memberArray(), memberOffset(), memberOffset() + memberSize());
    }
}
