package io.ringtail.lua;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Damaged input gives a value or a Lua error, and never an exception of Java. */
class DecoderFuzzTest {
    private static final long SEED = Long.getLong("ringtail.seed", 1);
    private static final int ROUNDS = Integer.getInteger("ringtail.rounds", 2000);

    @Test
    void json() {
        fuzz("cjson.encode(cjson.decode(input))", "{\"a\":[1,-2.5e3,0x1p2,null,true],\"\\ud83d\\ude00\\n\":{}}");
    }

    @Test
    void messagePack() {
        fuzz("cmsgpack.pack(cmsgpack.unpack(input))", "\202\241a\223\1\315\1\2\312abcd\333\0\0\0\1x\335\0\0\0\1\300");
    }

    @Test
    void struct() {
        fuzz("struct.pack(input, struct.unpack(input, ('\\2\\0\\255'):rep(40)))", ">!4bc0i3<HxsdfI16c2l");
    }

    @Test
    void patterns() {
        fuzz("('ab (c) ab-1'):gsub(input, input)", "^(%a+)%s*%b()().-%f[%w]%1[^a-c%]]?%d$");
    }

    @Test
    void formats() {
        fuzz("input:format(1, -2.5, 1e300, 0/0, '7', 0, 1)", "%-5d%+.3f%#g%e%q%05x%%%.2s");
    }

    @Test
    void numbers() {
        fuzz("tonumber(input), tonumber(input, 16)", " -0x1.8e+2p3");
    }

    @Test
    void source() {
        fuzz("loadstring(input)(1)", "local a,b=0x1,{...,k='\\65'} --[=[c]=]\nreturn a<2 and #b..[[x]] or -b.k:len()");
    }

    private static void fuzz(String expression, String valid) {
        Random random = new Random(SEED);
        TestHost host = new TestHost();
        String script = "local input = ARGV[1] pcall(function() return " + expression + " end) return 1";
        for (int round = 0; round < ROUNDS; round++) {
            StringBuilder input = new StringBuilder(valid);
            for (int edits = random.nextInt(5); edits >= 0 && !input.isEmpty(); edits--) {
                int at = random.nextInt(input.length());
                switch (random.nextInt(6)) {
                    case 0 -> input.setLength(at);
                    case 1 -> input.setCharAt(at, (char) random.nextInt(256));
                    case 2, 3 -> input.deleteCharAt(at);
                    default -> input.insert(at, valid.charAt(random.nextInt(valid.length())));
                }
            }
            try {
                assertThat(host.eval(script, input.toString())).isEqualTo(":1");
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + SEED + ", input " + input, e);
            }
        }
    }
}
