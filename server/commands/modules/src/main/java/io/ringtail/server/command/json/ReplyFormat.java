package io.ringtail.server.command.json;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import org.jspecify.annotations.Nullable;

/** The option {@code FORMAT} of {@code JSON.GET} and {@code JSON.ARRPOP}: how a value becomes a reply. */
enum ReplyFormat {
    /** The whole reply is one JSON text. */
    STRING,
    /** Each value is a JSON text. */
    STRINGS,
    /** Numbers, booleans and null have their types of RESP3. Each other value is a JSON text. */
    EXPAND1,
    /** All values have their types of RESP3, at any depth. */
    EXPAND;

    /**
     * Reads the option at an argument. Returns null if it is not there: without the name of a format behind it, the
     * word {@code format} is a legacy path.
     *
     * @param usual the command's format as text, which is the only one that RESP2 has
     */
    static @Nullable ReplyFormat at(Call call, int index, ReplyFormat usual) {
        if (index + 1 >= call.count() || !call.is(index, "FORMAT")) {
            return null;
        }
        for (ReplyFormat format : values()) {
            if (call.is(index + 1, format.name())) {
                if (format != usual && call.reply().protocolVersion() < 3) {
                    throw new CommandException("ERR FORMAT argument is not supported on RESP2");
                }
                if (format != usual && format != EXPAND1 && format != EXPAND) {
                    throw new CommandException("ERR wrong reply format");
                }
                return format;
            }
        }
        return null;
    }

    void answer(Query query, JsonValue value, Indentation indentation) {
        ReplyWriter reply = query.call.reply();
        Document document = query.document();
        JsonKind kind = value.kind();
        query.budget.spendOnText(value.size());
        if (this != EXPAND && (this != EXPAND1 || kind == JsonKind.STRING || kind.isContainer())) {
            TextBuffer text = new TextBuffer(query.budget, value.size());
            document.addText(value, text);
            TextBuffer indented = indentation.apply(text, query.budget);
            query.countReply(indented.size());
            reply.bulk(indented.array(), 0, indented.size());
            return;
        }
        query.countReply(kind.isContainer() ? 2 : value.size());
        switch (kind) {
            case NULL -> reply.nullBulk();
            case BOOLEAN -> reply.bool(value.hasText(JsonText.TRUE));
            case INTEGER, NUMBER -> ScalarCommands.answerNumber(reply, value.text());
            case STRING -> reply.bulk(value.string());
            case ARRAY -> {
                reply.arrayHeader(Math.toIntExact(document.count(value)));
                document.forEachChild(value, element -> answer(query, element, indentation));
            }
            case OBJECT -> {
                reply.mapHeader(Math.toIntExact(document.count(value)));
                document.forEachChild(value, member -> {
                    byte[] name = JsonText.unquote(member.name());
                    query.countReply(name.length);
                    reply.bulk(name);
                    answer(query, member, indentation);
                });
            }
        }
    }
}
