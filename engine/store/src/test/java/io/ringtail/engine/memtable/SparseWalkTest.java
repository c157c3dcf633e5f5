package io.ringtail.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** A walk over a memtable with few entries does not go into each of its many empty slots. */
class SparseWalkTest {
    private static final int BITS = 12;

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
    void emptySlotsArePassedTwoAtATime() {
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
            assertThat(reads).isLessThan(1 << BITS);
        }
    }
}
