package io.ringtail.server.data;

import com.sun.management.OperatingSystemMXBean;
import io.ringtail.cluster.transport.Loop;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Finds out when the JVM is warm: the process has worked for half a minute, and little of that was compiling. What is
 * compiled later comes in bursts, as at the first checkpoint, and must not delay requests. So the
 * {@linkplain CompilerThreads compiler threads} of a single node give way from then on. A member of a cluster has far
 * more to compile whenever its work changes, and waits for its {@link FirstChange}. Confined to the control loop.
 */
final class Warmth {
    private static final long LOOK_MILLIS = 1000;

    /** The processor time that one judgement covers. */
    private static final long WORK_MILLIS = 3000;

    /** A process that takes longer for that work is idle. It compiles little, but is not warm. */
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private static final int WORK_PER_COMPILING = 5;

    /** A node that only loads its data is soon calm. What it serves afterwards needs the compilers again. */
    private static final int CALM_JUDGEMENTS = 10;

    /** The readings of three clocks. */
    record Times(long elapsedMillis, long processorMillis, long compilingMillis) {
        /** A JVM that does not tell these times never counts as warm. */
        static Times now() {
            CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
            long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            if (compiler != null
                    && compiler.isCompilationTimeMonitoringSupported()
                    && ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
                long processorMillis = TimeUnit.NANOSECONDS.toMillis(system.getProcessCpuTime());
                return new Times(elapsedMillis, processorMillis, compiler.getTotalCompilationTime());
            }
            return new Times(elapsedMillis, 0, 0);
        }
    }

    private Times since;
    private int calmCount;

    Warmth(Times start) {
        since = start;
    }

    /** Runs something once, on the loop, when the JVM is warm. Nothing runs if the node has peers then. */
    static void await(Loop loop, BooleanSupplier isAlone, Runnable warm) {
        Runnable ifAlone = () -> {
            if (isAlone.getAsBoolean()) {
                warm.run();
            }
        };
        loop.schedule(() -> new Warmth(Times.now()).look(loop, ifAlone), LOOK_MILLIS);
    }

    private void look(Loop loop, Runnable warm) {
        if (isWarmAt(Times.now())) {
            warm.run();
        } else {
            loop.schedule(() -> look(loop, warm), LOOK_MILLIS);
        }
    }

    boolean isWarmAt(Times now) {
        long workMillis = now.processorMillis - since.processorMillis;
        long compilingMillis = now.compilingMillis - since.compilingMillis;
        boolean hasWorked = workMillis >= WORK_MILLIS;
        if (hasWorked || now.elapsedMillis - since.elapsedMillis > IDLE_MILLIS) {
            since = now;
        }
        if (hasWorked) {
            calmCount = compilingMillis * WORK_PER_COMPILING < workMillis ? calmCount + 1 : 0;
        }
        return calmCount >= CALM_JUDGEMENTS;
    }
}
