package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends numbered items to a filter, and copies filters in chunks. */
public final class FilterItems {
    private static final int BATCH_ITEMS = 1000;

    private FilterItems() {}

    /** Sends a command with items that are a prefix and the numbers from 0 on. Counts the answers of 1. */
    public static int ones(Function<List<String>, String> client, String command, String prefix, int count) {
        int ones = 0;
        for (int from = 0; from < count; from += BATCH_ITEMS) {
            List<String> words = new ArrayList<>(List.of(command.split(" ")));
            IntStream.range(from, Math.min(count, from + BATCH_ITEMS)).forEach(i -> words.add(prefix + i));
            String reply = client.apply(words);
            assertThat(reply).as(command).startsWith("[");
            for (int at = reply.indexOf(":1"); at >= 0; at = reply.indexOf(":1", at + 1)) {
                ones++;
            }
        }
        return ones;
    }

    /** So many items that each command leaves the event loop. */
    static void checkLongCommands(RespSocket client) throws IOException {
        int count = 7000;
        String items = IntStream.range(0, count).mapToObj(i -> " " + i).collect(Collectors.joining());
        String allOnes = "[" + ":1 ".repeat(count).strip() + "]";
        assertThat(client.ask("BF.INSERT long:bloom ERROR 1e-9 ITEMS" + items)).isEqualTo(allOnes);
        assertThat(client.ask("BF.MEXISTS long:bloom" + items)).isEqualTo(allOnes);
        assertThat(client.ask("CF.INSERT long:cuckoo ITEMS" + items)).isEqualTo(allOnes);
        client.ask("MULTI");
        client.ask("CF.MEXISTS long:cuckoo" + items);
        assertThat(client.ask("EXEC")).isEqualTo("[" + allOnes + "]");
    }

    /** The iterator and the data of each chunk. */
    public static List<List<String>> chunks(Function<List<String>, String> client, String family, String key) {
        List<List<String>> chunks = new ArrayList<>();
        for (String iterator = "0"; ; ) {
            String reply = client.apply(List.of(family + ".SCANDUMP", key, iterator));
            assertThat(reply).startsWith("[:");
            iterator = reply.substring(2, reply.indexOf(' '));
            if (iterator.equals("0")) {
                return chunks;
            }
            chunks.add(List.of(iterator, reply.substring(reply.indexOf('"') + 1, reply.length() - 2)));
        }
    }

    public static String load(Function<List<String>, String> client, String family, String key, List<String> chunk) {
        return client.apply(List.of(family + ".LOADCHUNK", key, chunk.getFirst(), chunk.getLast()));
    }
}
