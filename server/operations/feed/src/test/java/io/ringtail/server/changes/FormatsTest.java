package io.ringtail.server.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.DamagedMessages;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.changes.ChangedName;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What a reader of changes gets from other nodes, and what it stores. */
final class FormatsTest {
    private static final ChangePosition POSITION = new ChangePosition(-3, 40);

    @Test
    void aPageIsReadAsWrittenOrRefused() {
        PageHeader header = new PageHeader(4, true, false, new ChangePosition(-1, 20), POSITION);
        Key key = new Key().set(1, new byte[] {'a'});
        MessageWriter out = new MessageWriter();
        new NamePage(
                        header,
                        new TreeMap<>(Map.of(2, 77L)),
                        List.of(new ChangedName(key, false, 0), new ChangedName(key, false, 9)))
                .write(out);

        NamePage read = NamePage.read(DamagedMessages.readerOf(out.toByteArray()));

        assertThat(read.header()).isEqualTo(header);
        assertThat(read.floors()).isEqualTo(Map.of(2, 77L));
        assertThat(read.names()).extracting(ChangedName::expiredMillis).containsExactly(0L, 9L);
        assertThat(read.names())
                .allSatisfy(name -> assertThat(name.key().userKey()).isEqualTo(key.userKey()));
        DamagedMessages.assertReadOrRefused(out.toByteArray(), NamePage::read);
    }

    @Test
    void aPositionIsReadAsWrittenOrRefused() {
        ReaderPosition position = new ReaderPosition(
                7,
                1,
                new TreeMap<>(Map.of(5L, POSITION)),
                new TreeSet<>(List.of(6L)),
                new TreeMap<>(Map.of(0, 8L)),
                new TreeMap<>(Map.of(200, 9L)));
        MessageWriter out = new MessageWriter();
        position.write(out);

        assertThat(ReaderPosition.read(DamagedMessages.readerOf(out.toByteArray())))
                .isEqualTo(position);
        DamagedMessages.assertReadOrRefused(out.toByteArray(), ReaderPosition::read);
    }
}
