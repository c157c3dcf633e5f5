package io.ringtail.pool;

import io.ringtail.pool.TestModule.TestClass;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * What {@code ./ringtail test} runs. The standard input names the classes, in the order in which they are to begin.
 *
 * <pre>PoolMain MODULES REPORTS [OPTION-FOR-THE-JVMS]...</pre>
 */
final class PoolMain {
    private PoolMain() {}

    static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        List<String> wanted = new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        List<TestClass> classes = new ArrayList<>();
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of(arguments[0]), "*.module")) {
            for (Path module : modules) {
                classes.addAll(TestModule.read(module).classes());
            }
        }
        List<String> unknown = new ArrayList<>(wanted);
        unknown.removeAll(classes.stream().map(TestClass::file).toList());
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("no module has " + unknown);
        }
        classes.removeIf(each -> !wanted.contains(each.file()));
        classes.sort(Comparator.comparingInt(each -> wanted.indexOf(each.file())));
        Path reports = Files.createDirectories(Path.of(arguments[1]));
        TestPool pool = new TestPool(classes, List.of(arguments).subList(2, arguments.length), reports, System.out);
        System.exit(pool.run(Integer.getInteger("ringtail.test.jvms", 3)) ? 0 : 1);
    }
}
