package io.ringtail.server.collection;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeBuilder;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The tree of a type that Redis has as a module, such as JSON or a Bloom filter. Commands for any type see it as a
 * summary and entries, and do not know what those mean. Reused for every command of a thread; confined to it.
 */
public abstract class ModuleTree extends OpenTree {
    /** Makes the trees of one type. */
    public interface Factory<T extends ModuleTree> {
        CollectionType type();

        T newTree(DataView data, CollectionView elements);
    }

    private final int summarySize;

    protected ModuleTree(DataView data, CollectionView elements, CollectionType type, MergeRule rule) {
        super(data, elements, type, rule);
        summarySize = rule.summarySize();
    }

    /** Whether the type's commands can work with the summary and the entries, which a client may have made up. */
    protected abstract boolean isWellFormed();

    @Override
    public long size() {
        return tree.count();
    }

    @Override
    protected boolean mayBeEmpty() {
        return true;
    }

    /** Gives the parts of the value in order. A copy of the value and a restored dump of it give the same parts. */
    public void digest(Consumer<byte[]> parts) {
        EntryBytes numbers = new EntryBytes();
        Arrays.stream(summary()).forEach(numbers::addLong);
        parts.accept(numbers.copy());
        for (long rank = 0; rank < tree.count(); rank++) {
            parts.accept(tree.seek(rank).key());
            parts.accept(tree.value());
        }
    }

    /** Whose share a change goes to. */
    protected final int writer() {
        return isChangedAlone() ? WriterShares.ORDERED_WRITER : tree.writer();
    }

    /** A copy of the numbers that the tree keeps beside its entries. */
    public final long[] summary() {
        long[] numbers = new long[summarySize];
        Arrays.setAll(numbers, tree::summary);
        return numbers;
    }

    /** Begins to fill this tree, which was opened to be replaced, with data that are not trusted. */
    public final Restoration restore(long[] summary) {
        return new Restoration(summary);
    }

    /** One filling of the tree. When a method returns false, the command has to fail. */
    public final class Restoration {
        private final TreeBuilder builder = builder();
        private final long[] summary;
        private byte[] lastKey = {};
        private boolean isEmpty = true;

        private Restoration(long[] summary) {
            this.summary = summary;
        }

        /** Returns false if the key is too long or out of order. */
        public boolean add(byte[] key, byte[] value) {
            if (key.length > Tree.KEY_SIZE_MAX || (!isEmpty && Arrays.compareUnsigned(lastKey, key) >= 0)) {
                return false;
            }
            builder.add(key, 0, key.length, value, 0, value.length);
            lastKey = key;
            isEmpty = false;
            return true;
        }

        /** Returns false if the result is no value of the type. */
        public boolean finish() {
            if (summary.length != summarySize || (isEmpty && !mayBeEmpty())) {
                return false;
            }
            for (int i = 0; i < summarySize; i++) {
                tree.summary(i, summary[i]);
            }
            builder.finish();
            return isWellFormed();
        }
    }
}
