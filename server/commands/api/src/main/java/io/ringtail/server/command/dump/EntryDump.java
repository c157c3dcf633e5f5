package io.ringtail.server.command.dump;

import static io.ringtail.server.command.dump.RdbReader.check;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.Tree;
import io.ringtail.server.collection.ModuleTree;

/**
 * Ringtail's own dump of a {@link ModuleTree}: its summary and its entries as they are. It is the payload of a module
 * that Redis does not have, so Redis refuses it, and tools for RDB files can skip it. The layout is in {@code
 * docs/formats/trees.md}. Stateless.
 */
public final class EntryDump {
    /** The name of the module is this and the type's id in three digits. */
    private static final String PREFIX = "rtail-";

    private static final int VERSION = 1;

    /** A root counts its summary in one byte. */
    private static final int SUMMARY_SIZE_MAX = 255;

    private EntryDump() {}

    public static ModuleId idOf(CollectionType type) {
        return new ModuleId(PREFIX + Integer.toString(1000 + type.id()).substring(1), VERSION);
    }

    /** Whether only Ringtail reads a payload with this id. */
    public static boolean isOwn(ModuleId id) {
        return id.name().startsWith(PREFIX);
    }

    public static RdbWriter write(ModuleTree tree) {
        ModuleWriter out = new ModuleWriter(idOf(tree.type()));
        long[] summary = tree.summary();
        out.unsigned(summary.length);
        for (long number : summary) {
            out.unsigned(number);
        }
        out.unsigned(tree.size());
        for (long rank = 0; rank < tree.size(); rank++) {
            Tree entry = tree.entries().seek(rank);
            out.string(entry.keyArray(), entry.keyOffset(), entry.keySize());
            out.string(entry.valueArray(), entry.valueOffset(), entry.valueSize());
        }
        return out.finish();
    }

    /** Fills a tree that was opened to be replaced. Throws if the payload is no value of the tree's type. */
    public static void read(ModuleReader in, ModuleTree into) {
        long summarySize = in.unsigned();
        check(summarySize >= 0 && summarySize <= SUMMARY_SIZE_MAX);
        long[] summary = new long[(int) summarySize];
        for (int i = 0; i < summary.length; i++) {
            summary[i] = in.unsigned();
        }
        ModuleTree.Restoration restoration = into.restore(summary);
        long count = in.unsigned();
        check(count >= 0);
        for (long i = 0; i < count; i++) {
            byte[] key = in.string();
            byte[] value = in.string();
            in.count((long) TreeDump.ELEMENT_BYTES + key.length + value.length);
            check(restoration.add(key, value));
        }
        check(restoration.finish());
    }
}
