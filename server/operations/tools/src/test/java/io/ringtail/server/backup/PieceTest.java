package io.ringtail.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PieceTest {
    private static Piece piece(long from, long to) {
        return new Piece("file", from, to);
    }

    @Test
    void theUploadBeginsAtTheFirstGap() {
        List<Piece> present = List.of(piece(0, 10), piece(0, 20), piece(15, 30), piece(40, 50));
        assertThat(piece(0, 25).lackingIn(present)).isNull();
        assertThat(piece(0, 50).lackingIn(present)).isEqualTo(piece(30, 50));
    }

    @Test
    void aSlowLogHasFewPiecesAndIsUploadedFewTimes() {
        NavigableSet<Piece> present = new TreeSet<>();
        long size = 0;
        long uploaded = 0;
        while (size < 1_000_000) {
            size += 100;
            Piece next = piece(0, size).lackingIn(List.copyOf(present));
            present.removeIf(next::covers);
            present.add(next);
            uploaded += next.to() - next.from();
            assertThat(present.size()).isLessThanOrEqualTo(Piece.PER_CHUNK_MAX);
        }
        assertThat(piece(0, size).lackingIn(List.copyOf(present))).isNull();
        assertThat(uploaded).isLessThan(8 * size);
    }
}
