package io.ringtail.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.bench.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the command in a checkout whose launcher is a small script. */
final class FiguresCommandTest {
    private static final String LAUNCHER = """
        #!/bin/sh
        echo "$2" >> target/runs
        echo "rate of $2$WORDS"
        if [ "$3" = --plot ]; then echo plot > "$4"; fi
        if [ -e "target/$2.sh" ]; then . "target/$2.sh"; fi
        """;
    private static final String PAGE = """
        Before.
        <!-- figures: first
        lines: rate
        -->
            WORDS=' and $1' ./ringtail \\
                bench a
        Old first.
        <!-- end -->
        Between.
        <!-- figures: second
        lines: rate
        -->
            ./ringtail bench b --plot docs/b.svg
            ./ringtail bench c
        Old second.
        <!-- end -->
        """;

    @TempDir
    Path checkout;

    private Path page;

    @BeforeEach
    void makeCheckout() throws IOException {
        page = write("docs/benchmarks.md", PAGE);
        write(".gitignore", "target/");
        write("target/runs", "");
        assertThat(write("ringtail", LAUNCHER).toFile().setExecutable(true)).isTrue();
        git("init");
        commit();
    }

    @Test
    void onlyTheChosenSectionIsRewritten() throws IOException {
        figures(0, "--only", "first");
        assertThat(Files.readString(page))
                .startsWith("Before.\n")
                .contains("bench a\n\nRate of a and $1.\n\n*Measured at commit "
                        + git("rev-parse HEAD").substring(0, 8))
                .doesNotContain("Old first")
                .endsWith(PAGE.substring(PAGE.indexOf("Between")));
        assertThat(figures(0, "--list")).isEqualToNormalizingWhitespace("first measured second never measured");
    }

    @Test
    void aFailedRunIsResumedAtTheCommandThatFailed() throws IOException {
        write("target/c.sh", "exit 3");
        assertThat(figures(1)).contains("second: the benchmark ended with 3");
        assertThat(Files.readString(page)).contains("Rate of a", "Old second");
        assertThat(checkout.resolve("docs/b.svg")).doesNotExist();
        write("target/c.sh", "");
        figures(0);
        assertThat(runs()).containsExactly("a", "b", "c", "c");
        assertThat(Files.readString(page)).contains("Rate of b", "Rate of c");
        assertThat(checkout.resolve("docs/b.svg")).hasContent("plot");
    }

    @Test
    void anotherCommandOrProgramIsMeasuredAnewButOtherDocsAndTestsAreNot() throws IOException {
        figures(0);
        write("README.md", "new");
        write("module/src/test/SomeTest.java", "new");
        commit();
        Files.writeString(page, Files.readString(page).replace("bench c", "bench d"));
        assertThat(figures(0, "--list")).isEqualToNormalizingWhitespace("first measured second stale");
        figures(0);
        figures(0, "--again", "--only", "first");
        write("Source.java", "new");
        assertThat(figures(1)).contains("commit these changes", "Source.java");
        commit();
        figures(0);
        assertThat(runs()).containsExactly("a", "b", "c", "d", "a", "a", "b", "d");
    }

    @Test
    void aChangeOfTheProgramDuringTheRunFails() throws IOException {
        write("target/a.sh", "touch Source.java");
        assertThat(figures(1)).contains("changed during the run");
        assertThat(page).hasContent(PAGE);
    }

    @Test
    void mistakesAreFoundBeforeAnythingRuns() throws IOException {
        assertThat(figures(2, "--only", "third")).contains("[first, second]");
        Files.writeString(page, PAGE.replace("second\n", "second\npeer: no-such-peer\n"));
        assertThat(figures(1)).contains("second needs no-such-peer");
        Files.writeString(page, PAGE.replaceFirst("<!-- end -->", ""));
        assertThat(figures(1)).contains("line 2 ");
        Files.writeString(page, PAGE.replace("second", "first"));
        assertThat(figures(1)).contains("stands twice");
        assertThat(runs()).isEmpty();
    }

    @Test
    void stoppingEndsTheBenchmarkAndItsServers() throws Exception {
        write("target/a.sh", "tail -f /dev/null & echo $$ > target/new; mv target/new target/pid; wait");
        FutureTask<String> run = new FutureTask<>(() -> figures(1));
        Thread thread = Thread.ofPlatform().start(run);
        Path pid = checkout.resolve("target/pid");
        await().until(() -> Files.exists(pid));
        ProcessHandle child =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        ProcessHandle server = child.children().findFirst().orElseThrow();
        thread.interrupt();
        assertThat(run.get()).contains("stopped");
        assertThat(child.isAlive()).isFalse();
        // An orphan that nobody has reaped counts as alive, but has no program.
        await().until(() -> server.info().command().isEmpty());
        assertThat(page).hasContent(PAGE);
    }

    private String figures(int expectedCode, String... options) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int code = new CommandLine(new FiguresCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(Stream.concat(Stream.of("--checkout=" + checkout), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(code).as("%s", output).isEqualTo(expectedCode);
        return output.toString();
    }

    private List<String> runs() throws IOException {
        return Files.readAllLines(checkout.resolve("target/runs"));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(checkout.resolve(name).getParent());
        return Files.writeString(checkout.resolve(name), text);
    }

    private void commit() throws IOException {
        git("add .");
        git("-c user.name=Test -c user.email=test@example.invalid -c commit.gpgsign=false commit -m change");
    }

    private String git(String arguments) throws IOException {
        // Under a hook of git these variables would name the project's own repository.
        List<String> command = new ArrayList<>(
                List.of("env", "-u", "GIT_DIR", "-u", "GIT_INDEX_FILE", "git", "-C", checkout.toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        return Programs.run(command);
    }
}
