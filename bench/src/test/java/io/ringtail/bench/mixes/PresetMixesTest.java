package io.ringtail.bench.mixes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The options that released versions documented become rows and options of {@code bench mixes}. */
class PresetMixesTest {
    private static List<Mix> mixes(PresetMixes.Preset preset, String words) throws IOException {
        new CommandLine(preset).parseArgs(words.split(" ", -1));
        new CommandLine(new MixesCommand()).parseArgs(preset.options().toArray(String[]::new));
        return preset.mixes();
    }

    @Test
    void hashSizesHasRowsForEachSize() throws IOException {
        PresetMixes.Preset preset = new PresetMixes.HashSizes();
        List<Mix> mixes = mixes(preset, "--keys 5 --large 1000 --fields 10,40 --rounds 200");
        assertThat(mixes)
                .extracting(mix -> mix.name() + " " + mix.fills().getFirst().count())
                .startsWith("hashes-on-disk 5", "hlen-small 10", "hlen-large 1000", "hset-10 10000")
                .endsWith("hgetall-40 40000")
                .hasSize(9);
        assertThat(mixes.getFirst().conditions().saves()).isTrue();
        assertThat(preset.options()).contains("--pipeline=200", "--requests=40000");
    }

    @Test
    void setsHasRowsForBothSets() throws IOException {
        PresetMixes.Preset preset = new PresetMixes.Sets();
        assertThat(mixes(preset, "--sockets --small 7 --large 900 --rounds 3 --operations 3000 --memory-limit 1500"))
                .extracting(Mix::name)
                .containsExactly("sismember-7", "sadd-7", "srem-sadd-7", "sismember-900", "sadd-900", "srem-sadd-900");
        assertThat(preset.options()).contains("--pipeline=1,200", "--requests=9000", "--memory-limit=1500");
    }

    @Test
    void valuesSavesOnlyIfItIsAskedTo() throws IOException {
        assertThat(mixes(new PresetMixes.Values(), "--size 1 --flushed")
                        .getFirst()
                        .conditions()
                        .saves())
                .isTrue();
        assertThat(mixes(new PresetMixes.Values(), "--size 1 --operations 9 --lines 5"))
                .hasSize(11)
                .noneMatch(mix -> mix.conditions().saves());
    }

    @Test
    void wordsMayBeQuotedPaddedOrFollowTheLastKey() {
        ByteBuffer sent = ByteBuffer.allocate(100);
        new Template("ECHO 'a b' k{uniform:1,3} {plus:12}").expand(new Draws(1, () -> 0), sent);
        assertThat(StandardCharsets.US_ASCII.decode(sent.flip()).toString())
                .isEqualTo("*4\r\n$4\r\nECHO\r\n$3\r\na b\r\n$4\r\nk000\r\n$2\r\n12\r\n");
    }

    @Test
    void typesTakesTheNamesOfRedisBenchmark() throws IOException {
        List<Mix> mixes = mixes(
                new PresetMixes.Types(),
                "--tests ping,SET,lrange_300 --pipeline 16 --requests 1000 --random 9 --rounds 71 --warmup-rounds 0");
        assertThat(mixes).extracting(Mix::name).containsExactly("ping_inline", "ping_mbulk", "set", "lrange_300");
        ByteBuffer sent = ByteBuffer.allocate(100);
        mixes.getFirst().operations().getFirst().template().expand(new Draws(1, () -> 0), sent);
        assertThat(StandardCharsets.US_ASCII.decode(sent.flip()).toString()).isEqualTo("PING\r\n");
    }
}
