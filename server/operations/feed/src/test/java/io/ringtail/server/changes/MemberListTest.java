package io.ringtail.server.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.changes.PageHeader;
import io.ringtail.engine.changes.ChangePosition;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MemberListTest {
    private final MemberList list = new MemberList(2, new ChangePosition(1, 0), 0);

    private long pass(long round, long next, long end, boolean mayLackWrites) {
        list.askedNanos = 1000 * round;
        PageHeader header =
                new PageHeader(1, mayLackWrites, false, new ChangePosition(1, next), new ChangePosition(1, end));
        return list.pass(new NamePage(header, new TreeMap<>(), List.of()), round);
    }

    @Test
    void aBacklogCountsAsReadWhenItsEndIsPassed() {
        assertThat(pass(1, 10, 25, false)).isEqualTo(1);
        assertThat(pass(2, 20, 50, false))
                .as("keys read in round 1 have these changes")
                .isEqualTo(1);
        assertThat(list.readThroughNanos).isZero();
        assertThat(pass(3, 30, 75, false)).isEqualTo(3);
        assertThat(list.readThroughNanos).isEqualTo(1000);
    }

    @Test
    void theEndOfAMemberWithAmnesiaProvesNothing() {
        pass(1, 10, 10, true);
        pass(2, 20, 25, true);
        pass(3, 30, 50, false);
        assertThat(list.readThroughNanos).isZero();
        pass(4, 50, 60, false);
        assertThat(list.readThroughNanos).isEqualTo(3000);
    }
}
