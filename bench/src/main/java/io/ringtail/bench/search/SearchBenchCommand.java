package io.ringtail.bench.search;

import io.ringtail.bench.Subcommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ringtail bench search}. Each part starts its own servers. Confined to the main thread. */
@Command(name = "search", description = "Measures FT.SEARCH by tags, beside Kvrocks where that is on the path.")
public final class SearchBenchCommand extends Subcommand {
    private static final int DOCUMENTS_MAX = 100_000_000;

    enum Part {
        tags,
        fresh,
        beside,
        restart,
        failover,
        export
    }

    @Option(names = "--only", paramLabel = "PART", split = ",", description = "of ${COMPLETION-CANDIDATES}")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--documents", paramLabel = "COUNT", description = "of the other parts")
    private int documentCount = 100_000;

    @Option(names = "--restart-documents", paramLabel = "COUNT", description = "of the node that is started again")
    private int restartDocumentCount = 1_000_000;

    @Option(names = "--export-documents", paramLabel = "COUNT", description = "of export; half of them are counted")
    private int exportDocumentCount = 2_000_000;

    @Option(names = "--nodes", paramLabel = "COUNT", split = ",", description = "the sizes of the clusters in fresh")
    private List<Integer> nodeCounts = List.of(1, 3);

    @Option(names = "--get-rate", paramLabel = "COUNT", description = "GETs a second in beside")
    private int getRate = 1_000;

    @Mixin
    private final Testbed testbed = new Testbed();

    @Override
    protected int run() throws IOException {
        requireWithin("--documents", documentCount, TagField.COMMON.matches(), DOCUMENTS_MAX);
        requireWithin("--restart-documents", restartDocumentCount, TagField.COMMON.matches(), DOCUMENTS_MAX);
        requireWithin("--export-documents", exportDocumentCount, 2 * TagField.COMMON.matches(), DOCUMENTS_MAX);
        requireWithin("--get-rate", getRate, 1, 10_000);
        nodeCounts.forEach(nodes -> requireWithin("--nodes", nodes, 1, 9));
        testbed.prepare(this::say);
        TaggedDocuments documents = new TaggedDocuments(documentCount);
        for (Part part : parts) {
            switch (part) {
                case tags -> new TagRates(testbed, documents).measure();
                case fresh -> new WriteThenSearch(testbed, documents).measure(nodeCounts);
                case beside -> new GetsBesideIndexing(testbed, documents).measure(getRate);
                case restart -> new SearchAfterRestart(testbed, new TaggedDocuments(restartDocumentCount)).measure();
                case export -> new CountAndExport(testbed, exportDocumentCount).measure();
                case failover -> new SearchThroughFailover(testbed, documents).measure();
            }
        }
        return 0;
    }
}
