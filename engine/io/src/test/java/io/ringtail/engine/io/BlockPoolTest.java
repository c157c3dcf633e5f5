package io.ringtail.engine.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BlockPoolTest {
    @ParameterizedTest
    @ValueSource(ints = {64, 1280, 4096, 100_000})
    void aBlockThatComesAndGoesMapsNoNewSlab(int size) {
        try (BlockPool pool = new BlockPool()) {
            long block = pool.allocate(size);
            Region first = pool.region(block);
            pool.free(block);
            assertThat(pool.region(pool.allocate(size))).isSameAs(first);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 4096})
    void aSlabThatWasFilledGoesWithItsLastBlock(int size) {
        try (BlockPool pool = new BlockPool()) {
            long[] blocks =
                    LongStream.generate(() -> pool.allocate(size)).limit(16).toArray();
            Region first = pool.region(blocks[0]);
            LongStream.of(blocks).forEach(pool::free);
            assertThat(pool.region(pool.allocate(size))).isNotSameAs(first);
        }
    }
}
