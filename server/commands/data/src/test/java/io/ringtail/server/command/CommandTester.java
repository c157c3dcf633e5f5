package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Stripes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs handlers over a real store, with all changes staged, and shows their replies as {@link RespText} does. */
public final class CommandTester implements AutoCloseable {
    /** Null when the test has a store of its own. */
    public final @Nullable MemoryStore data;
    public final Call call;
    public final Map<String, Command> commands;
    public int protocolVersion = 2;
    public int database;

    public CommandTester() {
        this(null);
    }

    /** @param execution over the test's own store; null for an empty one, which {@link #close} closes */
    public CommandTester(@Nullable Execution execution) {
        data = execution == null ? new MemoryStore(1_700_000_000_000L) : null;
        call = new Call(execution == null ? Execution.alone(data.node, true) : execution);
        Connection unconnected = (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException("nobody is connected");
                });
        call.job(new LoneJob(new Session(1, unconnected, "client:1", "server:1", 0)));
        CommandTable table = new CommandTable();
        DataCommands.register(table);
        commands = table.all().stream().collect(Collectors.toMap(Command::name, Function.identity()));
    }

    /** Runs the words of a line; a word may stand in double quotes, where {@code \xNN} is a byte. */
    public String run(String line) {
        return run(words(line));
    }

    public String run(List<String> words) {
        Request request = Request.of(
                words.stream().map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toArray(byte[][]::new));
        ReplyWriter reply = new ReplyWriter();
        reply.protocolVersion(protocolVersion);
        int mark = reply.mark();
        try {
            while (!attempt(command(words), request, reply)) {
                reply.rollback(mark);
            }
        } catch (CommandException e) {
            reply.rollback(mark);
            reply.error(String.valueOf(e.getMessage()));
        }
        ByteBuf wire = reply.drain(UnpooledByteBufAllocator.DEFAULT);
        assertThat(wire).as("reply to " + words).isNotNull();
        try (ByteBufInputStream in = new ByteBufInputStream(wire, true)) {
            String text = RespText.read(in);
            assertThat(in.available()).as("bytes after the reply").isZero();
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean attempt(Command command, Request request, ReplyWriter reply) {
        Execution execution = call.execution();
        execution.ahead().finish();
        execution.enter(Stripes.ALL);
        try {
            command.handler().run(call.begin(command, request, reply, database));
            execution.commit();
            return true;
        } catch (Restart e) {
            if (e.cause() != Rerun.LONG_WORK) {
                throw e;
            }
            return false;
        } finally {
            execution.exit();
            execution.endTurn();
        }
    }

    @Override
    public void close() throws IOException {
        if (data != null) {
            call.execution().close();
            data.close();
        }
    }

    private Command command(List<String> words) {
        Command command = commands.get(words.get(0).toLowerCase(Locale.ROOT));
        if (command == null) {
            throw new CommandException("ERR unknown command '" + words.get(0) + "'");
        }
        String name = command.name();
        if (words.size() > 1 && !command.subcommands().isEmpty()) {
            Command subcommand = command.subcommands().get(words.get(1).toLowerCase(Locale.ROOT));
            if (subcommand != null) {
                command = subcommand;
                name = name + "|" + subcommand.name();
            }
        }
        int arity = command.arity();
        if (arity >= 0 ? words.size() != arity : words.size() < -arity) {
            throw new CommandException("ERR wrong number of arguments for '" + name + "' command");
        }
        return command;
    }

    /** Asserts, pair after pair, that a line is answered so. */
    public void expect(String... linesAndReplies) {
        for (int i = 0; i < linesAndReplies.length; i += 2) {
            assertThat(run(linesAndReplies[i])).as(linesAndReplies[i]).isEqualTo(linesAndReplies[i + 1]);
        }
    }

    static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        int at = 0;
        while (at < line.length()) {
            if (line.charAt(at) == ' ') {
                at++;
            } else if (line.charAt(at) == '"') {
                StringBuilder word = new StringBuilder();
                for (at++; line.charAt(at) != '"'; at++) {
                    if (line.startsWith("\\x", at)) {
                        word.append((char) Integer.parseInt(line.substring(at + 2, at + 4), 16));
                        at += 3;
                    } else {
                        word.append(line.charAt(at));
                    }
                }
                words.add(word.toString());
                at++;
            } else {
                int end = line.indexOf(' ', at);
                end = end < 0 ? line.length() : end;
                words.add(line.substring(at, end));
                at = end;
            }
        }
        return words;
    }
}
