package io.ringtail.server.command.admin;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.cluster.ClusterCommands;
import io.ringtail.server.command.cluster.MemberCommands;
import io.ringtail.server.command.cluster.RepairCommands;
import io.ringtail.server.command.cluster.RingCommands;
import io.ringtail.server.command.cluster.SiblingCommands;
import io.ringtail.server.command.service.Services;

/** Registers every command that is not about keys and values: connections, transactions, the server itself. */
public final class ControlCommands {
    private ControlCommands() {}

    public static void register(CommandTable table, Services services) {
        ConnectionCommands.register(table, services);
        ClientCommands.register(table, services);
        AclCommands.register(table, services.security());
        TransactionCommands.register(table);
        PubSubCommands.register(table, services);
        ScriptCommands.register(table, services.scripts());
        FunctionCommands.register(table, services.scripts());
        CommandCommands.register(table);
        ConfigCommands.register(table, services);
        InfoCommand.register(table, services);
        ServerCommands.register(table, services);
        CommandLogCommands.register(table, services);
        DiagnosticCommands.register(table, services);
        HotKeysCommands.register(table, services);
        DebugCommands.register(table, services);
        ClusterCommands.register(table, services);
        RingCommands.register(table, services);
        SiblingCommands.register(table, services);
        RepairCommands.register(table, services);
        MemberCommands.register(table, services);
    }
}
