package io.ringtail.cluster.view;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Jobs are steps such as {@code "r:a w:b"}: a read of a, a write of b. {@code w:*} writes all keys. */
final class ClaimsTest {
    private final Claims claims = new Claims(new WriteLock());
    private final ThreadPermits threads = new ThreadPermits(2);
    private final List<String> woken = new ArrayList<>();

    private final class TestJob {
        final String name;
        final boolean isLong;
        final List<String> steps;
        final Claimant claimant = new Claimant(claims);

        @Nullable
        Suspension suspension;

        int done;
        int starts;
        boolean waits;

        TestJob(String name, boolean isLong, String steps) {
            this.name = name;
            this.isLong = isLong;
            this.steps = List.of(steps.split(" "));
        }

        /** Runs all steps that are left, and does not end. */
        TestJob run() {
            while (!waits && done < steps.size()) {
                step();
            }
            return this;
        }

        void step() {
            try {
                starts += done == 0 ? 1 : 0;
                if (isLong && suspension == null) {
                    suspension = new Suspension(claimant, () -> new StoppedClocks().stop(() -> 1, false), false);
                }
                apply(steps.get(done), suspension == null ? claims : suspension);
                done++;
            } catch (Restart e) {
                suspension = null;
                done = 0;
                waits = true;
                claimant.met((Obstacle) e.cause());
                claimant.await(() -> {
                    waits = false;
                    woken.add(name);
                });
            }
        }

        private void apply(String step, KeyGuard guard) {
            if (step.equals("thread")) {
                claimant.takeThread(threads);
                return;
            }
            Consumer<Key> use = step.startsWith("r") ? guard::reads : guard::writes;
            use.accept(
                    step.equals("w:*")
                            ? null
                            : new Key().set(0, step.substring(2).getBytes(US_ASCII)));
        }

        void end() {
            claimant.release();
        }
    }

    private TestJob longJob(String name, String steps) {
        return new TestJob(name, true, steps).run();
    }

    private TestJob shortJob(String name, String steps) {
        return new TestJob(name, false, steps).run();
    }

    @Test
    void longJobsShareAKeyThatTheyOnlyRead() {
        TestJob first = longJob("first", "r:source w:a");
        TestJob second = longJob("second", "r:source w:b");
        TestJob writer = shortJob("writer", "w:source");
        assertThat(List.of(first.waits, second.waits, writer.waits)).containsExactly(false, false, true);

        first.end();
        assertThat(woken).isEmpty();
        second.end();
        assertThat(woken).containsExactly("writer");
    }

    @Test
    void laterReadersWaitBehindAWriterAndAllAreWokenInOrder() {
        TestJob reader = longJob("reader", "r:k");
        TestJob writer = shortJob("writer", "w:k");
        TestJob other = shortJob("other writer", "w:k");
        longJob("late", "r:k");
        longJob("later", "r:k");
        longJob("long writer", "w:k");

        reader.end();
        assertThat(woken).containsExactly("writer", "other writer");
        assertThat(writer.run().waits || other.run().waits).isFalse();
        writer.end();
        other.end();

        assertThat(woken).containsExactly("writer", "other writer", "late", "later");
    }

    @Test
    void aJobThatGoesAwayInLineHoldsUpNobody() {
        longJob("reader", "r:k");
        TestJob gone = shortJob("gone", "w:*");
        longJob("late", "r:other");

        gone.end();

        assertThat(woken).containsExactlyInAnyOrder("gone", "late");
    }

    @Test
    void threadsAreHandedOnInOrderAndAJobWaitsForOneWithoutClaims() {
        TestJob first = longJob("first", "thread thread");
        TestJob second = longJob("second", "thread");
        longJob("third", "w:k thread");
        longJob("fourth", "thread");
        assertThat(shortJob("writer", "w:k").waits).isFalse();

        second.end();
        assertThat(longJob("newcomer", "thread").waits).isTrue();
        first.end();

        assertThat(woken).containsExactly("third", "fourth");
    }

    @Test
    void randomJobsNeverConflictAndAllEndAfterFewStarts() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<TestJob> open = new ArrayList<>();
        for (int made = 0; made < 5000 || !open.isEmpty(); ) {
            if (made < 5000 && open.size() < 12) {
                open.add(randomJob(random, "job " + made++));
            }
            List<TestJob> ready = open.stream().filter(job -> !job.waits).toList();
            assertThat(ready).as("jobs that can go on").isNotEmpty();
            TestJob job = ready.get(random.nextInt(ready.size()));
            if (!job.isLong) {
                job.run();
            } else if (job.done < job.steps.size()) {
                job.step();
            }
            assertThat(open).noneMatch(other -> other != job && conflict(job, other));
            // Each start but the last finds a key, or waits for a thread before or after that.
            assertThat(job.starts).isLessThanOrEqualTo(2 * job.steps.size() + 3);
            if (job.done == job.steps.size() && (!job.isLong || random.nextBoolean())) {
                job.end();
                open.remove(job);
            }
        }
        assertThat(claims.isEmpty()).isTrue();
    }

    private TestJob randomJob(Random random, String name) {
        boolean isLong = random.nextBoolean();
        List<String> steps = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            steps.add(
                    random.nextInt(40) == 0
                            ? "w:*"
                            : (isLong && random.nextBoolean() ? "r:" : "w:") + random.nextInt(5));
        }
        if (isLong) {
            steps.add(random.nextInt(steps.size() + 1), "thread");
        }
        return new TestJob(name, isLong, String.join(" ", steps));
    }

    private static boolean conflict(TestJob one, TestJob other) {
        return one.steps.subList(0, one.done).stream()
                .anyMatch(mine -> other.steps.subList(0, other.done).stream().anyMatch(its -> conflict(mine, its)));
    }

    private static boolean conflict(String one, String other) {
        boolean meet =
                one.equals("w:*") || other.equals("w:*") || one.substring(1).equals(other.substring(1));
        return meet
                && !one.equals("thread")
                && !other.equals("thread")
                && (one.startsWith("w") || other.startsWith("w"));
    }
}
