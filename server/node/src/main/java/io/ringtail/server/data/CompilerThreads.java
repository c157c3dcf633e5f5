package io.ringtail.server.data;

import io.ringtail.engine.io.SystemThread;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JIT compiler threads of the JVM, whose priority can be lowered so that requests go first. A node that has just
 * started and is needed keeps them at normal priority: it has everything to compile, and under full load it would stay
 * slow for long. The priority is not raised again, because that needs a privilege that servers seldom have.
 */
final class CompilerThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CompilerThreads.class);
    private static final String QUICK = "C1 Compiler";
    private static final String OPTIMIZING = "C2 Compiler";

    /**
     * A process that has used less processor time keeps its quick compiler at normal priority. Its code would otherwise
     * stay interpreted on a busy machine, and commands would time out as soon as it leads.
     */
    private static final long COLD_MILLIS = 30_000;

    /**
     * As much as compaction gives way, and no more: event loops wait for locks of the JVM that compilers hold now and
     * then, and one that gets next to nothing of a busy core holds them for a tenth of a second.
     */
    private static final int NICE = 10;

    private CompilerThreads() {}

    /** From now on requests go first. Safe for concurrent use. */
    static void giveWay() {
        boolean isCold = Warmth.Times.now().processorMillis() < COLD_MILLIS;
        try {
            for (String name : isCold ? List.of(OPTIMIZING) : List.of(QUICK, OPTIMIZING)) {
                for (SystemThread compiler : SystemThread.named(name)) {
                    boolean ignored = compiler.yieldToOthers(NICE);
                }
            }
        } catch (IOException e) {
            LOG.warn("the JVM's compilers do not give way to requests: {}", e.toString());
        }
    }
}
