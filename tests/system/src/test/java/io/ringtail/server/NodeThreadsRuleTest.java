package io.ringtail.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The modules of a node get their threads from {@code NodeThreads} and {@code NodeLoops}, which report each death. */
class NodeThreadsRuleTest {
    private static final Pattern OTHER_WAY = Pattern.compile("(new|extends)"
            + " [\\w.]*\\b(Thread|FastThreadLocalThread|Timer|ForkJoinPool|\\w*EventLoopGroup|DefaultThreadFactory)\\b"
            + "(?!\\[)"
            + "|Thread(\\.of[A-Z]|\\.startVirtual|::new)|[uU]ncaughtExceptionHandler\\(");
    private static final Pattern POOL = Pattern.compile("Executors\\.new|new \\w*ThreadPoolExecutor");
    private static final Set<String> OUTSIDE_OF_NODES =
            Set.of("bench", "tests/simulation", "tests/pool", "engine/testkit", "server/operations/tools");

    /** Each with its reason. */
    private static final Map<String, String> EXEMPT = Map.of(
            "NodeThreads.java", "is the way",
            "NodeLoops.java", "is the way",
            "EmbeddedNode.java", "makes the group that hears of deaths",
            "Main.java", "sets the handler that hears of deaths",
            "ServerCommand.java", "has a shutdown hook",
            "Tool.java", "has a shutdown hook",
            "Supervisor.java", "sends one message and waits for that",
            "MasterLink.java", "runs in the import tool",
            "StoreOptions.java", "has a default for tools, which a node replaces",
            "ReadAhead.java", "uses the store's factory");

    @Test
    void noThreadIsMadeInAnotherWay() throws IOException {
        List<String> makers = new ArrayList<>();
        for (String module : SourceTreeTest.modules()) {
            Path sources = Path.of("../..", module, "src/main/java");
            if (Files.isDirectory(sources) && !OUTSIDE_OF_NODES.contains(module)) {
                addMakers(sources, makers);
            }
        }
        assertThat(makers).containsExactlyInAnyOrderElementsOf(EXEMPT.keySet());
    }

    private static void addMakers(Path sources, List<String> makers) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String code = Files.readString(file);
                if (OTHER_WAY.matcher(code).find()
                        || (POOL.matcher(code).find() && !code.contains("NodeThreads.factory("))) {
                    makers.add(file.getFileName().toString());
                }
            }
        }
    }
}
