package io.ringtail.server.command.bloom;

import static io.ringtail.server.command.FilterItems.chunks;
import static io.ringtail.server.command.FilterItems.load;
import static io.ringtail.server.command.FilterItems.ones;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.CommandTester;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BloomCommandsTest {
    private final CommandTester tester = new CommandTester();

    @AfterEach
    void close() throws IOException {
        tester.close();
    }

    private void expect(String transcript) {
        transcript.lines().forEach(line -> tester.expect(line.split(" +=> ")));
    }

    @Test
    void itemsAreAddedOnce() {
        expect("""
            BF.EXISTS f a       => :0
            BF.MEXISTS f a b    => [:0 :0]
            BF.CARD f           => :0
            BF.ADD f a          => :1
            BF.ADD f a          => :0
            BF.MADD f a b b ""  => [:0 :1 :0 :1]
            BF.INSERT f ITEMS c => [:1]
            BF.MEXISTS f a c d  => [:1 :1 :0]
            BF.CARD f           => :4
            BF.INFO f           => [Capacity :100 Size :256 Number of filters :1 Number of items inserted :4 \
            Expansion rate :2]
            BF.INFO f items     => [:4]
            BF.DEBUG f          => ["size:4" "bytes:256 bits:2048 hashes:7"]
            """);
    }

    @Test
    void resp3HasBooleansAndMaps() {
        tester.protocolVersion = 3;
        expect("""
            BF.INSERT f NONSCALING ITEMS a => [#t]
            BF.ADD f a                     => #f
            BF.EXISTS f a                  => #t
            BF.MEXISTS f a b               => [#t #f]
            BF.INFO f CAPACITY             => {Capacity :100}
            BF.INFO f EXPANSION            => {Expansion rate nil}
            """);
    }

    @Test
    void aFullFilterGrowsUnlessItIsToldNotTo() {
        expect("""
            BF.RESERVE fixed 0.001 2 NONSCALING                   => OK
            BF.MADD fixed a b c a                                 => [:1 :1 -ERR non scaling filter is full]
            BF.ADD fixed c                                        => -ERR non scaling filter is full
            BF.CARD fixed                                         => :2
            BF.INSERT growing CAPACITY 2 EXPANSION 3 ITEMS a b    => [:1 :1]
            BF.INFO growing FILTERS                               => [:1]
            BF.MADD growing a c                                   => [:0 :1]
            BF.INFO growing CAPACITY                              => [:8]
            """);
    }

    @Test
    void theNumberOfLayersIsBounded() {
        tester.expect("BF.RESERVE f 0.01 1 EXPANSION 1", "OK");
        for (int i = 0; i < 1024; i++) {
            tester.expect("BF.ADD f " + i, ":1");
        }
        tester.expect("BF.ADD f more", "-ERR Maximum expansions reached", "BF.EXISTS f 0", ":1");
    }

    @Test
    void wrongArgumentsMakeNoFilter() {
        expect("""
            BF.RESERVE f 0 10                          => -ERR error rate must be in the range (0, 1)
            BF.RESERVE f 1 10                          => -ERR error rate must be in the range (0, 1)
            BF.RESERVE f nan 10                        => -ERR bad error rate
            BF.RESERVE f 0.1 x                         => -ERR bad capacity
            BF.RESERVE f 0.1 0                         => -ERR capacity must be in the range [1, 4294967296]
            BF.RESERVE f 0.1 9 EXPANSION -1            => -ERR expansion must be in the range [0, 32768]
            BF.RESERVE f 0.1 9 EXPANSION               => -ERR syntax error
            BF.RESERVE f 0.1 9 EXPANSION 2 NONSCALING  => -ERR Nonscaling filters cannot expand
            BF.INSERT f NOCREATE ITEMS a               => -ERR not found
            BF.INSERT f NOCREATE ERROR                 => -ERR syntax error
            BF.INSERT f NOCREATE ITEMS                 => -ERR wrong number of arguments for 'bf.insert' command
            BF.INFO f                                  => -ERR not found
            BF.SCANDUMP f 0                            => -ERR not found
            BF.LOADCHUNK f 1 x                         => -ERR received bad data
            BF.LOADCHUNK f 2 x                         => -ERR not found
            EXISTS f                                   => :0
            BF.RESERVE f 0.1 9                         => OK
            BF.RESERVE f 0.1 9                         => -ERR item exists
            BF.INFO f COLOUR                           => -ERR Invalid information value
            BF.SCANDUMP f -1                           => -ERR invalid iterator
            """);
        assertThat(tester.run("CF.ADD f a")).startsWith("-WRONGTYPE");
    }

    @Test
    void aKeyOfAnotherTypeHasNoItem() {
        expect("""
            SET s a          => OK
            BF.ADD f a       => :1
            BF.EXISTS s a    => :0
            BF.MEXISTS s a b => [:0 :0]
            CF.EXISTS f a    => :0
            CF.MEXISTS s a b => [:0 :0]
            """);
        assertThat(tester.run("CF.COUNT s a")).startsWith("-WRONGTYPE");
    }

    @Test
    void theLargestFilterTakesOnlyTheBlocksOfItsItems() {
        expect("""
            BF.RESERVE f 1e-300 4294967296 => OK
            BF.MADD f a b                  => [:1 :1]
            BF.MEXISTS f a b c             => [:1 :1 :0]
            BF.INFO f SIZE                 => [:56304336896]
            """);
        assertThat(Long.parseLong(tester.run("MEMORY USAGE f").substring(1))).isLessThan(1000);
    }

    /** Items and hashes are fixed, so the measured rates are too. */
    @ParameterizedTest
    @CsvSource({
        "0.1, 20000 NONSCALING, 20000",
        "0.01, 20000 NONSCALING, 60000",
        "0.0003, 20000 NONSCALING, 300000",
        "0.01, 1300, 60000"
    })
    void aFullFilterHasAllItsItemsAndKeepsItsErrorRate(double rate, String capacity, int probes) {
        tester.expect("BF.RESERVE f " + rate + " " + capacity, "OK");
        int added = ones(tester::run, "BF.MADD f", "item", 19_500);
        tester.expect("BF.CARD f", ":" + added);
        assertThat(ones(tester::run, "BF.MEXISTS f", "item", 19_500)).isEqualTo(19_500);
        assertThat((double) ones(tester::run, "BF.MEXISTS f", "other", probes) / probes)
                .isBetween(rate / 3, rate);
    }

    @Test
    void chunksCopyAFilterOverAnother() {
        tester.expect("BF.RESERVE f 0.0001 100000", "OK", "BF.ADD copy old", ":1");
        int added = ones(tester::run, "BF.MADD f", "item", 3000);
        List<List<String>> chunks = chunks(tester::run, "BF", "f");
        assertThat(chunks).hasSizeGreaterThan(2);
        assertThat(load(tester::run, "BF", "copy", chunks.getLast())).isEqualTo("-ERR received bad data");
        assertThat(load(tester::run, "CF", "cuckoo", chunks.getFirst())).isEqualTo("-ERR received bad data");

        chunks.forEach(
                chunk -> assertThat(load(tester::run, "BF", "copy", chunk)).isEqualTo("OK"));
        assertThat(tester.run("DUMP copy")).isEqualTo(tester.run("DUMP f"));
        tester.expect("BF.CARD copy", ":" + added, "BF.SCANDUMP f 9223372036854775807", "[:0 \"\"]");
    }

    @ParameterizedTest
    @CsvSource({"BF", "CF"})
    void madeUpChunksAreRefusedOrMakeAFilterThatWorks(String family) {
        tester.run(family + ".INSERT f CAPACITY 4 ITEMS a b c d e f g");
        List<List<String>> chunks = chunks(tester::run, family, "f");
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 1000; i++) {
            tester.run("DEL copy");
            for (List<String> chunk : chunks) {
                String data = random.nextBoolean() ? damaged(chunk.getLast(), random) : chunk.getLast();
                refused += load(tester::run, family, "copy", List.of(chunk.getFirst(), data))
                                .equals("OK")
                        ? 0
                        : 1;
            }
            // The tester throws if a handler fails.
            List.of(".INSERT copy ITEMS x y", ".MEXISTS copy a x", ".INFO copy")
                    .forEach(use -> tester.run(family + use));
        }
        assertThat(refused).as("refusals with seed 1").isBetween(100, 1900);
    }

    private static String damaged(String chunk, Random random) {
        byte[] bytes = chunk.getBytes(ISO_8859_1);
        int end = bytes.length - Integer.BYTES;
        bytes[random.nextInt(Math.min(end, 80))] = (byte) random.nextInt(random.nextBoolean() ? 2 : 256);
        CRC32C sum = new CRC32C();
        sum.update(bytes, 0, end);
        ByteBuffer.wrap(bytes).putInt(end, (int) sum.getValue());
        return new String(bytes, ISO_8859_1);
    }

    /** Stored filters depend on the hash, on the ids of layers and on the positions of bits. */
    @Test
    void theStoredFormNeverChanges() {
        tester.run("BF.INSERT f CAPACITY 2 ERROR 0.00001 ITEMS a b c");
        assertThat(tester.run("DUMP f").hashCode()).isEqualTo(2_131_664_250);
    }
}
