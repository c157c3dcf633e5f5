package io.ringtail.pool;

import io.ringtail.pool.TestModule.TestClass;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Gives classes to JVMs, in the order of its list. Tests of clusters wait much of their time, so more of them run than
 * there are processors, and simulations take what is still left. Safe for concurrent use; guarded by {@code this}.
 */
final class TestPool {
    private static final int SHOWN_LINES = 60;
    private static final int RECALLED_LINES = 10;

    private final List<TestClass> waiting;
    private final List<TestModule> busy = new ArrayList<>();
    private final Map<TestModule, Deque<TestJvm>> idle = new HashMap<>();
    private final Map<String, String> failed = new LinkedHashMap<>();
    private final List<String> options;
    private final Path reports;
    private final PrintStream out;
    private ClassResult total = ClassResult.NONE;

    TestPool(List<TestClass> classes, List<String> options, Path reports, PrintStream out) {
        this.waiting = new ArrayList<>(classes);
        this.options = options;
        this.reports = reports;
        this.out = out;
    }

    /** Returns whether tests have run, and all have passed. */
    boolean run(int jvms) throws InterruptedException, ExecutionException {
        List<Callable<Boolean>> lanes = new ArrayList<>(Collections.nCopies(jvms, () -> work(false)));
        lanes.add(() -> work(true));
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> lane : threads.invokeAll(lanes)) {
                lane.get();
            }
        }
        // Often only the end of the output is kept.
        failed.forEach((name, failure) -> {
            out.println("FAILED " + name);
            failure.lines()
                    .filter(line -> !line.contains("at java.base/"))
                    .limit(RECALLED_LINES)
                    .forEach(out::println);
        });
        out.println(total.summary());
        return failed.isEmpty() && total.testCount() > 0;
    }

    private boolean work(boolean takesSimulated) throws IOException, InterruptedException {
        while (take(takesSimulated) instanceof TestClass next) {
            try {
                run(next);
            } finally {
                for (TestJvm unused : leave(next.module())) {
                    unused.close();
                }
            }
        }
        return true;
    }

    /** Null if all that is left belongs to modules that have their JVMs already. */
    private synchronized @Nullable TestClass take(boolean isSimulated) {
        for (int i = 0; i < waiting.size(); i++) {
            TestModule module = waiting.get(i).module();
            if (module.isSimulated() == isSimulated && Collections.frequency(busy, module) < module.jvmsMax()) {
                busy.add(module);
                return waiting.remove(i);
            }
        }
        return null;
    }

    /** Returns the JVMs that have nothing left to do. */
    private synchronized List<TestJvm> leave(TestModule module) {
        busy.remove(module);
        List<TestJvm> unused = new ArrayList<>();
        while (waiting.stream().noneMatch(each -> each.module() == module)
                && idleOf(module).poll() instanceof TestJvm jvm) {
            unused.add(jvm);
        }
        return unused;
    }

    private synchronized Deque<TestJvm> idleOf(TestModule module) {
        return idle.computeIfAbsent(module, _ -> new ConcurrentLinkedDeque<>());
    }

    private void run(TestClass test) throws IOException, InterruptedException {
        TestJvm jvm = idleOf(test.module()).poll() instanceof TestJvm warm
                ? warm
                : new TestJvm(test.module(), options, reports);
        Path output = reports.resolve(test.name() + ".txt");
        long startNanos = System.nanoTime();
        double cpuSeconds = jvm.cpuSeconds();
        ClassResult result = jvm.run(test.name(), output);
        report(
                test,
                result,
                (System.nanoTime() - startNanos) / 1e9,
                Math.max(0, jvm.cpuSeconds() - cpuSeconds),
                output);
        if (result.failures().isEmpty()) {
            idleOf(test.module()).push(jvm);
        } else {
            // What a failed test leaves running could fail the next.
            jvm.close();
        }
    }

    private synchronized void report(TestClass test, ClassResult result, double seconds, double cpuSeconds, Path output)
            throws IOException {
        total = total.plus(result);
        out.printf(Locale.ROOT, "%6.1f s %6.1f CPU  %s  %s%n", seconds, cpuSeconds, test.name(), result.summary());
        if (!result.failures().isEmpty()) {
            failed.put(test.name(), result.failures().getFirst());
            result.failures().forEach(out::println);
            // The machine may be gone when somebody asks for the file.
            List<String> lines = new String(Files.readAllBytes(output), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            out.println(output + " ends with:");
            lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()).forEach(out::println);
        }
    }
}
