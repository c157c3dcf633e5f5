package io.ringtail.server.command.json;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandHandler;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.dump.ModuleReader;
import io.ringtail.server.command.dump.ModuleWriter;
import io.ringtail.server.command.module.ModuleType;

/** The type that {@code TYPE} calls {@code ReJSON-RL}: its commands, and its form in dumps. Immutable. */
public final class JsonType extends ModuleType<OpenJson> {
    public static final JsonType TYPE = new JsonType();

    /** In version 3 of the encoding a document is one string: its text. Redis and Valkey write and read that. */
    private static final class TextPayload implements RedisPayload<OpenJson> {
        private static final int VERSION = 3;

        @Override
        public int version() {
            return VERSION;
        }

        @Override
        public void write(OpenJson document, ModuleWriter out) {
            out.string(document.text());
        }

        @Override
        public boolean reads(int version) {
            return version == VERSION;
        }

        @Override
        public void read(int version, ModuleReader in, OpenJson into) {
            into.restore(in.string(), in::count);
        }
    }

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
    protected RedisPayload<OpenJson> redisPayload() {
        return new TextPayload();
    }

    static Command addRead(CommandTable table, String name, int arity, CommandHandler handler) {
        return table.add(name, arity, handler).flags(CommandFlag.READONLY).keys(1, 1, 1);
    }

    static Command addWrite(CommandTable table, String name, int arity, CommandHandler handler) {
        return table.add(name, arity, handler)
                .flags(CommandFlag.WRITE, CommandFlag.CHANGES_COLLECTION, CommandFlag.MAY_TAKE_LONG)
                .keys(1, 1, 1);
    }
}
