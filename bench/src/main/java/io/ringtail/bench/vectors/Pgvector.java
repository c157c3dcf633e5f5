package io.ringtail.bench.vectors;

import io.ringtail.bench.Programs;
import io.ringtail.bench.TemporaryDirectory;
import io.ringtail.bench.search.RepeatedTask;
import io.ringtail.bench.search.Testbed;
import io.ringtail.server.local.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL server with pgvector, on the core of the servers, set up for its best rate. Table and graph fit into its
 * buffers, vectors are not moved out of their rows, the graph is built in memory after the load, and a query is planned
 * once. {@link #close} stops the server and deletes its data. Confined to the main thread.
 */
final class Pgvector implements Closeable {
    /** PostgreSQL refuses to run as root. This is the user and the group "nobody". */
    private static final int UNPRIVILEGED_ID = 65_534;

    private static final int START_SECONDS_MAX = 60;

    private static final List<String> SETTINGS = List.of(
            "listen_addresses = '127.0.0.1'",
            "unix_socket_directories = ''",
            "shared_buffers = 1GB",
            "maintenance_work_mem = 1GB",
            "max_wal_size = 4GB",
            "max_parallel_maintenance_workers = 0",
            "max_parallel_workers_per_gather = 0",
            "synchronous_commit = off",
            "autovacuum = off",
            "jit = off",
            "enable_seqscan = off",
            "plan_cache_mode = force_generic_plan");

    private final Testbed testbed;
    private final int port = FreePorts.one();
    private final TemporaryDirectory directory;
    private final Path data;
    private final List<String> prefix;
    private @Nullable Process server;

    /** Makes only the directory; {@link #load} starts the server. */
    Pgvector(Testbed testbed) throws IOException {
        this.testbed = testbed;
        directory = TemporaryDirectory.create("ringtail-bench-");
        data = directory.path().resolve("data");
        prefix = new ArrayList<>(testbed.pinning());
        if (System.getProperty("user.name").equals("root")) {
            Files.setAttribute(directory.path(), "unix:uid", UNPRIVILEGED_ID);
            prefix.addAll(
                    List.of("setpriv", "--reuid=" + UNPRIVILEGED_ID, "--regid=" + UNPRIVILEGED_ID, "--clear-groups"));
        }
    }

    void load(VectorSet set, GraphShape shape) throws IOException {
        try (PostgresClient client = start()) {
            client.execute("CREATE EXTENSION vector");
            client.execute("CREATE TABLE docs (id integer, v vector(" + set.dimensions() + ") STORAGE PLAIN)");
            long startNanos = System.nanoTime();
            client.copy("docs", set.count(), id -> bytes(set.document(id)));
            client.execute("CREATE INDEX ON docs USING hnsw (v vector_l2_ops) WITH (m = " + shape.m()
                    + ", ef_construction = " + shape.efConstruction() + ")");
            double seconds = Testbed.secondsSince(startNanos);
            client.execute("VACUUM ANALYZE docs");
            client.execute("CHECKPOINT");
            testbed.say(
                    "pgvector %s in PostgreSQL %s: loaded with its graph after %.1f s",
                    client.execute("SELECT extversion FROM pg_extension WHERE extname = 'vector'")
                            .getFirst(),
                    client.execute("SHOW server_version").getFirst(),
                    seconds);
        }
    }

    /** Returns the first connection. */
    private PostgresClient start() throws IOException {
        Programs.run(
                command("initdb", "--auth=trust", "--no-sync", "--no-locale", "--username=" + PostgresClient.USER));
        Files.write(data.resolve("postgresql.auto.conf"), SETTINGS);
        Path log = directory.path().resolve("log.txt");
        // pg_ctl would detach the server, which would then outlive an interrupted benchmark.
        Process started = new ProcessBuilder(command("postgres", "-p", Integer.toString(port)))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        server = started;
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return new PostgresClient(port);
            } catch (IOException e) {
                if (!started.isAlive() || Testbed.secondsSince(startNanos) > START_SECONDS_MAX) {
                    throw new IOException("PostgreSQL does not serve: " + Files.readString(log), e);
                }
                RepeatedTask.pause(0.1);
            }
        }
    }

    private List<String> command(String... words) {
        return Stream.of(prefix, List.of(words), List.of("-D", data.toString()))
                .flatMap(List::stream)
                .toList();
    }

    NeighborClient connect(int ef) throws IOException {
        PostgresClient client = new PostgresClient(port);
        client.execute("SET hnsw.ef_search = " + ef);
        client.prepare("SELECT id FROM docs ORDER BY v <-> $1 LIMIT " + TrueNeighbors.K);
        return new NeighborClient() {
            @Override
            public List<Integer> nearest(float[] query) throws IOException {
                return client.executePrepared(bytes(query));
            }

            @Override
            public void close() throws IOException {
                client.close();
            }
        };
    }

    /** The binary form of pgvector: the number of dimensions, two unused bytes, and the elements. */
    private static byte[] bytes(float[] vector) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Short.BYTES + vector.length * Float.BYTES);
        bytes.putShort((short) vector.length)
                .putShort((short) 0)
                .asFloatBuffer()
                .put(vector);
        return bytes.array();
    }

    @Override
    public void close() throws IOException {
        try (directory) {
            if (server != null && server.isAlive()) {
                // This signal also ends the server's other processes, without a checkpoint.
                Programs.run(List.of("kill", "-QUIT", Long.toString(server.pid())));
                server.onExit().join();
            }
        }
    }
}
