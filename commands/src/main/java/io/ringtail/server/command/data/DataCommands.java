package io.ringtail.server.command.data;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.list.ListCommands;
import io.ringtail.server.command.sorted.SortedSetCommands;
import io.ringtail.server.command.stream.StreamCommands;

/** All commands on data, family by family: what a server adds to its table for them. */
public final class DataCommands {
    private DataCommands() {}

    public static void register(CommandTable table) {
        StringCommands.register(table);
        ConditionCommands.register(table);
        CounterCommands.register(table);
        LcsCommands.register(table);
        BitmapCommands.register(table);
        BitfieldCommands.register(table);
        KeyCommands.register(table);
        SwapCommand.register(table);
        ExpiryCommands.register(table);
        SetCommands.register(table);
        SetWalkCommands.register(table);
        HashCommands.register(table);
        FieldExpiryCommands.register(table);
        ListCommands.register(table);
        SortedSetCommands.register(table);
        StreamCommands.register(table);
        HyperLogLogCommands.register(table);
        ElementScan.register(table);
        ScanCommands.register(table);
        SerializationCommands.register(table);
        InspectionCommands.register(table);
        ModuleTypes.ALL.forEach(type -> type.register(table));
    }
}
