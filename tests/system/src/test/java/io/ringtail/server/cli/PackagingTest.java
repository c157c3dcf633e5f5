package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SettingsReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files that packages are made of. {@code ./ringtail package test} makes the packages, installs them and runs them.
 */
class PackagingTest {
    private static final Path PACKAGING = Path.of("../../packaging").toAbsolutePath().normalize();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private String output(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }

    private void executable(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void installedCommandFindsItsProgramThroughALink() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/env")));
        Path program = directory.resolve("a program");
        executable(program.resolve("bin/ringtail"), Files.readString(PACKAGING.resolve("launcher.sh")));
        executable(program.resolve("runtime/bin/java"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        Files.createDirectories(program.resolve("lib"));
        Files.copy(PACKAGING.resolve("jvm.sh"), program.resolve("lib/jvm.sh"));
        Files.writeString(program.resolve("lib/jvm.flags"), "-Dfirst=1 -Dsecond=2");
        for (String file : List.of("a.jar", "ringtail-server-1.jar", "ringtail.aot")) {
            Files.writeString(program.resolve("lib").resolve(file), "content");
        }
        Path link = Files.createSymbolicLink(directory.resolve("ringtail"), program.resolve("bin/ringtail"));

        String lib = program.resolve("lib").toString();
        assertThat(output(List.of(link.toString(), "server", "--memory-limit", "1gb", "--rack", "a b")).lines())
                .startsWith("-Dfirst=1", "-Dsecond=2")
                .contains("-Xmx704m", "-XX:AOTCache=" + lib + "/ringtail.aot", "-XX:-AOTReplayTraining")
                .endsWith("-cp", lib + "/ringtail-server-1.jar:" + lib + "/a.jar", "io.ringtail.server.cli.Main",
                        "server", "--memory-limit", "1gb", "--rack", "a b");
    }

    @Test
    void sampleConfigurationAndAllItsExamplesAreUnderstood() throws Exception {
        String sample = Files.readString(PACKAGING.resolve("ringtail.conf"));
        for (String text : List.of(sample, sample.replaceAll("(?m)^#(?=[a-z])", ""))) {
            Configuration configuration = new Configuration();
            SettingsReader reader = new SettingsReader(configuration);
            reader.text("ringtail.conf", text.getBytes(StandardCharsets.UTF_8));
            reader.finish();
            assertThat(reader.problems()).isEmpty();
            assertThat(reader.remarks()).allMatch(remark -> remark.endsWith("*.conf matches no file"));
            assertThat(configuration.text(Settings.REQUIREPASS)).isEqualTo(text.equals(sample) ? "" : "a long password");
        }
    }

    /** Adds the system calls that a name of systemd's stands for. */
    private void expand(String name, Set<String> into) throws IOException, InterruptedException {
        if (into.add(name) && name.startsWith("@")) {
            for (String line : output(List.of("systemd-analyze", "syscall-filter", name)).lines().toList()) {
                if (line.matches(" +[@\\w-]+")) {
                    expand(line.strip(), into);
                }
            }
        }
    }

    @Test
    void theUnitAllowsEverySystemCallOfTheServer() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemd-analyze")));
        Set<String> allowed = new HashSet<>();
        for (String line : Files.readAllLines(PACKAGING.resolve("debian/ringtail.service"))) {
            Set<String> named = new HashSet<>();
            if (line.startsWith("SystemCallFilter=")) {
                for (String name : line.replaceFirst(".*=~?", "").split(" ", -1)) {
                    expand(name, named);
                }
            }
            boolean ignored = line.contains("=~") ? allowed.removeAll(named) : allowed.addAll(named);
        }
        // As strace -f -c lists them for the launcher and a member that serves, compacts and is backed up.
        String used = """
                accept4 access arch_prctl bind brk chdir chmod clock_getres clock_gettime clock_nanosleep clone clone3
                close connect copy_file_range dup dup2 epoll_create epoll_create1 epoll_ctl epoll_pwait2 epoll_wait
                eventfd2 execve faccessat2 fadvise64 fallocate fchdir fcntl fdatasync fgetxattr flock fsetxattr fstat
                fsync ftruncate futex getcwd getdents64 getegid geteuid getgid getpeername getpgrp getpid getppid
                getrandom getsockname getsockopt gettid getuid ioctl listen lseek lstat madvise mincore mkdir mmap
                mprotect munmap newfstatat openat pipe2 prctl pread64 prlimit64 pwrite64 read readlink recvfrom
                recvmmsg rename renameat2 rseq rt_sigaction rt_sigprocmask rt_sigreturn sched_getaffinity sched_yield
                sendmmsg sendto set_robust_list set_tid_address setpriority setsockopt shutdown sigaltstack socket
                socketpair stat statfs statx sysinfo timerfd_create times truncate umask uname unlink utimensat wait4
                write writev""";
        assertThat(used.split("\\s+")).isSubsetOf(allowed);
    }

    @Test
    void systemdUnderstandsEveryLineOfTheUnit() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemd-analyze")));
        // The command need not be installed here.
        String unit = Files.readString(PACKAGING.resolve("debian/ringtail.service")).replaceFirst("(?m)^ExecStart=\\S+", "ExecStart=/bin/true");
        Path file = Files.writeString(directory.resolve("ringtail.service"), unit);
        assertThat(output(List.of("systemd-analyze", "verify", file.toString()))).isEmpty();
    }
}
