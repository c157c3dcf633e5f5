package io.ringtail.bench.vectors;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.search.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringtail bench vectors}. Each part starts its own servers. Confined to the main thread. */
@Command(name = "vectors", description = "Measures the search for ten nearest neighbors, beside pgvector and hnswlib.")
public final class VectorBenchCommand extends Subcommand {
    enum Part {
        fashion,
        million
    }

    @Option(names = "--only", paramLabel = "PART", split = ",", description = "of ${COMPLETION-CANDIDATES}")
    private List<Part> parts = List.of(Part.values());

    @Option(
            names = "--peers",
            paramLabel = "PEER",
            split = ",",
            description = "of ${COMPLETION-CANDIDATES}; pgvector needs initdb and postgres on the path")
    private List<FashionComparison.Peer> peers =
            List.of(FashionComparison.Peer.pgvector, FashionComparison.Peer.hnswlib);

    @Option(names = "--python", paramLabel = "PROGRAM", description = "that has hnswlib")
    private String python = "python3";

    @Option(names = "--fashion-dir", paramLabel = "DIRECTORY", description = "as of Debian's dataset-fashion-mnist")
    private Path fashionDirectory = Path.of("/usr/share/datasets/fashion-mnist");

    @Option(names = "--images", paramLabel = "COUNT", description = "of Fashion-MNIST that are loaded")
    private int imageCount = FashionMnist.IMAGES;

    @Option(names = "--vectors", paramLabel = "COUNT", description = "of the part million")
    private int vectorCount = 1_000_000;

    @Option(names = "--memory-limit", paramLabel = "MEGABYTES", description = "of the part million")
    private int memoryMegabytes = 512;

    @Option(
            names = "--checked",
            paramLabel = "COUNT",
            description = "queries whose true neighbors are computed; million takes a fifth")
    private int checkedCount = 1_000;

    @Option(names = "--m", paramLabel = "COUNT", description = "M of all graphs")
    private int m = 16;

    @Option(names = "--ef-construction", paramLabel = "COUNT", description = "of all graphs")
    private int efConstruction = 100;

    @Mixin
    private final Testbed testbed = new Testbed();

    @Override
    protected int run() throws IOException {
        requireWithin("--images", imageCount, 1_000, FashionMnist.IMAGES);
        requireWithin("--vectors", vectorCount, 1_000, 100_000_000);
        requireWithin("--checked", checkedCount, 5, VectorSet.QUERIES);
        // These are the limits of pgvector.
        requireWithin("--m", m, 2, 100);
        requireWithin("--ef-construction", efConstruction, 2 * m, 1_000);
        testbed.prepare(this::say);
        GraphShape shape = new GraphShape(m, efConstruction);
        say("M %d, ef_construction %d, L2, %d neighbors", m, efConstruction, TrueNeighbors.K);
        for (Part part : parts) {
            switch (part) {
                case fashion ->
                    new FashionComparison(testbed, FashionMnist.read(fashionDirectory, imageCount), shape, checkedCount)
                            .measure(peers, python);
                case million ->
                    new LoadBeyondMemory(testbed, ClusteredVectors.generate(vectorCount), shape)
                            .measure(memoryMegabytes, checkedCount / 5);
            }
        }
        return 0;
    }
}
