package io.ringtail.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.lua.vm.Strings;
import io.ringtail.protocol.Request;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterpreterTest {
    private final TestHost host = new TestHost();

    @Test
    void keysAndArgumentsComeFromTheRequest() {
        Request request = Request.of(Stream.of("EVAL", "", "1", "k", "a").map(Strings::bytes).toArray(byte[][]::new));
        Script script = Script.of(Strings.bytes("return {err = #KEYS .. KEYS[1] .. #ARGV .. ARGV[1]}"));
        assertThat(host.interpreter.run(script, request, 3, 1, host, host.out)).isEqualTo("1k1a");
    }

    @ParameterizedTest
    @ValueSource(strings = {":-5", "+OK", "-ERR", "_", "#t", "#f", ",3.141", ",-inf", "(123", "=5 txt:a", "~1 :1",
        "%1 $1 a *2 :1 *0"})
    void everyReplyOfResp3PassesThrough(String reply) {
        host.out.protocolVersion(3);
        assertThat(host.eval("redis.setresp(3) return redis.pcall('raw', ARGV[1])", reply)).isEqualTo(reply);
    }

    @Test
    void aClientOfResp2GetsItsOwnTypes() {
        String script = "redis.setresp(3) return redis.call('raw', ARGV[1])";
        assertThat(host.eval(script, "|1 :1 :2 *5 #f ,1.5 =5 txt:a %1 :1 :2 (7"))
                .isEqualTo("*5 :0 $3 1.5 $1 a *2 :1 :2 $1 7");
        assertThat(host.eval("return redis.call('raw', '*3 $-1 *-1 :1')")).isEqualTo("*3 $-1 $-1 :1");
    }

    @Test
    void aScriptLeavesNothingBehind() {
        String look = "return {cjson.encode(1/3), false, loadstring('return type(server)')()}";
        String before = host.eval(look);
        host.eval("cjson.encode_number_precision(2) redis.setresp(3) setfenv(0, {}) setfenv(1, {})");
        assertThat(host.eval(look)).isEqualTo(before).endsWith("table");
    }

    @Test
    void theSeedOfTheHostDecidesRandomNumbers() {
        TestHost seeded = new TestHost() {
            @Override
            public long randomSeed() {
                return 7;
            }
        };
        String script = "return {math.random(1e9), math.random(1e9)}";
        assertThat(seeded.eval(script)).isEqualTo(seeded.eval(script));
        assertThat(host.eval(script)).isNotEqualTo(host.eval(script));
    }

    @Test
    void flagsAndDescriptionsAreTold() {
        assertThat(Script.of(Strings.bytes("#!lua flags=no-writes,allow-oom\n")).flags())
                .containsExactly(ScriptFlag.NO_WRITES, ScriptFlag.ALLOW_OOM);
        Library library = host.load("""
                #!lua name="lib"
                redis.register_function{function_name='f', callback=function() return 1 end,
                                        description='one', flags={'allow-stale'}}""");
        assertThat(library.name()).isEqualTo("lib");
        assertThat(library.functions()).containsOnly(new Library.Function("f", "one", Set.of(ScriptFlag.ALLOW_STALE)));
        assertThat(new TestHost().callFirst(library)).isEqualTo(":1");
    }

    @Test
    void aLargeConstructorKeepsAllItsValues() {
        Script script = Script.of(Strings.bytes("local t = {" + "1,".repeat(30_000) + "2} return {err = #t .. t[#t]}"));
        assertThat(new Interpreter().run(script, Request.of(), 0, 0, host, host.out)).isEqualTo("300012");
    }
}
