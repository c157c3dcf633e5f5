package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Results with more matches than one batch holds, and patterns with more terms than Redis would expand. */
class ManyMatchesTest {
    private static final int COUNT = 9000;

    @Test
    void theBestAreFoundAmongTiesAndInAnyOrder() throws IOException {
        try (SampleCluster index = new SampleCluster("SCHEMA n NUMERIC odd NUMERIC g TAG")) {
            for (int i = 0; i < COUNT; i++) {
                index.hash("k" + i, "n " + i + " odd " + i % 2 + " g samePrefix" + (COUNT + 1000 - 1 - i));
            }
            index.expect("""
                SEARCH * NOCONTENT SORTBY n DESC LIMIT 0 2 -> [9000 k8999 k8998]
                SEARCH * NOCONTENT SORTBY n LIMIT 8000 2 -> [9000 k8000 k8001]
                SEARCH * NOCONTENT SORTBY odd LIMIT 0 2 -> [9000 k0 k2]
                SEARCH * NOCONTENT SORTBY odd DESC LIMIT 0 2 -> [9000 k8999 k8997]
                SEARCH @g:{same*} NOCONTENT SORTBY g LIMIT 0 2 -> [9000 k8999 k8998]
                """);
            assertThat(index.run("SEARCH @g:{" + "same*|".repeat(12) + "x}"))
                    .isEqualTo("-The prefixes and patterns of a query may expand to at most 100000 terms");
        }
    }
}
