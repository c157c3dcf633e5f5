package io.ringtail.lua;

import io.ringtail.lua.vm.Arguments;
import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Buffer;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.LuaError;
import io.ringtail.lua.vm.Strings;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Values;
import io.ringtail.protocol.DoubleText;
import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The table {@code redis}, through which a script reaches its {@link Host}. Confined to one thread. */
final class RedisLibrary {
    private static final int COMMAND_STEPS = 64;

    private final Budget budget;
    private final Supplier<Host> host;
    private final String version;
    private int protocolVersion = 2;

    RedisLibrary(Budget budget, Supplier<Host> host, String version) {
        this.budget = budget;
        this.host = host;
        this.version = version;
    }

    /** What {@code redis.setresp} has chosen in this run. */
    int protocolVersion() {
        return protocolVersion;
    }

    void reset() {
        protocolVersion = 2;
    }

    Table forLoading() {
        Table table = new Builtins(new Table(budget)).define("log", this::log).table();
        enumerate(table, "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
        table.set("REDIS_VERSION", version);
        table.set("REDIS_VERSION_NUM", versionNumber());
        return table;
    }

    /** One byte for each of the version's three numbers. */
    private double versionNumber() {
        int number = 0;
        for (String part : version.split("\\.", -1)) {
            number = number << 8 | Integer.parseInt(part);
        }
        return number;
    }

    Table forFunctions() {
        Table table = new Builtins(forLoading())
                .define("call", arguments -> call(arguments, true))
                .define("pcall", arguments -> call(arguments, false))
                .define("status_reply", arguments -> reply(arguments, false))
                .define("error_reply", arguments -> reply(arguments, true))
                .define("sha1hex", this::sha1hex)
                .define("setresp", this::setresp)
                .define("set_repl", this::setRepl)
                .define("acl_check_cmd", this::isAllowed)
                .table();
        enumerate(table, "REPL_NONE", "REPL_AOF", "REPL_REPLICA", "REPL_ALL");
        table.set("REPL_SLAVE", table.get("REPL_REPLICA"));
        return table;
    }

    Table forScripts() {
        return new Builtins(forFunctions())
                .define("breakpoint", _ -> false)
                .define("debug", _ -> Values.none())
                .define("replicate_commands", _ -> true)
                .table();
    }

    private static void enumerate(Table table, String... names) {
        for (int i = 0; i < names.length; i++) {
            table.set(names[i], (double) i);
        }
    }

    private @Nullable Object call(Arguments arguments, boolean raises) {
        Object result = refusal(arguments);
        boolean failed = result != null;
        if (!failed) {
            ByteBuffer reply = host.get().call(command(arguments), protocolVersion);
            failed = reply.get(reply.position()) == '-';
            result = new ReplyReader(budget, reply).read();
        }
        if (failed && raises) {
            throw LuaError.of(result);
        }
        return result;
    }

    /** The error for arguments that are no command, or null. */
    private @Nullable Table refusal(Arguments arguments) {
        for (int i = 1; i <= arguments.count(); i++) {
            if (!Values.isStringOrNumber(arguments.get(i))) {
                return error("Lua redis lib command arguments must be strings or integers");
            }
        }
        return arguments.count() == 0 ? error("Please specify at least one argument for this redis lib call") : null;
    }

    private Request command(Arguments arguments) {
        byte[][] words = new byte[arguments.count()][];
        long size = 0;
        for (int i = 1; i <= words.length; i++) {
            size += 16L + (arguments.get(i) instanceof String word ? word.length() : 0);
        }
        budget.step(COMMAND_STEPS);
        budget.allocateString(size);
        for (int i = 1; i <= words.length; i++) {
            words[i - 1] = Strings.bytes(arguments.get(i) instanceof Double n ? exactly(n) : arguments.string(i));
        }
        return Request.of(words);
    }

    /** A command gets all digits of a number; {@code tostring} has only 14. */
    private static String exactly(double number) {
        boolean isInteger = number == Math.rint(number) && Math.abs(number) <= 0x1p62;
        return isInteger ? Long.toString((long) number) : DoubleText.of(number);
    }

    private Table reply(Arguments arguments, boolean isError) {
        if (arguments.count() != 1 || !(arguments.get(1) instanceof String text)) {
            return error("wrong number or type of arguments");
        }
        if (!isError) {
            return Table.of(budget, "ok", text);
        }
        budget.allocateString(text.length());
        String line = Strings.beforeZero(text.startsWith("-") ? text.substring(1) : text);
        int space = line.indexOf(' ');
        String prefix = space < 0 ? "ERR " : line.substring(0, space + 1);
        return Table.of(budget, "err", prefix + Strings.trimLineEnds(line.substring(space + 1)));
    }

    private String sha1hex(Arguments arguments) {
        require(arguments.count() == 1, "wrong number of arguments");
        String text = Objects.requireNonNullElse(Values.asString(arguments.get(1)), "");
        budget.step(32 + text.length() / 4);
        budget.allocateString(40);
        return Script.sha(Strings.bytes(text), 0, text.length());
    }

    private Object log(Arguments arguments) {
        require(arguments.count() >= 2, "redis.log() requires two arguments or more.");
        require(Values.asNumber(arguments.get(1), budget) != null, "First argument must be a number (log level).");
        int level = arguments.integer(1);
        require(level >= 0 && level <= 3, "Invalid debug level.");
        Buffer message = Buffer.open(budget);
        for (int i = 2; i <= arguments.count(); i++) {
            if (Values.isStringOrNumber(arguments.get(i))) {
                message.add(i > 2 ? " " : "").add(arguments.string(i));
            }
        }
        budget.step(COMMAND_STEPS);
        host.get().log(level, Strings.toText(message.finish()));
        return Values.none();
    }

    private Object setresp(Arguments arguments) {
        require(arguments.count() == 1, "redis.setresp() requires one argument.");
        int version = integerOrZero(arguments);
        require(version == 2 || version == 3, "RESP version must be 2 or 3.");
        protocolVersion = version;
        return Values.none();
    }

    /** Only checks its argument: every write goes to the log and to all replicas. */
    private Object setRepl(Arguments arguments) {
        require(arguments.count() == 1, "redis.set_repl() requires one argument.");
        require((integerOrZero(arguments) & ~3) == 0,
                "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
        return Values.none();
    }

    private boolean isAllowed(Arguments arguments) {
        Table refusal = refusal(arguments);
        if (refusal != null) {
            throw LuaError.of(refusal);
        }
        Host.Permission permission = host.get().permission(command(arguments));
        require(permission != Host.Permission.UNKNOWN_COMMAND, "Invalid command passed to redis.acl_check_cmd()");
        return permission == Host.Permission.ALLOWED;
    }

    private int integerOrZero(Arguments arguments) {
        return Values.asNumber(arguments.get(1), budget) == null ? 0 : arguments.integer(1);
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw LuaError.of(error(message));
        }
    }

    private Table error(String message) {
        return Table.of(budget, "err", "ERR " + message);
    }
}
