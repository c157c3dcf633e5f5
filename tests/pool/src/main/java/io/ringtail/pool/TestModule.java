package io.ringtail.pool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * How the tests of a module run, as the profile {@code pool} of the build has written it. Immutable.
 *
 * @param jvmsMax how many of its classes may run at a time
 * @param isSimulated whether its tests have no real timeouts, and so can do with the time that the others leave
 */
record TestModule(Path directory, String classPath, List<String> jvmOptions, int jvmsMax, boolean isSimulated) {
    static TestModule read(Path file) throws IOException {
        List<String> lines =
                Files.readAllLines(file).stream().map(String::strip).toList();
        return new TestModule(
                Path.of(lines.get(0)),
                lines.get(1),
                List.of(lines.get(2).split(" +")),
                Integer.parseInt(lines.get(3)),
                Boolean.parseBoolean(lines.get(4)));
    }

    /** Taken from the sources, because the class of a deleted test may still lie in the build's directory. */
    List<TestClass> classes() throws IOException {
        Path sources = directory.resolve("src/test/java");
        if (!Files.isDirectory(sources)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(sources)) {
            return files.map(file -> sources.relativize(file).toString())
                    .filter(file -> file.endsWith("Test.java"))
                    .sorted()
                    .map(file -> new TestClass(this, file))
                    .toList();
        }
    }

    /** @param file as the lists of suites have it: {@code io/ringtail/engine/StoreTest.java} */
    record TestClass(TestModule module, String file) {
        String name() {
            return file.substring(0, file.lastIndexOf('.')).replace('/', '.');
        }
    }
}
