package io.ringtail.cluster.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.record.Key;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FetchedTest {
    private static final String FAILURE = "TIMEOUT too few replicas have answered";

    private final Fetched fetched = new Fetched();

    private static Key key(int number) {
        return new Key().set(0, ("key" + number).getBytes(UTF_8));
    }

    /** The job's own key is the first, and later jobs name it too. */
    private void ask(int count) {
        FetchedRecord ignored = fetched.add(key(0));
        fetched.addAhead(IntStream.range(0, count).mapToObj(FetchedTest::key).toList());
        assertThat(fetched.askAll()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 200})
    void aKeyThatCouldNotBeReadForALaterJobIsMissingAgain(int count) {
        ask(count);
        for (int i = 0; i < count; i++) {
            fetched.entry(i).answered(i % 2 == 0 ? null : FAILURE);
        }

        fetched.dropUnreadAhead();

        fetched.checkAllRead();
        assertThat(IntStream.range(0, count)).allMatch(i -> (fetched.find(key(i)) != null) == (i % 2 == 0));
        assertThat(fetched.unaskedCount()).isZero();
        assertThat(fetched.add(key(1)).isAwaited()).isTrue();
        assertThat(fetched.unaskedCount()).isOne();
    }

    @Test
    void theJobStillFailsForItsOwnKey() {
        ask(2);
        fetched.entry(0).answered(FAILURE);
        fetched.entry(1).answered(null);

        fetched.dropUnreadAhead();

        assertThatThrownBy(fetched::checkAllRead).hasMessage(FAILURE);
    }
}
