package io.ringtail.server.command.json;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.dump.ModuleId;
import io.ringtail.server.command.dump.ModuleReader;
import io.ringtail.server.command.dump.ModuleWriter;
import io.ringtail.server.command.dump.RdbWriter;
import io.ringtail.server.command.module.ModuleType;

/** The type that {@code TYPE} calls {@code ReJSON-RL}: its commands, and its form in dumps. Immutable. */
public final class JsonType extends ModuleType<OpenJson> {
    public static final JsonType TYPE = new JsonType();

    /** In version 3 of the encoding a document is one string: its text. Redis and Valkey write and read that. */
    private static final ModuleId TEXT_PAYLOAD = new ModuleId(CollectionType.JSON.title(), 3);

    private JsonType() {
        super(CollectionType.JSON, "json", Module.JSON, OpenJson::new);
    }

    @Override
    protected void addCommands(CommandTable table) {
        ReadCommands.register(table);
        WriteCommands.register(table);
        ScalarCommands.register(table);
        ArrayCommands.register(table);
    }

    @Override
    public RdbWriter dump(OpenTrees trees) {
        ModuleWriter out = new ModuleWriter(TEXT_PAYLOAD);
        out.string(trees.of(this).text());
        return out.finish();
    }

    @Override
    public boolean reads(ModuleId id) {
        return id.equals(TEXT_PAYLOAD);
    }

    @Override
    public void restore(ModuleReader in, OpenTrees trees) {
        trees.of(this).restore(in.string(), in::count);
        in.requireEnd();
    }

    static Command addWrite(CommandTable table, String name, int arity, CommandHandler handler) {
        return table.addChange(name, arity, handler).flags(CommandFlag.MAY_TAKE_LONG);
    }
}
