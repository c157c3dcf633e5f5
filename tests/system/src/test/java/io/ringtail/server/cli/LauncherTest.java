package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Functions of the script {@code ringtail}, in a home of the test's own. */
class LauncherTest {
    private static final Path SCRIPT = Path.of("../../ringtail").toAbsolutePath().normalize();
    private static final Path BASH = Path.of("/bin/bash");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private Path home;

    @BeforeEach
    void copyTheScript() throws IOException {
        assumeTrue(Files.isExecutable(BASH) && Files.exists(SCRIPT));
        home = Files.createDirectories(directory.resolve("a home"));
        Files.copy(SCRIPT, home.resolve("ringtail"));
        Files.createDirectory(home.resolve("packaging"));
        for (String part : new String[] {"jvm.sh", "build.sh", "train.sh"}) {
            Files.copy(SCRIPT.resolveSibling("packaging").resolve(part), home.resolve("packaging").resolve(part));
        }
    }

    /** What some lines of bash print that may call the script's functions. */
    private String bash(String lines) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(BASH.toString(), "-c", ". ./ringtail\n" + lines);
        builder.directory(home.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said.strip();
    }

    /** What the launcher finds when it runs {@code lines}. */
    private String found(String lines) throws IOException, InterruptedException {
        return bash(lines + "; printf '%s' \"$reply\"");
    }

    private void write(String file, String text) throws IOException {
        Path path = home.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text + "\n");
    }

    private String memory(String root) throws IOException, InterruptedException {
        return found("available_memory ./" + root);
    }

    @Test
    void memoryIsTheLeastLimitOfTheGroupsAProcessIsIn() throws Exception {
        write("v2/proc/meminfo", "MemTotal:       16000000 kB\nMemFree:  1 kB");
        write("v2/proc/self/cgroup", "0::/system.slice/ringtail.service/inner");
        assertThat(memory("v2")).isEqualTo("16384000000");
        write("v2/sys/fs/cgroup/system.slice/ringtail.service/inner/memory.max", "max");
        write("v2/sys/fs/cgroup/system.slice/ringtail.service/memory.max", "1073741824");
        write("v2/sys/fs/cgroup/system.slice/memory.max", "2147483648");
        assertThat(memory("v2")).isEqualTo("1073741824");
    }

    @Test
    void memoryIsThatOfAContainerWhichSeesItsHostsNamesOfGroups() throws Exception {
        write("v1/proc/meminfo", "MemTotal:       16000000 kB");
        write("v1/proc/self/cgroup", "12:cpu,cpuacct:/docker/abc\n5:memory:/docker/abc\n0::/docker/abc");
        write("v1/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        assertThat(memory("v1")).isEqualTo("16384000000");
        write("v1/sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912");
        assertThat(memory("v1")).isEqualTo("536870912");
    }

    @Test
    void hugePagesAreUsedOnlyIfTheyHaveTwoMebibytes() throws Exception {
        String answer = "has_huge_pages pages && echo yes || echo no";
        assertThat(bash(answer)).isEqualTo("no");
        write("pages/enabled", "always [madvise] never");
        write("pages/hpage_pmd_size", "2097152");
        assertThat(bash(answer)).isEqualTo("yes");
        write("pages/hpage_pmd_size", "536870912");
        assertThat(bash(answer)).isEqualTo("no");
    }

    @Test
    void aPackageTakesTheNativeCodeOfItsProcessorOnly() throws Exception {
        Files.copy(SCRIPT.resolveSibling("packaging/package.sh"), home.resolve("package.sh"));
        Files.copy(SCRIPT.resolveSibling("packaging/program.sh"), home.resolve("program.sh"));
        String jars = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        assertThat(bash("IFS=: read -r -a jars <<< '" + jars + "'\n" + """
                . ./package.sh; . ./program.sh; name_processor 'Linux aarch64'
                program=$PWD/program file_time=1000000000; mkdir -p program/lib/native
                for jar in "${jars[@]}"; do
                  [[ $jar != *native-epoll* ]] || slim_jar "$jar" "$program/lib/${jar##*/}"
                done
                ls program/lib program/lib/native"""))
                .contains("linux-aarch_64.jar", "libnetty_transport_native_epoll_aarch_64.so")
                .doesNotContain("x86");
    }

    @Test
    void serverIsToldTheLimitThatItsHeapWasMadeFor() throws Exception {
        String flags = found("available_memory() { reply=536870912; }; heap_flags server --port 1");
        assertThat(flags).contains("-Dringtail.memory-limit=" + (128 << 20), "-Xmx256m", "-XX:MaxDirectMemorySize=384m");
        assertThat(found("heap_flags server --memory-limit 1gb")).contains("-Xmx704m").doesNotContain("-Dringtail");
    }

    @Test
    void anotherCollectorReplacesSerialAndItsTuning() throws Exception {
        String usual = " with_given_options '-Xmn48m -Xmx1g -XX:+UseSerialGC -XX:TargetSurvivorRatio=10'";
        assertThat(found("RINGTAIL_JAVA_OPTS='-XX:+UseG1GC -Xmn9m'" + usual)).isEqualTo("-Xmx1g -XX:+UseG1GC -Xmn9m");
        assertThat(found("RINGTAIL_JAVA_OPTS=-Xmx2g" + usual)).contains("-Xmn48m", "Serial").endsWith("-Xmx2g");
    }

    @Test
    void fileThatMaySpeakOfMemoryIsReadAsTheServerReadsIt() throws Exception {
        write("my.conf", "port 1\ninclude more.conf");
        write("more.conf", "MEMORY-limit \"1gb\"");
        write("plain.conf", "# maxmemory 1gb\nport 1");
        String question = "class_path() { reply='" + System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")) + "'; }\n";
        assertThat(found(question + "given_memory_limit server my.conf --port 7000"))
                .isEqualTo(Long.toString(1L << 30));
        assertThat(found(question + "given_memory_limit server - <<< 'maxmemory 2gb'"))
                .isEqualTo(Long.toString(2L << 30));
        String unasked = "class_path() { echo asked; exit 1; }\n";
        assertThat(found(unasked + "given_memory_limit server plain.conf")).isEmpty();
        write("one.conf", "port 1\n maxmemory-policy noeviction\n  memory-limit 1GB ");
        assertThat(found(unasked + "given_memory_limit server one.conf")).isEqualTo(Long.toString(1L << 30));
    }

    @Test
    void nextBuildLeavesARunningServerItsJars() throws Exception {
        write("server/cli/target/ringtail-server-1.jar", "first");
        write("server/cli/target/lib/netty.jar", "netty");
        String running = found("use_image; class_path");
        assertThat(running).doesNotContain("server/cli/target").endsWith("/netty.jar");
        assertThat(found("use_image; class_path")).isEqualTo(running);

        write("server/cli/target/ringtail-server-1.jar", "second build");
        String next = found("use_image; class_path");
        assertThat(next).isNotEqualTo(running);
        assertThat(Files.readString(Path.of(running.split(":", -1)[0]))).isEqualTo("first\n");
        assertThat(Files.readString(Path.of(next.split(":", -1)[0]))).isEqualTo("second build\n");
    }

    @Test
    void imagesThatNobodyRunsFromAreRemoved() throws Exception {
        for (String image : new String[] {"images/111", "images/222", "images/333"}) {
            write(image + "/a.jar", "a");
            Files.setLastModifiedTime(home.resolve(image), FileTime.from(Instant.now().minusSeconds(3600)));
        }
        Process running = new ProcessBuilder("tail", "-f", "/dev/null", home + "/images/222/a.jar").start();
        try {
            bash("image=$images/333; remove_images");
        } finally {
            running.destroyForcibly();
        }
        assertThat(home.resolve("images/111")).doesNotExist();
        assertThat(home.resolve("images/222/a.jar")).exists();
        assertThat(home.resolve("images/333/a.jar")).exists();
    }

    @Test
    void directoriesBesideOneWithASpaceInItsNameAreNotRemoved() throws Exception {
        // What the name of an image's directory is up to the space.
        Path other = Files.createDirectory(directory.resolve("a"));
        write("images/111/a.jar", "a");
        for (Path old : new Path[] {other, home.resolve("images/111")}) {
            Files.setLastModifiedTime(old, FileTime.from(Instant.now().minusSeconds(3600)));
        }
        bash("image=''; remove_images");
        assertThat(other).exists();
        assertThat(home.resolve("images/111")).doesNotExist();
    }

    @Test
    void builtIsWhatIsNewerThanItsSources() throws Exception {
        String answers = "for part in server bench; do ! is_current $part || printf '%s ' $part; done";
        write("pom.xml", "");
        write("bench/src/main/A.java", "");
        write("server/cli/src/main/A.java", "");
        assertThat(bash(answers)).isEmpty();
        write("server/cli/target/built", "");
        modifiedIn("server/cli/target/built", 10);
        assertThat(bash(answers)).isEqualTo("server");
        write("bench/target/ringtail-bench-1.jar", "");
        modifiedIn("bench/target/ringtail-bench-1.jar", 10);
        assertThat(bash(answers)).isEqualTo("server bench");
        modifiedIn("bench/src/main/A.java", 20);
        assertThat(bash(answers)).isEqualTo("server");
        modifiedIn("server/cli/src/main/A.java", 20);
        assertThat(bash(answers)).isEmpty();
    }

    private void modifiedIn(String file, int seconds) throws IOException {
        Files.setLastModifiedTime(home.resolve(file), FileTime.from(Instant.now().plusSeconds(seconds)));
    }

    @Test
    void failedBuildIsExplainedWhereTheReasonIsKnown() throws Exception {
        String explain = ". packaging/build.sh; why_build_failed log";
        write("log", "[ERROR] Could not transfer artifact a:b:1 from/to central (https://x): Unknown host x -> [Help 1]");
        assertThat(bash(explain)).contains("could not download", "Unknown host x");
        write("log", "[ERROR] write error: No space left on device");
        assertThat(bash(explain)).contains("disk is full");
        write("log", "[INFO] fine\n[ERROR] A.java:[1,2] ';' expected");
        assertThat(bash(explain)).contains("A.java:[1,2]").doesNotContain("fine");
    }
}
