package io.ringtail.server.old;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A key of the pool, with the type and the size that most of its lives have. Immutable. */
record SoakKey(String name, SoakType type, SoakSize size) {
    static final String SIBLINGS = "siblings:";

    /** This keyspace has one replica. Only so do keys leave a single node as it gets peers. */
    static final String UNREPLICATED = "single:";

    static final String TAG = "{tag}";

    /** The names differ from seed to seed, and so do their partitions. */
    static List<SoakKey> pool(Random random) {
        List<SoakKey> keys = new ArrayList<>();
        String run = random.nextInt(1000) + ":";
        add(keys, run, SoakSize.IN_HEADER, SoakType.values());
        add(keys, run, SoakSize.OVER_128, SoakType.SET, SoakType.HASH, SoakType.STREAM);
        add(keys, run, SoakSize.PAGES, SoakType.LIST, SoakType.ZSET);
        add(keys, run, SoakSize.LARGE_VALUES, SoakType.STRING, SoakType.LIST);
        add(keys, TAG + run, SoakSize.OVER_4096, SoakType.HASH);
        add(keys, TAG + run, SoakSize.IN_HEADER, SoakType.SET, SoakType.ZSET);
        add(keys, SIBLINGS + run, SoakSize.IN_HEADER, SoakType.COUNTER, SoakType.COUNTER, SoakType.SET, SoakType.HASH);
        add(keys, UNREPLICATED + run, SoakSize.PAGES, SoakType.LIST, SoakType.ZSET);
        add(keys, UNREPLICATED + run, SoakSize.IN_HEADER, SoakType.LIST, SoakType.HASH);
        return List.copyOf(keys);
    }

    private static void add(List<SoakKey> keys, String prefix, SoakSize size, SoakType... types) {
        for (SoakType type : types) {
            keys.add(new SoakKey(prefix + (char) ('a' + keys.size()), type, size));
        }
    }

    static boolean isReplicated(String name) {
        return !name.startsWith(UNREPLICATED);
    }
}
