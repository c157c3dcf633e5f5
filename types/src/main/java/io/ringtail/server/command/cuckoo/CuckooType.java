package io.ringtail.server.command.cuckoo;

import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.module.ModuleType;

/** Cuckoo filters, and the table of their commands. Immutable. */
public final class CuckooType extends ModuleType<OpenCuckoo> {
    public static final CuckooType TYPE = new CuckooType();

    private static final String GROUP = "cf";
    private static final String ONE = "O(L), L layers";
    private static final String MANY = "O(L) for each item, L layers";
    private static final String INSERTED = "key [CAPACITY capacity] [NOCREATE] ITEMS item [item ...]";

    private CuckooType() {
        super(CollectionType.CUCKOO, "cuckoo", Module.BLOOM, OpenCuckoo::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        addChanges(table);
        addReads(table);
    }

    private static void addChanges(CommandTable table) {
        table.add("cf.reserve", -3, CuckooCommands::reserve)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, FAST)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        "O(1)",
                        "Makes an empty Cuckoo filter.",
                        "key capacity [BUCKETSIZE bucketsize] [MAXITERATIONS maxiterations] [EXPANSION expansion]");
        table.add("cf.add", 3, call -> CuckooCommands.add(call, false))
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Adds an item to a Cuckoo filter.", "key item");
        table.add("cf.addnx", 3, call -> CuckooCommands.add(call, true))
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Adds an item to a Cuckoo filter that lacks it.", "key item");
        table.add("cf.insert", -4, call -> CuckooCommands.insert(call, false))
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", MANY, "Adds items to a Cuckoo filter.", INSERTED);
        table.add("cf.insertnx", -4, call -> CuckooCommands.insert(call, true))
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", MANY, "Adds the items that a Cuckoo filter lacks.", INSERTED);
        table.add("cf.del", 3, CuckooCommands::del)
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Removes one copy of an item from a Cuckoo filter.", "key item");
        table.add("cf.loadchunk", 4, CuckooCommands::loadChunk)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        "O(N), N bytes of the chunk",
                        "Stores a chunk that CF.SCANDUMP has answered.",
                        "key iterator data");
    }

    private static void addReads(CommandTable table) {
        table.add("cf.exists", 3, CuckooCommands::exists)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Says whether a Cuckoo filter may have an item.", "key item");
        table.add("cf.mexists", -3, CuckooCommands::mexists)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        MANY,
                        "Says of each item whether a Cuckoo filter may have it.",
                        "key item [item ...]");
        table.add("cf.count", 3, CuckooCommands::count)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Says how often a Cuckoo filter may have an item.", "key item");
        table.add("cf.info", 2, CuckooCommands::info)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", "O(1)", "Describes a Cuckoo filter.", "key");
        table.add("cf.debug", 2, CuckooCommands::debug)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", "O(1)", "Describes a Cuckoo filter in one line.", "key");
        table.add("cf.compact", 2, CuckooCommands::compact)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", "O(1)", "Confirms that a Cuckoo filter keeps no space for removed items.", "key");
        table.add("cf.scandump", 3, CuckooCommands::scanDump)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        "O(N), N bytes of the chunk",
                        "Answers the next chunk of a Cuckoo filter.",
                        "key iterator");
    }
}
