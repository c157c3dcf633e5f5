package io.ringtail.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A walk over a memtable with few entries does not go into each of its many empty slots. */
class SparseWalkTest {
    private static final int BITS = 16;

    private int reads;

    /** A region that counts how often it is read. */
    private Region counted(Region region) {
        return (Region) Proxy.newProxyInstance(Region.class.getClassLoader(), new Class<?>[] {Region.class}, (proxy, method, arguments) -> {
            reads += method.getName().startsWith("get") ? 1 : 0;
            return method.invoke(region, arguments);
        });
    }

    private static void put(NodeIndex index, NodeWriter nodes, long place) {
        byte[] name = {1, 2, 3};
        assertThat(nodes.find(index.tableSlot(place), index.tableBits(), place, name, 0, name.length)).isZero();
        nodes.link(nodes.make(place, name, 0, name.length, false));
    }

    @Test
    void emptySlotsAreNotRead() {
        try (Region region = Regions.allocate(1 << 20)) {
            NodeIndex index = new NodeIndex(counted(region), BITS);
            long[] places = {5, 1L << 40, 1L << 62, (1L << 62) + (1L << 52), -1L << 52, -1};
            for (long place : places) {
                put(index, new NodeWriter(region, index, true), place);
            }
            NodeIndex.Walk walk = index.new Walk();
            reads = 0;
            walk.begin(0, 0);
            for (long place : places) {
                assertThat(index.place(walk.next())).isEqualTo(place);
            }
            assertThat(walk.next()).isZero();
            assertThat(reads).isLessThan(100 * places.length);
        }
    }

    @Test
    void walkOverFewTokensPrefetchesNoSlotBehindThem() {
        try (Region region = Regions.allocate(1 << 20)) {
            NodeIndex index = new NodeIndex(counted(region), BITS);
            put(index, new NodeWriter(region, index, true), 5);
            NodeIndex.Walk walk = index.new Walk();
            walk.limitTo(5);
            reads = 0;
            walk.begin(0, 0);

            assertThat(index.place(walk.next())).isEqualTo(5);
            assertThat(walk.next()).isZero();
            assertThat(reads).isLessThan(10);
        }
    }

    @Test
    void walkMeetsAllPlacesOfItsRangeAtAnyDensity() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < 300; round++) {
            try (Region region = Regions.allocate(1 << 20)) {
                NodeIndex index = new NodeIndex(region, random.nextInt(1, BITS));
                NavigableSet<Long> places = new TreeSet<>(Long::compareUnsigned);
                random.longs(random.nextInt(1 << random.nextInt(12))).forEach(places::add);
                places.forEach(place -> put(index, new NodeWriter(region, index, true), place));
                long from = random.nextLong() >>> random.nextInt(4);
                long through = from | random.nextLong();

                assertThat(walked(index, from, through))
                        .as("seed %d", seed)
                        .isEqualTo(List.copyOf(places.subSet(from, true, through, true)));
            }
        }
    }

    /** A walk begins and ends with whole slots, so it may meet places outside of the range. */
    private static List<Long> walked(NodeIndex index, long from, long through) {
        NodeIndex.Walk walk = index.new Walk();
        walk.limitTo(through);
        walk.begin(0, from);
        List<Long> met = new ArrayList<>();
        for (long node = walk.next(); node != 0; node = walk.next()) {
            long place = index.place(node);
            if (Long.compareUnsigned(place, from) >= 0 && Long.compareUnsigned(place, through) <= 0) {
                met.add(place);
            }
        }
        return met;
    }
}
