package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.Producers;
import io.ringtail.server.collection.Producers.Window;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.TypeSettings;
import java.util.Locale;

/** The commands on the {@link Producers} of a stream. Stateless; each handler is confined to its call's thread. */
final class ProducerCommands {
    private ProducerCommands() {}

    static void register(CommandTable table) {
        table.addChange("xcfgset", -2, ProducerCommands::xcfgset)
                .flags(FAST)
                .docs(
                        "8.6.0",
                        "O(M), M remembered messages",
                        "Sets how much a stream remembers for IDMP.",
                        "key [IDMP-DURATION idmp-duration] [IDMP-MAXSIZE idmp-maxsize]");
        table.addChange("xidmprecord", 5, ProducerCommands::xidmprecord)
                .flags(DENYOOM, FAST)
                .docs(
                        "8.6.2",
                        "O(log N)",
                        "Names the producer and the message of an entry, as IDMP does.",
                        "key pid iid stream-id");
    }

    /** The producers of the stream that the call has opened. */
    static Producers of(Call call) {
        TypeSettings settings = call.typeSettings();
        return call.trees().stream().producers(new Window(settings.idmpSeconds(), settings.idmpSize()));
    }

    private static OpenStream open(Call call, String command) {
        OpenStream stream = call.trees().stream();
        if (!call.open(stream, 1, CHANGE)) {
            throw CommandException.NO_SUCH_KEY;
        }
        stream.checkUpgraded(command);
        return stream;
    }

    private static void xcfgset(Call call) {
        OpenStream stream = open(call, "XCFGSET");
        long seconds = 0;
        long size = 0;
        for (int i = 2; i < call.count(); i += 2) {
            if (i + 1 < call.count() && call.is(i, "IDMP-DURATION")) {
                seconds = readLimit(call, i, seconds, Window.SECONDS_MAX, "seconds");
            } else if (i + 1 < call.count() && call.is(i, "IDMP-MAXSIZE")) {
                size = readLimit(call, i, size, Window.SIZE_MAX, "entries");
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (call.count() == 2) {
            throw new CommandException("ERR At least one parameter must be specified");
        }
        Producers producers = of(call);
        Window before = producers.window();
        producers.window(new Window(seconds > 0 ? seconds : before.seconds(), size > 0 ? size : before.size()));
        stream.commit();
        call.reply().ok();
    }

    /** Reads the number behind an option. {@code given} is 0 unless the option has come before. */
    private static long readLimit(Call call, int index, long given, long most, String unit) {
        String option = call.text(index).toUpperCase(Locale.ROOT);
        if (given > 0) {
            throw new CommandException("ERR " + option + " specified multiple times");
        }
        long value = call.integer(index + 1);
        if (value < 1 || value > most) {
            throw new CommandException("ERR " + option + " must be between 1 and " + most + " " + unit);
        }
        return value;
    }

    private static void xidmprecord(Call call) {
        StreamId id = StreamIds.exact(call, 4);
        byte[] producer = GroupCommands.name(call, 2);
        byte[] name = GroupCommands.name(call, 3);
        if (producer.length == 0 || name.length == 0) {
            throw new CommandException(
                    "ERR " + (producer.length == 0 ? "producer" : "idempotent") + " ID must be non-empty");
        }
        OpenStream stream = open(call, "XIDMPRECORD");
        if (stream.indexOf(id) < 0) {
            throw new CommandException("ERR No such message in stream");
        }
        Producers producers = of(call);
        StreamId known = producers.find(producer, name);
        if (known == null) {
            producers.add(new Producers.Message(producer, name, id));
            stream.commit();
        } else if (!known.equals(id)) {
            throw new CommandException("ERR IID already exists for this producer with a different stream ID");
        }
        call.reply().ok();
    }
}
