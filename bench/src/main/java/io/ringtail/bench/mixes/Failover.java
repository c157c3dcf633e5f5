package io.ringtail.bench.mixes;

import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.mixes.Mix.Operation;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Kills a node of a cluster that has just been under load, and times the way back to service. Stateless. */
final class Failover {
    private static final int PIPELINE = 16;
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Failover() {}

    /** The milliseconds from the kill until another node has taken a pipeline of writes without an error. */
    static double millis(SystemUnderTest system, int killedIndex, Mix mix, Draws draws) throws IOException {
        List<ServerUnderTest> servers = system.servers();
        int[] port = {servers.get((killedIndex + 1) % servers.size()).port()};
        List<Operation> writes =
                mix.operations().stream().filter(Operation::writes).toList();
        List<Operation> probes = writes.isEmpty() ? mix.operations() : writes;
        ProcessHandle killed = ProcessHandle.of(servers.get(killedIndex).pid())
                .orElseThrow(() -> new IOException("the node has ended by itself"));

        long startNanos = System.nanoTime();
        boolean ignored = killed.destroyForcibly();
        while (true) {
            ErrorTally errors = new ErrorTally();
            MixClient.run(port, new Extent(1, PIPELINE, PIPELINE, Double.MAX_VALUE), probes, draws, errors);
            long nanos = System.nanoTime() - startNanos;
            if (errors.count() == 0 && !killed.isAlive()) {
                return nanos / 1e6;
            }
            if (nanos > LIMIT_NANOS) {
                throw new IOException("a minute after the kill there are still " + errors.summary());
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }
}
