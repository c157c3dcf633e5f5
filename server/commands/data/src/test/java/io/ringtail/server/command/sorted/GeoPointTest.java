package io.ringtail.server.command.sorted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class GeoPointTest {
    private static final long EVEN_BITS = 0x5555_5555_5555_5555L;

    @Test
    void aScoreHasTheBitsOfColumnAndRowInTurn() {
        long seed = Long.getLong("ringtail.seed", 1);
        System.out.println("GeoPointTest: -Dringtail.seed=" + seed);
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 1000; i++) {
            long column = random.nextLong(1L << GeoPoint.BITS);
            long row = random.nextLong(1L << GeoPoint.BITS);

            long score = GeoPoint.interleave(column, row);
            GeoPoint middle = GeoPoint.ofScore((double) score);

            assertThat(score).isEqualTo(Long.expand(column, EVEN_BITS) << 1 | Long.expand(row, EVEN_BITS));
            assertThat(GeoPoint.cell(middle.longitude(), GeoPoint.LONGITUDE_MAX, GeoPoint.BITS))
                    .isEqualTo(column);
            assertThat(GeoPoint.cell(middle.latitude(), GeoPoint.LATITUDE_MAX, GeoPoint.BITS))
                    .isEqualTo(row);
        }
    }
}
