package io.ringtail.server.command.json;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.json.Change.Target;
import io.ringtail.server.command.json.JsonNumbers.Operation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The commands on numbers, strings and booleans. Stateless; a handler is confined to its call's thread. */
final class ScalarCommands {
    private ScalarCommands() {}

    static void register(CommandTable table) {
        JsonType.addWrite(table, "json.numincrby", 4, call -> calculate(call, Operation.ADD, "json.numincrby"))
                .docs("1.0.0", "O(log N) for each match", "Adds to numbers.", "key path value");
        JsonType.addWrite(table, "json.nummultby", 4, call -> calculate(call, Operation.MULTIPLY, "json.nummultby"))
                .docs("1.0.0", "O(log N) for each match", "Multiplies numbers.", "key path value");
        JsonType.addWrite(table, "json.numpowby", 4, call -> calculate(call, Operation.POWER, "json.numpowby"))
                .docs("1.0.0", "O(log N) for each match", "Raises numbers to a power.", "key path value");
        JsonType.addWrite(table, "json.toggle", -2, ScalarCommands::toggle)
                .docs("2.0.0", "O(log N) for each match", "Negates booleans.", "key [path]");
        JsonType.addWrite(table, "json.strappend", -3, ScalarCommands::strappend)
                .flags(CommandFlag.DENYOOM)
                .docs("1.0.0", "O(N), N bytes of the strings", "Appends to strings.", "key [path] value");
        table.addRead("json.strlen", -2, ScalarCommands::strlen)
                .docs("1.0.0", "O(N), N bytes of the strings", "Counts the bytes of strings.", "key [path]");
    }

    private static void calculate(Call call, Operation operation, String event) {
        Query query = Query.changing(call);
        Change change = new Change(query, 2);
        ParsedJson operand = query.value(3);
        if (!operand.value().kind().isNumeric()) {
            throw new CommandException("ERR bad input number");
        }
        List<byte @Nullable []> results = change.apply(Target.NUMBER, event, (editor, number) -> {
            byte[] result = JsonNumbers.apply(operation, number.text(), operand.text());
            editor.replace(number, result);
            return result;
        });
        if (call.reply().protocolVersion() == 3) {
            change.answerAll(results, ScalarCommands::answerNumber);
        } else if (change.isLegacy()) {
            call.reply().bulk(change.last(Target.NUMBER, results));
        } else {
            TextBuffer text = new TextBuffer(query.budget, 0).add('[');
            results.forEach(result -> text.separate().add(Objects.requireNonNullElse(result, JsonText.NULL)));
            call.reply().bulk(text.add(']').finish());
        }
    }

    static void answerNumber(ReplyWriter reply, byte[] number) {
        if (JsonNumbers.isLong(number)) {
            reply.integer(JsonNumbers.integer(number));
        } else {
            reply.doubleValue(JsonNumbers.real(number));
        }
    }

    private static void toggle(Call call) {
        Change change = new Change(Query.changing(call).atMost(3), 2);
        List<@Nullable Boolean> results = change.apply(Target.BOOLEAN, "json.toggle", (editor, bool) -> {
            boolean becomesTrue = bool.hasText(JsonText.FALSE);
            editor.replace(bool, becomesTrue ? JsonText.TRUE : JsonText.FALSE);
            return becomesTrue;
        });
        if (change.isLegacy()) {
            call.reply().bulk(change.last(Target.BOOLEAN, results).toString());
        } else {
            change.answerAll(results, (reply, isTrue) -> reply.integer(isTrue ? 1 : 0));
        }
    }

    private static void strappend(Call call) {
        Query query = Query.changing(call).atMost(4);
        Change change = new Change(query, call.count() == 4 ? 2 : call.count());
        ParsedJson more = query.value(call.count() - 1);
        if (more.value().kind() != JsonKind.STRING) {
            throw new CommandException("ERR the value to append must be a JSON string, with its quotes");
        }
        change.applyAndAnswer(Target.STRING, "json.strappend", (editor, string) -> editor.append(string, more));
    }

    private static void strlen(Call call) {
        ReadCommands.answerLengths(Query.reading(call), JsonKind.STRING, string -> string.string().length);
    }
}
