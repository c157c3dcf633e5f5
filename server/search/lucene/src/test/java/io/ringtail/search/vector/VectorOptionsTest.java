package io.ringtail.search.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.vector.VectorOptions.Algorithm;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "FLOAT32,  cdcccc3d000000c0,                 0.1,  -2,   0.1",
        "FLOAT64,  9a9999999999b93f00000000000000c0, 0.1,  -2,   0.1",
        "FLOAT16,  662e00c0,                         0.1,  -2,   0.099975586",
        "BFLOAT16, cd3d00c0,                         0.1,  -2,   0.100097656",
        "INT8,     7f80,                             127,  -128, 127",
        "UINT8,    ff00,                             255,  0,    255"
    })
    void blobAndJsonGiveTheSameVector(ElementType type, String blob, double first, float second, float rounded) {
        VectorOptions options = pairOf(type, DistanceMetric.IP);

        assertThat(options.fromBlob(HexFormat.of().parseHex(blob))).containsExactly(rounded, second);
        assertThat(options.fromNumbers(new double[] {first, second})).containsExactly(rounded, second);
    }

    @ParameterizedTest
    @CsvSource({
        "FLOAT32, NaN",
        "FLOAT64, 1e39",
        "FLOAT16, 70000",
        "BFLOAT16, NaN",
        "BFLOAT16, 3.4e38",
        "INT8, 128",
        "INT8, 0.5",
        "UINT8, -1",
        "UINT8, 256"
    })
    void numberThatTheTypeCannotHoldGivesNoVector(ElementType type, double number) {
        assertThat(pairOf(type, DistanceMetric.L2).fromNumbers(new double[] {1, number}))
                .isNull();
    }

    @Test
    void wrongSizeOrInfinityGivesNoVectorAndFailsAQuery() {
        VectorOptions options = pairOf(ElementType.FLOAT32, DistanceMetric.L2);
        byte[] infinite = HexFormat.of().parseHex("000000000000807f");

        assertThat(options.fromNumbers(new double[3])).isNull();
        assertThat(options.fromBlob(new byte[9])).isNull();
        assertThat(options.fromBlob(infinite)).isNull();
        assertThatThrownBy(() -> options.fromQuery(new byte[4]))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining("blob size (4) does not match index's expected size (8)");
        assertThatThrownBy(() -> options.fromQuery(infinite))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining("finite");
    }

    @Test
    void cosineNormalizesVectorsOfAnyLength() {
        VectorOptions options = pairOf(ElementType.FLOAT32, DistanceMetric.COSINE);

        assertThat(options.fromNumbers(new double[] {0x3p100, 0x4p100})).containsExactly(0.6f, 0.8f);
        assertThat(options.fromNumbers(new double[] {0x3p-140, 0x4p-140})).containsExactly(0.6f, 0.8f);
        assertThat(options.fromNumbers(new double[2])).containsExactly(0, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 16, 200, 10, 0.01, DIM",
        "32769, 16, 200, 10, 0.01, DIM",
        "2, 513, 200, 10, 0.01, M",
        "2, 16, 4097, 10, 0.01, EF_CONSTRUCTION",
        "2, 16, 200, 0, 0.01, EF_RUNTIME",
        "2, 16, 200, 10, NaN, EPSILON"
    })
    void optionOutOfBoundsIsRefusedByName(int dimensions, int m, int build, int run, double epsilon, String name) {
        assertThatThrownBy(() -> new VectorOptions(
                        Algorithm.HNSW, ElementType.FLOAT32, dimensions, DistanceMetric.L2, m, build, run, epsilon))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining(": " + name + " must be");
    }

    private static VectorOptions pairOf(ElementType type, DistanceMetric metric) {
        return new VectorOptions(Algorithm.FLAT, type, 2, metric, 16, 200, 10, 0.01);
    }
}
