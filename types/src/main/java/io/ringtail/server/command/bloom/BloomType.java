package io.ringtail.server.command.bloom;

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

/** Bloom filters, and the table of their commands. Immutable. */
public final class BloomType extends ModuleType<OpenBloom> {
    public static final BloomType TYPE = new BloomType();

    private static final String GROUP = "bf";
    private static final String ONE = "O(L), L layers";
    private static final String MANY = "O(L) for each item, L layers";

    private BloomType() {
        super(CollectionType.BLOOM, "bloom", Module.BLOOM, OpenBloom::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        addChanges(table);
        addReads(table);
    }

    private static void addChanges(CommandTable table) {
        table.add("bf.reserve", -4, BloomCommands::reserve)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM, FAST)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        "O(1)",
                        "Makes an empty Bloom filter.",
                        "key error_rate capacity [EXPANSION expansion] [NONSCALING]");
        table.add("bf.add", 3, BloomCommands::add)
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Adds an item to a Bloom filter.", "key item");
        table.add("bf.madd", -3, BloomCommands::madd)
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", MANY, "Adds items to a Bloom filter.", "key item [item ...]");
        table.add("bf.insert", -4, BloomCommands::insert)
                .flags(WRITE, CHANGES_COLLECTION, READS_FIRST, DENYOOM, MAY_TAKE_LONG)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        MANY,
                        "Adds items to a Bloom filter, which it makes as it is told.",
                        "key [CAPACITY capacity] [ERROR error] [EXPANSION expansion] [NOCREATE] [NONSCALING] ITEMS"
                                + " item [item ...]");
        table.add("bf.loadchunk", 4, BloomCommands::loadChunk)
                .flags(WRITE, CHANGES_COLLECTION, DENYOOM)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        "O(N), N bytes of the chunk",
                        "Stores a chunk that BF.SCANDUMP has answered.",
                        "key iterator data");
    }

    private static void addReads(CommandTable table) {
        table.add("bf.exists", 3, BloomCommands::exists)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Says whether a Bloom filter may have an item.", "key item");
        table.add("bf.mexists", -3, BloomCommands::mexists)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        MANY,
                        "Says of each item whether a Bloom filter may have it.",
                        "key item [item ...]");
        table.add("bf.card", 2, BloomCommands::card)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "2.4.4", "O(1)", "Counts the items that were added to a Bloom filter.", "key");
        table.add("bf.info", -2, BloomCommands::info)
                .flags(READONLY, FAST)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Describes a Bloom filter.", "key [CAPACITY|SIZE|FILTERS|ITEMS|EXPANSION]");
        table.add("bf.debug", 2, BloomCommands::debug)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(GROUP, "1.0.0", ONE, "Describes the layers of a Bloom filter.", "key");
        table.add("bf.scandump", 3, BloomCommands::scanDump)
                .flags(READONLY)
                .keys(1, 1, 1)
                .docs(
                        GROUP,
                        "1.0.0",
                        "O(N), N bytes of the chunk",
                        "Answers the next chunk of a Bloom filter.",
                        "key iterator");
    }
}
