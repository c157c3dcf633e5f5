package io.ringtail.server.command.cuckoo;

import static io.ringtail.server.command.FilterItems.chunks;
import static io.ringtail.server.command.FilterItems.load;
import static io.ringtail.server.command.FilterItems.ones;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.CommandTester;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CuckooCommandsTest {
    private final CommandTester tester = new CommandTester();

    @AfterEach
    void close() throws IOException {
        tester.close();
    }

    private void expect(String transcript) {
        transcript.lines().forEach(line -> tester.expect(line.split(" +=> ")));
    }

    @Test
    void itemsAreCountedAndRemoved() {
        expect("""
            CF.EXISTS f a             => :0
            CF.COUNT f a              => :0
            CF.DEL f a                => -ERR Not found
            CF.ADD f a                => :1
            CF.ADD f a                => :1
            CF.ADDNX f a              => :0
            CF.INSERT f ITEMS a b     => [:1 :1]
            CF.INSERTNX f ITEMS b c c => [:0 :1 :0]
            CF.COUNT f a              => :3
            CF.DEL f a                => :1
            CF.DEL f b                => :1
            CF.DEL f b                => :0
            CF.MEXISTS f a b c        => [:1 :0 :1]
            CF.INFO f                 => [Size :1080 Number of buckets :512 Number of filters :1 \
            Number of items inserted :3 Number of items deleted :2 Bucket size :2 Expansion rate :1 \
            Max iterations :20]
            """);
    }

    @Test
    void resp3HasBooleansAndMaps() {
        tester.protocolVersion = 3;
        expect("""
            CF.RESERVE f 200 BUCKETSIZE 10 EXPANSION 3 MAXITERATIONS 7 => OK
            CF.ADD f a              => #t
            CF.ADDNX f a            => #f
            CF.INSERT f ITEMS b     => [#t]
            CF.INSERTNX f ITEMS b c => [:0 :1]
            CF.DEL f a              => #t
            CF.MEXISTS f a b        => [#f #t]
            CF.INFO f               => {Size :376 Number of buckets :32 Number of filters :1 \
            Number of items inserted :2 Number of items deleted :1 Bucket size :10 Expansion rate :4 \
            Max iterations :7}
            """);
    }

    @Test
    void aFullFilterTakesItemsAgainAfterARemoval() {
        expect("""
            CF.RESERVE f 4 EXPANSION 0  => OK
            CF.INSERT f ITEMS a b c d e => [:1 :1 :1 :1 :-1]
            CF.INSERTNX f ITEMS a e     => [:0 :-1]
            CF.ADD f e                  => -ERR Filter is full
            CF.DEL f a                  => :1
            CF.ADD f e                  => :1
            CF.COMPACT f                => OK
            CF.DEBUG f                  => "bktsize:2 buckets:2 items:4 deletes:1 filters:1 max_iterations:20 expansion:0"
            CF.COMPACT none             => -ERR not found
            """);
        tester.protocolVersion = 3;
        tester.expect("CF.DEL f b", "#t", "CF.INSERT f ITEMS b f", "[#t :-1]");
    }

    @Test
    void copiesOfOneItemMakeNoBlockAndNoFilterGrowWithoutEnd() {
        // In parts, because a long command would run in the background.
        String part = "CF.INSERT f ITEMS" + " a".repeat(192);
        for (int i = 1; i < 32; i++) {
            assertThat(tester.run(part)).doesNotContain(":-1");
        }
        String reply = tester.run(part + " a");
        assertThat(reply).endsWith(":1 :-1]");
        tester.expect("CF.ADD f a", "-ERR Maximum expansions reached", "CF.COUNT f a", ":" + 32 * 192);
    }

    @Test
    void wrongArgumentsMakeNoFilter() {
        expect("""
            CF.RESERVE f 3                  => -ERR capacity must be in the range [4, 2147483648]
            CF.RESERVE f 999 BUCKETSIZE 256 => -ERR bucket size must be in the range [1, 255]
            CF.RESERVE f 9 MAXITERATIONS 0  => -ERR max iterations must be in the range [1, 65535]
            CF.RESERVE f 9 EXPANSION x      => -ERR bad expansion
            CF.RESERVE f 9 EXPANSION        => -ERR syntax error
            CF.INSERT f NOCREATE ITEMS a    => -ERR not found
            CF.INSERTNX f NOCREATE ITEMS    => -ERR wrong number of arguments for 'cf.insertnx' command
            CF.INFO f                       => -ERR not found
            EXISTS f                        => :0
            CF.RESERVE f 2147483648 BUCKETSIZE 255 => OK
            CF.RESERVE f 9                  => -ERR item exists
            CF.SCANDUMP f 0                 => [:0 nil]
            """);
    }

    @Test
    void aFullLayerHasAnErrorRateOfOneInAThousand() {
        tester.expect("CF.RESERVE f 16384 EXPANSION 0", "OK");
        assertThat(ones(tester::run, "CF.INSERT f ITEMS", "item", 16_384)).isEqualTo(16_384);
        assertThat(ones(tester::run, "CF.MEXISTS f", "item", 16_384)).isEqualTo(16_384);
        assertThat(ones(tester::run, "CF.MEXISTS f", "other", 100_000)).isBetween(70, 130);
    }

    /** With so many items, dozens have the fingerprint and the block of an item in another layer. */
    @Test
    void removalsFromAGrownFilterLoseNoOtherItem() {
        int count = 20_000;
        tester.expect("CF.RESERVE f 2048 EXPANSION 2", "OK");
        assertThat(ones(tester::run, "CF.INSERT f ITEMS", "item", count)).isEqualTo(count);
        List<Integer> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(i);
        }
        Collections.shuffle(items, new Random(1));
        for (int item : items) {
            assertThat(tester.run("CF.DEL f item" + item))
                    .as("item %d, seed 1", item)
                    .isEqualTo(":1");
        }
        assertThat(ones(tester::run, "CF.MEXISTS f", "item", count)).isZero();
    }

    @Test
    void chunksCopyAFilter() {
        assertThat(ones(tester::run, "CF.INSERT f ITEMS", "item", 3000)).isEqualTo(3000);
        chunks(tester::run, "CF", "f")
                .forEach(chunk ->
                        assertThat(load(tester::run, "CF", "copy", chunk)).isEqualTo("OK"));
        assertThat(tester.run("DUMP copy")).isEqualTo(tester.run("DUMP f"));
    }

    /** Stored filters depend on the hash and on the ids of layers. */
    @Test
    void theStoredFormNeverChanges() {
        tester.run("CF.INSERT f CAPACITY 200 ITEMS a b c a");
        assertThat(tester.run("DUMP f").hashCode()).isEqualTo(-1_842_902_080);
    }
}
