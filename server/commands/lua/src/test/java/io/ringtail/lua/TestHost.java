package io.ringtail.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.lua.vm.Strings;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/** A host with an interpreter. It knows {@code ECHO} and {@code PING}; {@code RAW} replies with its argument. */
class TestHost implements Host {
    final Interpreter interpreter = new Interpreter(4 << 20);
    final ReplyWriter out = new ReplyWriter();

    @Override
    public ByteBuffer call(Request command, int protocolVersion) {
        String last = new String(command.bytes(command.count() - 1), ISO_8859_1);
        return ByteBuffer.wrap(Strings.bytes(switch (new String(command.bytes(0), ISO_8859_1)) {
            case "ping" -> "+PONG\r\n";
            case "echo" -> "$" + last.length() + "\r\n" + last + "\r\n";
            case "raw" -> last.replace(" ", "\r\n") + "\r\n";
            default -> "-ERR Unknown Redis command called from script\r\n";
        }));
    }

    /** The reply, with a space between its lines. */
    String eval(String script, String... arguments) {
        Request request = Request.of(Stream.of(arguments).map(Strings::bytes).toArray(byte[][]::new));
        return reply(() -> interpreter.run(Script.of(Strings.bytes(script)), request, 0, 0, this, out));
    }

    Library load(String code) {
        return interpreter.load(Strings.bytes(code), this);
    }

    String callFirst(Library library) {
        return reply(() -> interpreter.call(library, library.functions().getFirst(), Request.of(), 0, 0, this, out));
    }

    private String reply(Runnable run) {
        try {
            run.run();
        } catch (ScriptException e) {
            out.error(e.getMessage());
        }
        ByteBuf bytes = out.drain(UnpooledByteBufAllocator.DEFAULT);
        String text = bytes.toString(0, bytes.readableBytes() - 2, ISO_8859_1);
        bytes.release();
        return text.replace("\r\n", " ");
    }
}
