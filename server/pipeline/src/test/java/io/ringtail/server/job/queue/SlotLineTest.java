package io.ringtail.server.job.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order in which the batches of one slot run. */
final class SlotLineTest {
    private static final Command STEP =
            new CommandTable().add("step", 1, _ -> {}).flags(CommandFlag.UPKEEP);

    private final SlotLine line = new SlotLine();
    private final JobBatch first = TestJobs.batch(1);
    private final JobBatch second = TestJobs.batch(1);
    private final JobBatch step = TestJobs.batch(1, Origin.SERVER, STEP);

    @Test
    void upkeepTakesTurnsWithClientsThatCameEarlier() {
        JobBatch nextStep = TestJobs.batch(1, Origin.SERVER, STEP);

        assertThat(run(first, second, step, nextStep)).containsExactly(step, first, nextStep, second);
    }

    @Test
    void theSameCommandOfAClientKeepsItsPlace() {
        JobBatch ofClient = TestJobs.batch(1, Origin.CLIENT, STEP);

        assertThat(run(first, ofClient)).containsExactly(first, ofClient);
    }

    @Test
    void upkeepThatWasHandedBackDoesNotReturn() {
        line.add(step);
        line.handBackAll();

        assertThat(run(first)).containsExactly(first);
    }

    @Test
    void upkeepThatHadToWaitHidesNoOverdueBatch() {
        step.waitsWithoutLimit();
        List.of(first, second, step).forEach(line::add);
        line.maybePutUpkeepFirst();

        line.release();

        assertThat(line.hasJobs(2000, 1000)).isTrue();
        assertThat(List.of(first.rest(), second.rest())).containsOnly(JobBatch.Rest.MOVED);
        assertThat(line.batches).containsExactly(step);
    }

    /** Each batch makes a group of its own. A line may be offered to two groups before one takes it. */
    private List<JobBatch> run(JobBatch... arrivals) {
        List.of(arrivals).forEach(line::add);
        List<JobBatch> order = new ArrayList<>();
        while (line.hasJobs(0, Long.MAX_VALUE)) {
            line.maybePutUpkeepFirst();
            line.release();
            line.maybePutUpkeepFirst();
            JobBatch batch = line.batches.element();
            batch.next().answer(new byte[0]);
            batch.answered(true);
            order.add(batch);
            line.release();
        }
        return order;
    }
}
