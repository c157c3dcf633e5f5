package io.ringtail.server.command.data;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.list.ListCommands;
import io.ringtail.server.command.sorted.SortedSetCommands;
import io.ringtail.server.command.stream.StreamCommands;

/** All commands on data, family by family: what a server adds to its table for them. */
public final class DataCommands {
    private DataCommands() {}

    public static void register(CommandTable table) {
        table.addGroup("string", StringCommands::register);
        table.addGroup("string", ConditionCommands::register);
        table.addGroup("string", CounterCommands::register);
        table.addGroup("string", LcsCommands::register);
        table.addGroup("bitmap", BitmapCommands::register);
        table.addGroup("bitmap", BitfieldCommands::register);
        KeyCommands.register(table);
        table.addGroup("server", SwapCommand::register);
        ExpiryCommands.register(table);
        table.addGroup("set", SetCommands::register);
        table.addGroup("set", SetWalkCommands::register);
        table.addGroup("hash", HashCommands::register);
        table.addGroup("hash", FieldExpiryCommands::register);
        table.addGroup("list", ListCommands::register);
        table.addGroup("sorted-set", SortedSetCommands::register);
        table.addGroup("stream", StreamCommands::register);
        table.addGroup("hyperloglog", HyperLogLogCommands::register);
        table.addGroup("sorted-set", ElementScan::register);
        ScanCommands.register(table);
        SerializationCommands.register(table);
        InspectionCommands.register(table);
        ModuleTypes.ALL.forEach(type -> type.register(table));
    }
}
