package io.ringtail.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.protocol.Request;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No script keeps its thread or exhausts the JVM, and the interpreter works afterwards. */
class LimitsTest {
    private final RuntimeException abort = new RuntimeException("abort");
    private long stepLimit = Long.MAX_VALUE;

    private final TestHost host = new TestHost() {
        @Override
        public ByteBuffer call(Request command, int protocolVersion) {
            throw abort;
        }

        @Override
        public void progress(long steps) {
            if (steps > stepLimit) {
                throw abort;
            }
        }
    };

    @ParameterizedTest
    @ValueSource(strings = {
        "pcall(redis.pcall, 'ping')",
        "xpcall(error, function() redis.call('ping') end)",
        "load(function() redis.call('ping') end)",
        "coroutine.resume(coroutine.create(function() pcall(redis.call, 'ping') end))",
        "while true do pcall(function() while true do end end) end",
        "local function f() return f() end f()",
        "string.find(('a'):rep(50), ('a*'):rep(50) .. 'b')",
        "string.find(('a'):rep(1e5), ('a'):rep(2e4) .. 'b', 1, true)",
        "string.find(('('):rep(1e5), '%b()')",
        "string.rep('x', 3e6)",
        "table.insert({}, -2e9, 1)",
        "loadstring(('x=1 '):rep(1e5))",
        "local t = {} for i = 1, 9 do t[i] = t end cmsgpack.pack(t)",
        "local t = {} t[1] = t t[2] = t return t",
    })
    void theHostCanAbort(String script) {
        stepLimit = 100_000;
        assertThatThrownBy(() -> host.eval(script)).isSameAs(abort);
        assertThat(host.eval("return 1")).isEqualTo(":1");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "string.rep('x', 2^30)",
        "string.rep('xyz', 2^40)",
        "local s = 'x' while true do s = s .. s end",
        "local t = {} for i = 1, 1e9 do t[i] = i end",
        "local t = {} for i = 1, 1e9 do t[-i] = i end",
        "local t while true do t = {t} end",
        "local f while true do local g = f f = function() return g end end",
        "local t = {} for i = 1, 1e3 do t[i] = ('x'):rep(1e5):gmatch('.') end",
        "local t = {} for i = 1, 1e3 do t[i] = coroutine.wrap(function(s) coroutine.yield() end) "
                + "t[i](('x'):rep(1e5)) end",
        "local t, s = {}, ('x'):rep(1e5) for i = 1, 1e3 do t[i] = select(2, pcall(function() error(s) end)) end",
        "local function f(...) f(1, ...) end f()",
        "local s = ('x'):rep(1e4) s:gsub('.', s)",
        "local s = ('x'):rep(1e6) s:match('((((((.*))))))')",
        "local s = ('x'):rep(1e6) redis.call(s, s, s, s, s)",
        "cjson.decode('[' .. ('[[[]]],'):rep(1e5) .. '1]')",
        "assert(loadstring(('f(function() end) '):rep(1e5)))",
    })
    void memoryIsBounded(String script) {
        assertThat(host.eval(script)).contains("not enough memory: a script may use 4194304 bytes");
        assertThat(host.eval("return #string.rep('x', 3e6)")).isEqualTo(":3000000");
    }

    @Test
    void garbageDoesNotCount() {
        assertThat(host.eval("for i = 1, 500 do local t = {('x'):rep(1e5)} end return 1")).isEqualTo(":1");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "local function f() f() end f()",
        "local function f() assert(pcall(f)) end f()",
        "local function f() coroutine.wrap(f)() end f()",
        "local function f() pcall(cjson.decode, ('['):rep(2e3)) string.gsub('a', 'a', f) end f()",
        "local t = {} t[1] = t local function f() pcall(cjson.encode, t) table.sort({1, 2}, f) end f()",
        "return setmetatable({}, {__index = function(t) return t.x end}).x",
        "string.find(('a'):rep(1e5), ('a?'):rep(1e5))",
        "cjson.decode_max_depth(1e9) cjson.decode(('['):rep(1e5))",
        "cjson.encode_max_depth(1e9) local t = {} t[1] = t cjson.encode(t)",
        "cmsgpack.unpack(('\\145'):rep(1e5))",
        "assert(loadstring('x=' .. ('('):rep(1e5)))",
        "local t = {} t[1] = t return t",
    })
    void recursionIsBounded(String script) {
        assertThat(host.eval(script)).containsPattern("-ERR.*(stack|too complex|nest|syntax levels)");
        assertThat(host.eval("return 1")).isEqualTo(":1");
    }

    @Test
    void aReplyIsBounded() {
        assertThat(host.eval("local s = ('x'):rep(1e6) return {s, s, s, s, s, s, s}"))
                .isEqualTo("-ERR the reply of the script is larger than 4194304 bytes");
    }

    @Test
    void aLibraryMustLoadInTime() {
        assertThatThrownBy(() -> host.load("#!lua name=a\nwhile true do end")).hasMessageEndingWith("LOAD timeout");
    }

    @Test
    void anAbortDropsTheVariablesOfALibrary() {
        Library library = library("local n = 0", "n = n + 1 if n == 2 then redis.call('ping') end return n");
        assertThat(host.callFirst(library)).isEqualTo(":1");
        assertThatThrownBy(() -> host.callFirst(library)).isSameAs(abort);
        assertThat(host.callFirst(library)).isEqualTo(":1");
    }

    @Test
    void aLibraryCannotHoardMemory() {
        Library library = library("local t = {}", "t[#t + 1] = ('x'):rep(3e6) return #t");
        assertThat(host.callFirst(library)).isEqualTo(":1");
        assertThat(host.callFirst(library)).contains("not enough memory");
        assertThat(host.callFirst(library)).isEqualTo(":1");
    }

    private Library library(String variables, String body) {
        return host.load("#!lua name=a\n" + variables + " redis.register_function('f', function() " + body + " end)");
    }
}
