package io.ringtail.bench.figures;

import com.sun.management.OperatingSystemMXBean;
import io.ringtail.bench.Programs;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program and the machine that figures come from. Immutable.
 *
 * @param commit the last that has changed more than documentation and tests, so that committing figures does not make
 *     them stale
 * @param uncommitted the changes of the program, as {@code git status} lists them
 */
record Provenance(String commit, String uncommitted, String machine) {
    private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");
    private static final Pattern PROCESSOR = Pattern.compile("model name\\s*: (.+)");
    private static final int HASH_DIGITS = 8;

    static Provenance of(Path checkout) throws IOException {
        return new Provenance(
                git(checkout, "rev-list", "-1", "HEAD").substring(0, HASH_DIGITS),
                git(checkout, "status", "--porcelain", "--untracked-files=normal"),
                thisMachine());
    }

    private static String git(Path checkout, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("git", "-C", checkout.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--", ".", ":!docs", ":!*.md", ":(exclude,glob)**/src/test/**"));
        return Programs.run(command).stripTrailing();
    }

    private static String thisMachine() throws IOException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        Path cpuInfo = Path.of("/proc/cpuinfo");
        Matcher processor = PROCESSOR.matcher(Files.exists(cpuInfo) ? Files.readString(cpuInfo) : "");
        return String.format(
                Locale.ROOT,
                "%d cores of %s, %.0f GiB, %s, Java %s",
                system.getAvailableProcessors(),
                processor.find()
                        ? processor.group(1).replaceAll("\\((R|TM)\\)", "").strip()
                        : system.getArch(),
                system.getTotalMemorySize() / (double) (1 << 30),
                system.getName(),
                System.getProperty("java.version"));
    }

    /** The last line of a section. Fails if a peer of the section is not on the path. */
    String credit(MarkedSection section) throws IOException {
        List<String> parts = new ArrayList<>(List.of(machine));
        for (String peer : section.rulesOf("peer")) {
            if (!Programs.isOnPath(peer)) {
                throw new IOException("the section " + section.name() + " needs " + peer + " on the path");
            }
            Matcher version = VERSION.matcher(Programs.run(List.of(peer, "--version")));
            parts.add(version.find() ? peer + " " + version.group() : peer);
        }
        return "*Measured at commit " + commit + " on " + String.join(", ", parts) + ".*";
    }

    /** Changes with the commit, the machine, and the section's commands and rules. */
    String fingerprint(MarkedSection section) {
        return hash(commit
                + machine
                + section.rules()
                + section.commands().stream().map(ShownCommand::words).toList());
    }

    static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, HASH_DIGITS);
    }
}
