package io.ringtail.server.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.server.waiting.WaitQueues.Guest;
import io.ringtail.server.waiting.WaitQueues.Ticket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamLineTest {
    /** A reader learns of its stream's expiry after an offer, and only the first in line gets offers. */
    @Test
    void theNextReaderOfAGroupGetsAnOfferWhenTheFirstLeaves() {
        WaitQueues room = new WaitQueues();
        Want want = Want.of(new Key().set(0, new byte[] {'s'}), CollectionType.STREAM, new byte[] {'g'});
        List<Integer> offered = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int reader = i;
            Waiter findsNothing = told -> {
                offered.add(reader);
                told.accept(false);
            };
            room.enter(want, new Ticket(0, i, 0), new Guest(findsNothing, Runnable::run), false);
        }
        offered.clear();
        room.leave(want, new Ticket(0, 2, 0));
        room.leave(want, new Ticket(0, 0, 0));
        assertThat(offered).containsExactly(1);
    }
}
