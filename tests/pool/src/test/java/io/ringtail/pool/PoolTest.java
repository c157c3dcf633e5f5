package io.ringtail.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.pool.TestModule.TestClass;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pool that overlooked a failure would make all other tests worthless. */
final class PoolTest {
    @TempDir
    private Path reports;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    static final class Passing {
        @Test
        void hasItsOption() {
            assertThat(System.getProperty("given")).isEqualTo("by the pool");
        }
    }

    static final class Failing {
        @Test
        void fails() {
            System.out.println("its last words");
            throw new AssertionError("as planned");
        }
    }

    static final class FailingAfterwards {
        @Test
        void passes() {}

        @AfterAll
        static void fails() {
            throw new IllegalStateException("in the end");
        }
    }

    static final class Exiting {
        @Test
        void exits() {
            System.exit(0);
        }
    }

    static final class Leaking {
        @Test
        void logs() {
            System.err.println("LEAK: ByteBuf.release() was not called");
        }
    }

    static final class Empty {}

    private boolean run(Class<?>... classes) throws Exception {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        TestModule module = new TestModule(reports, classPath, List.of("-XX:TieredStopAtLevel=1"), 1, false);
        List<TestClass> all = Stream.of(classes)
                .map(each -> new TestClass(module, each.getName() + ".java"))
                .toList();
        return new TestPool(
                        all,
                        List.of("-Dgiven=by the pool"),
                        reports,
                        new PrintStream(said, true, StandardCharsets.UTF_8))
                .run(2);
    }

    @Test
    void passesOnlyIfTestsHaveRun() throws Exception {
        assertThat(run(Passing.class)).isTrue();
        assertThat(run()).isFalse();
    }

    @Test
    void eachKindOfFailureIsToldAndTheRestStillRuns() throws Exception {
        assertThat(run(
                        Failing.class,
                        FailingAfterwards.class,
                        Exiting.class,
                        Leaking.class,
                        Empty.class,
                        Passing.class))
                .isFalse();
        String text = said.toString(StandardCharsets.UTF_8);
        assertThat(text).contains("as planned", "its last words", "Passing  Tests run: 1, Failures: 0");
        assertThat(text.lines()
                        .filter(line -> line.startsWith("FAILED"))
                        .map(line -> line.substring(line.indexOf('$') + 1)))
                .containsExactly("Failing", "FailingAfterwards", "Exiting", "Leaking", "Empty");
    }
}
