package io.ringtail.cluster.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.antientropy.ChangesMessage.Change;
import io.ringtail.cluster.antientropy.CompareMessage.Floor;
import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.cluster.message.DamagedMessages;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangesMessageTest {
    private static final ChangesMessage MESSAGE = new ChangesMessage(
            new PageHeader(4, true, false, new ChangePosition(-1, 20), new ChangePosition(-3, 40)),
            List.of(new Floor(2, 77)),
            List.of(
                    new Change(new Key().set(0, new byte[] {'a'}), new Digest().set(new Record().setTombstone(5, 6))),
                    new Change(new Key().set(1, new byte[] {'b'}), new Digest())));

    private static byte[] encode() {
        MessageWriter out = new MessageWriter();
        MESSAGE.write(out);
        return out.toByteArray();
    }

    @Test
    void whatIsWrittenIsRead() {
        ChangesMessage read = ChangesMessage.read(DamagedMessages.readerOf(encode()));

        assertThat(read).usingRecursiveComparison().ignoringFields("changes").isEqualTo(MESSAGE);
        assertThat(read.changes()).zipSatisfy(MESSAGE.changes(), (change, written) -> {
            assertThat(change.key().userKey()).isEqualTo(written.key().userKey());
            assertThat(change.digest().isSameAs(written.digest())).isTrue();
        });
    }

    @Test
    void damagedBytesAreReadOrRefused() {
        DamagedMessages.assertReadOrRefused(encode(), ChangesMessage::read);
    }
}
