package io.ringtail.server;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.io.ThreadNice;
import io.ringtail.search.index.IndexHome;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.data.NodeFile;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.NodeThreads;
import io.ringtail.server.search.NodeSearch;
import io.ringtail.server.search.indexer.Indexer;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads, files and memory that a server gives to search. A thread exists only while it has work. None is ever
 * interrupted, because that would close the files of an index. Made and closed by {@link Upkeep}.
 */
final class SearchResources {

    private static final int WAITING_QUERIES_MAX = 16 * 1024;
    private static final int IDLE_SECONDS = 30;
    private static final long COMMIT_MILLIS = 60_000;

    /** The buffers of all indexes get this part of {@code memory-limit}, and so does the one merge. */
    private static final int MEMORY_SHARE = 16;

    /**
     * Nobody waits for a merge. The indexer does not give way: searches wait for it, and the query threads that it
     * starts would inherit its priority.
     */
    private static final int MERGE_NICE = 10;

    private final ThreadPoolExecutor indexer = pool("search-indexer", 1, new LinkedBlockingQueue<>(), 0);
    private final ThreadPoolExecutor merges = pool("search-merge", 1, new LinkedBlockingQueue<>(), MERGE_NICE);
    private final ThreadPoolExecutor queries;
    final NodeSearch search;

    SearchResources(Services services, ClusterNode node, OwnCommands own) {
        Configuration configuration = services.configuration();
        queries = pool(
                "search-query",
                configuration.integer(Settings.WORKER_THREADS),
                new LinkedBlockingQueue<>(WAITING_QUERIES_MAX),
                0);
        configuration.whenChanged(
                Settings.CHANGE_LIST_BYTES_MAX,
                settings -> node.store().changeList().bytesMax(settings.number(Settings.CHANGE_LIST_BYTES_MAX)));
        Path directory = Path.of(configuration.text(Settings.DATA_DIR));
        long bytes = configuration.number(Settings.MEMORY_LIMIT) / MEMORY_SHARE;
        Indexer.Setup ofIndexer = IndexHome.isLuceneAvailable()
                ? new Indexer.Setup(
                        () -> IndexHome.at(directory.resolve("search"), bytes, bytes, merges),
                        indexer,
                        NodeFile.indexed(new LocalFileSystem(), directory, node.selfId()),
                        COMMIT_MILLIS)
                : null;
        NodeFile positions = NodeFile.followed(new LocalFileSystem(), directory, node.selfId());
        search = new NodeSearch(services, node, own, new NodeSearch.Setup(ofIndexer, queries, positions));
    }

    private static ThreadPoolExecutor pool(String name, int threads, BlockingQueue<Runnable> queue, int nice) {
        ThreadFactory factory = NodeThreads.factory(name);
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                queue,
                task -> factory.newThread(() -> {
                    boolean ignored = nice > 0 && ThreadNice.yieldToOthers(nice);
                    task.run();
                }));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    void close() {
        search.stop();
        queries.close();
        search.close(true);
        indexer.close();
        merges.close();
    }
}
