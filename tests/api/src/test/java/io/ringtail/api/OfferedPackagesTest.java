package io.ringtail.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java packages that {@code docs/upgrading.md} offers. */
final class OfferedPackagesTest {
    private static final Path ROOT = Path.of("../..");
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    @TempDir
    private Path work;

    private static List<String> find(String regex, String file) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static List<String> offered() throws IOException {
        return find("`(io\\.ringtail[a-z.]*)`", "docs/upgrading.md");
    }

    private static List<Path> mainSources(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
                    .toList();
        }
    }

    private static String packageOf(Path source) {
        return source.getParent()
                .toString()
                .replaceFirst(".*/src/main/java/", "")
                .replace('/', '.');
    }

    @Test
    void allOtherPackagesSayThatTheyAreInternal() throws IOException {
        List<String> unmarked = new ArrayList<>();
        for (String module : find("<module>((?!tests/|bench).+)</module>", "pom.xml")) {
            for (Path source : mainSources(ROOT.resolve(module + "/src"))) {
                if (source.endsWith("package-info.java")
                        && !Files.readString(source).contains("Internal to Ringtail.")) {
                    unmarked.add(packageOf(source));
                }
            }
        }
        assertThat(unmarked).containsExactlyInAnyOrderElementsOf(offered());
    }

    /** The module path refuses a package that two jars share. */
    @Test
    void noPackageLiesInTwoModulesThatAProgramGets() throws IOException {
        List<String> packages = new ArrayList<>();
        for (String module : find("<module>((?!tests/|engine/testkit).+)</module>", "pom.xml")) {
            mainSources(ROOT.resolve(module + "/src")).stream()
                    .map(OfferedPackagesTest::packageOf)
                    .distinct()
                    .forEach(packages::add);
            assertThat(find("(.*ringtail-testkit.*)", module + "/pom.xml"))
                    .allMatch(line -> line.contains("<scope>test"));
        }
        assertThat(packages).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void programsOfTheLastReleaseStillLink() throws Exception {
        String release = System.getProperty(
                "ringtail.release",
                find("(?m)^releases=.* (\\w+)\\)", "ringtail").getFirst());
        assumeTrue(shell("git cat-file -e " + release) == 0, "this copy of the source lacks the history of git");
        Options options = Options.newDefault();
        options.setIgnoreMissingClasses(true);
        options.setOutputOnlyBinaryIncompatibleModifications(true);

        List<JApiClass> released = new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                .compare(List.of(compile(release)), present());

        assertThat(released).filteredOn(each -> each.getOldClass().isPresent()).hasSizeGreaterThan(100);
        assertThat(released.stream().allMatch(JApiClass::isBinaryCompatible))
                .as(() -> new StdoutOutputGenerator(options, released).generate())
                .isTrue();
    }

    private JApiCmpArchive compile(String release) throws Exception {
        assertThat(shell("git archive " + release + " '*/src/main/java/io/ringtail/*' | tar -x -C \"$0\""))
                .isZero();
        List<Path> sources = mainSources(work);
        String sourcePath = sources.stream()
                .map(file -> file.toString().replaceFirst("/io/ringtail/.*", ""))
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
        Path classes = work.resolve("released");
        List<String> words = new ArrayList<>(List.of("-proc:none", "-implicit:none", "-Xprefer:source", "-nowarn"));
        words.addAll(List.of("-d", classes.toString(), "-sourcepath", sourcePath, "-cp", CLASS_PATH));
        List<String> offered = offered();
        sources.stream()
                .filter(file -> offered.contains(packageOf(file)))
                .map(Path::toString)
                .forEach(words::add);
        tool("javac", words.toArray(String[]::new));
        return archive(classes);
    }

    private List<JApiCmpArchive> present() throws IOException {
        List<JApiCmpArchive> archives = new ArrayList<>();
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            if (entry.matches(".*/(protocol|(engine|embed)/\\w+)/target/.*")) {
                archives.add(archive(Path.of(entry)));
            }
        }
        return archives;
    }

    private JApiCmpArchive archive(Path classes) throws IOException {
        Path jar = classes;
        if (Files.isDirectory(classes)) {
            jar = Files.createTempFile(work, "classes", ".jar");
            tool("jar", "-c0f", jar.toString(), "-C", classes.toString(), ".");
        }
        return new JApiCmpArchive(jar.toFile(), "0");
    }

    private static void tool(String name, String... words) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.out, words))
                .as(name)
                .isZero();
    }

    private int shell(String line) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", line, work.toString())
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        shell.getInputStream().transferTo(System.out);
        return shell.waitFor();
    }
}
