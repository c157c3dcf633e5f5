package io.ringtail.bench.micro;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringtail.lua.Host;
import io.ringtail.lua.Interpreter;
import io.ringtail.lua.Script;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * One run of a script, from the request to the reply. Its commands have fixed replies and cost nothing. Made and called
 * by JMH; confined to its thread.
 */
public class LuaBenchmark extends MicroBenchmark {
    private static final Script RATE_LIMITER = Script.of(bytes("""
            local used = tonumber(redis.call('GET', KEYS[1]) or '0')
            if used >= tonumber(ARGV[1]) then return 0 end
            used = redis.call('INCR', KEYS[1])
            redis.call('PEXPIRE', KEYS[1], ARGV[2])
            return used"""));
    private static final Script LOOP = Script.of(bytes("local s = 0 for i = 1, 1000 do s = s + i % 7 end return s"));
    private static final Script JSON = Script.of(bytes("""
            local job = cjson.decode('{"id":17,"name":"mail","tags":["a","b"],"opts":{"attempts":3}}')
            job.id = job.id + 1
            return cjson.encode(job)"""));

    private final Interpreter interpreter = new Interpreter();
    private final ReplyWriter writer = new ReplyWriter();
    private final Request request = Request.of(bytes("limit:user:12345"), bytes("100"), bytes("60000"));
    private final ByteBuffer bulk = ByteBuffer.wrap(bytes("$2\r\n41\r\n"));
    private final ByteBuffer integer = ByteBuffer.wrap(bytes(":42\r\n"));
    private final Host host = (command, _) -> command.array()[command.offset(0)] == 'G' ? bulk : integer;

    @Benchmark
    public int rateLimiter() {
        return run(RATE_LIMITER);
    }

    @Benchmark
    public int loop() {
        return run(LOOP);
    }

    @Benchmark
    public int json() {
        return run(JSON);
    }

    private int run(Script script) {
        writer.rollback(0);
        interpreter.run(script, request, 0, 1, host, writer);
        return writer.size();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }
}
