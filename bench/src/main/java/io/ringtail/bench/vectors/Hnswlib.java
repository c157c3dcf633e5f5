package io.ringtail.bench.vectors;

import io.ringtail.bench.Programs;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.bench.search.Testbed;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Runs hnswlib in Python, on the core of the servers. It has no socket and no storage, so its rate is the limit for a
 * server. Stateless.
 */
final class Hnswlib {
    private static final String SCRIPT = "hnswlib_rate.py";

    private Hnswlib() {}

    static void measure(Testbed testbed, String python, VectorSet set, GraphShape shape, TrueNeighbors truth)
            throws IOException {
        try (TemporaryDirectory directory = TemporaryDirectory.create("ringtail-bench-");
                InputStream script = Objects.requireNonNull(Hnswlib.class.getResourceAsStream(SCRIPT))) {
            Path path = directory.path();
            Files.copy(script, path.resolve(SCRIPT));
            write(path.resolve("documents"), set.count(), set::document);
            write(path.resolve("queries"), set.queries().size(), set.queries()::get);
            Files.write(
                    path.resolve("neighbors"),
                    truth.neighbors().stream()
                            .flatMap(ids -> ids.stream().map(String::valueOf))
                            .toList());
            List<String> command = new ArrayList<>(testbed.pinning());
            Stream.of(
                            python,
                            path.resolve(SCRIPT),
                            set.dimensions(),
                            shape.m(),
                            shape.efConstruction(),
                            TrueNeighbors.K,
                            TrueNeighbors.EF_MAX,
                            TrueNeighbors.RECALL_GOAL)
                    .forEach(word -> command.add(word.toString()));
            testbed.say("%s", Programs.run(command));
        }
    }

    private static void write(Path file, int count, IntFunction<float[]> vectors) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < count; i++) {
                out.write(VectorSet.bytes(vectors.apply(i)));
            }
        }
    }
}
