package io.ringtail.server.command.admin;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.protocol.Printable;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.GlobPattern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.data.InspectionCommands;
import io.ringtail.server.command.data.ValueDigest;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.script.LoggingHost;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;

/** {@code DEBUG}, as far as tools that test a Redis server need it. Safe for concurrent use. */
final class DebugCommands {
    private static final double MAX_SLEEP_SECONDS = 3600;

    private DebugCommands() {}

    static void register(CommandTable table, Services services) {
        Subcommands debug = Subcommands.of(table, "debug", "server", "1.0.0", "For testing.")
                .each("Depends on the argument", ADMIN, NOSCRIPT, LOADING, STALE);
        debug.add("sleep", 3, DebugCommands::sleep, "Answers after a while.", "seconds").flags(WORKER);
        debug.add("object", 3, InspectionCommands::describe, "Describes a value.", "key")
                .flags(READONLY)
                .keys(2, 2, 1);
        debug.add("digest-value", -2, ValueDigest::answer, "Answers Redis' checksum of each value.", "[key ...]")
                .flags(READONLY)
                .keys(2, -1, 1);
        debug.add("protocol", 3, DebugCommands::protocol, "Answers an example of a reply type.",
                "STRING|INTEGER|DOUBLE|NULL|ARRAY|SET|MAP|ATTRIB|PUSH|VERBATIM|TRUE|FALSE|BIGNUM");
        debug.add("error", 3, DebugCommands::error, "Answers an error.", "message");
        debug.add("log", 3, DebugCommands::log, "Writes to the server's log.", "message");
        debug.add("stringmatch-len", 4, DebugCommands::stringmatch, "Matches a long text.", "length pattern")
                .flags(WORKER, NO_MULTI);
        debug.add("reload", -2, call -> reload(services, call), "Writes what is in memory to tables.", "[option ...]")
                .flags(WORKER, NO_MULTI);
        for (String ignored : new String[] {
            "quicklist-packed-threshold", "listpack-entries",
            "pause-cron", "dict-resizing"
        }) {
            debug.add(ignored, -2, call -> call.reply().ok(), "Accepted and of no effect.", "[argument ...]");
        }
        debug.add("set-active-expire", 3, call -> {
            services.messaging().expireActively(call.integer(2) != 0);
            call.reply().ok();
        }, "Holds back the reports of expired keys, or lets them go.", "flag");
        debug.add("set-disable-deny-scripts", 3, call -> {
            services.scripts().allowDebug(call.integer(2) != 0);
            call.reply().ok();
        }, "Lets scripts call DEBUG PROTOCOL, SLEEP and OBJECT, and CLIENT LIST.", "flag");
        PeerFaultCommands.addTo(debug, services);
        HelpText.addTo(debug.container());
    }

    /** Only this client waits: a worker sleeps for it. */
    private static void sleep(Call call) {
        double seconds;
        try {
            seconds = Double.parseDouble(call.text(2));
        } catch (NumberFormatException e) {
            throw CommandException.NOT_A_FLOAT;
        }
        if (!(seconds >= 0 && seconds <= MAX_SLEEP_SECONDS)) {
            throw new CommandException("ERR value is out of range");
        }
        try {
            Thread.sleep(java.time.Duration.ofNanos((long) (seconds * 1e9)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        call.reply().ok();
    }

    private static void protocol(Call call) {
        ReplyWriter reply = call.reply();
        switch (call.text(2).toLowerCase(java.util.Locale.ROOT)) {
            case "string" -> reply.bulk("Hello World");
            case "integer" -> reply.integer(12345);
            case "double" -> reply.doubleValue(3.141);
            case "null" -> reply.nullBulk();
            case "array" -> ReplyValues.write(reply, List.of(0, 1, 2));
            case "set" -> ReplyValues.write(reply, new LinkedHashSet<>(List.of(0, 1, 2)));
            case "map" -> new Fields().add(0, false).add(1, true).add(2, false).writeTo(reply);
            case "attrib" -> {
                if (reply.protocolVersion() > 2) {
                    reply.attributeHeader(1);
                    reply.bulk("key-popularity");
                    reply.arrayHeader(2);
                    reply.bulk("key:123");
                    reply.integer(90);
                }
                reply.bulk("Some real reply following the attribute");
            }
            case "push" -> {
                if (reply.protocolVersion() < 3) {
                    throw new CommandException("ERR RESP2 is not supported by this command");
                }
                // Out of band: the reply itself comes after it.
                reply.pushHeader(2);
                reply.bulk("server-cpu-usage");
                reply.integer(42);
                reply.nullBulk();
            }
            case "verbatim" -> reply.verbatim("txt", "This is a verbatim\nstring");
            case "true" -> reply.bool(true);
            case "false" -> reply.bool(false);
            case "bignum" -> reply.bigNumber("1234567999999999999999999999999999999");
            default -> throw new CommandException("ERR Wrong protocol type name. Please use one of the following: "
                    + "string|integer|double|null|array|set|map|attrib|push|verbatim|true|false");
        }
    }

    private static void error(Call call) {
        throw new CommandException(call.text(2));
    }

    private static void log(Call call) {
        String text = call.text(2);
        String line = Printable.line(text.substring(0, Math.min(text.length(), LoggingHost.LINE_CHARS_MAX)));
        org.slf4j.LoggerFactory.getLogger(DebugCommands.class).warn("DEBUG LOG: {}", line);
        call.reply().ok();
    }

    private static void stringmatch(Call call) {
        long size = call.integer(2);
        if (size < 0 || size > 1 << 24) {
            throw new CommandException("ERR value is out of range");
        }
        byte[] text = new byte[(int) size];
        java.util.Arrays.fill(text, (byte) 'x');
        call.reply().integer(new GlobPattern(call.bytes(3)).matches(text, 0, text.length) ? 1 : 0);
    }

    private static void reload(Services services, Call call) {
        try {
            services.data().flush();
        } catch (IOException e) {
            throw new CommandException("ERR Error trying to flush: " + FileFailure.message(e));
        }
        call.reply().ok();
    }
}
