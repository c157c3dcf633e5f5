package io.ringtail.embed;

import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Has the program of a checkout, of whatever version, store something, and keeps the files and what that program says
 * of them. Confined to one thread.
 */
final class StoredDataMaker implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 300_000;

    private final Path program;
    private final Path work;
    private final List<Process> servers = new ArrayList<>();

    private StoredDataMaker(Path program, Path work) {
        this.program = program;
        this.work = work;
    }

    /**
     * Makes {@code node.zip} and {@code cluster.zip} in a folder, and {@code node.txt} and {@code cluster.txt} beside
     * them.
     */
    static void make(Path program, Path work, Path folder) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        try (StoredDataMaker maker = new StoredDataMaker(program, work)) {
            Files.write(folder.resolve("node.txt"), maker.killedNode());
            zip(work.resolve("node"), folder.resolve("node.zip"));
            Files.write(folder.resolve("cluster.txt"), maker.stoppedCluster());
            zip(work.resolve("cluster"), folder.resolve("cluster.zip"));
        }
    }

    private List<String> killedNode() throws IOException, InterruptedException {
        int[] ports = FreePorts.several(2);
        List<String> described;
        try (BlockingClient client = start("node", "--port", text(ports[0]), "--node-port", text(ports[1]), "--compression", "lz4")) {
            StoredData.fill(client);
            described = StoredData.describe(client);
        }
        kill(0);
        return described;
    }

    /** Of three nodes the last one misses some writes, for which the others keep hints. */
    private List<String> stoppedCluster() throws IOException, InterruptedException {
        int[] ports = FreePorts.several(6);
        servers.clear();
        List<String> described;
        List<BlockingClient> clients = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            List<String> options = new ArrayList<>(List.of(
                    "--port", text(ports[node]), "--node-port", text(ports[3 + node]), "--compression", "zstd", "--partitions", "16", "--replication-factor", "3"));
            if (node > 0) {
                options.addAll(List.of("--join", "127.0.0.1:" + ports[3]));
            }
            clients.add(start("cluster/node-" + node, options.toArray(new String[0])));
        }
        for (BlockingClient client : clients) {
            until(client, "cluster_known_nodes:3", "CLUSTER", "INFO");
            until(client, "settled", "RT.TRANSFERS");
        }
        StoredData.fill(clients.getFirst());
        kill(2);
        for (int i = 0; i < 20; i++) {
            clients.get(i % 2).text("SET", "hinted:" + i, "value " + i);
            clients.get(i % 2).text("SADD", "hinted:set", "member " + i);
            clients.get(i % 2).text("HSET", "hinted:hash", "field " + i % 7, "value " + i);
            clients.get(i % 2).text("INCR", "cart:hinted");
        }
        described = StoredData.describe(clients.getFirst());
        for (BlockingClient client : clients) {
            client.close();
        }
        for (Process server : servers) {
            server.destroy();
            server.waitFor();
        }
        return described;
    }

    private BlockingClient start(String name, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                program.resolve("ringtail").toString(), "server", "--data-dir", work.resolve(name).toString(), "--memory-limit", "64mb", "--keyspace", "cart: conflict siblings"));
        command.addAll(Arrays.asList(options));
        Files.createDirectories(work.resolve(name));
        Process server = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(work.resolve("log-" + servers.size()).toFile()).start();
        servers.add(server);
        int port = Integer.parseInt(options[1]);
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        while (server.isAlive() && System.nanoTime() - until < 0) {
            try {
                BlockingClient client = new BlockingClient(port, PATIENCE_MILLIS);
                until(client, "PONG", "PING");
                return client;
            } catch (java.net.ConnectException e) {
                Thread.sleep(50);
            }
        }
        throw new IOException("the server does not serve: " + Files.readString(work.resolve("log-" + (servers.size() - 1))));
    }

    private static void until(BlockingClient client, String answer, String... command) throws IOException, InterruptedException {
        while (!client.call(command).toString().contains(answer)) {
            Thread.sleep(50);
        }
    }

    private void kill(int server) throws InterruptedException {
        servers.get(server).destroyForcibly();
        servers.get(server).waitFor();
    }

    private static String text(int port) {
        return Integer.toString(port);
    }

    private static void zip(Path folder, Path into) throws IOException {
        try (OutputStream file = Files.newOutputStream(into);
                ZipOutputStream zip = new ZipOutputStream(file, StandardCharsets.UTF_8);
                Stream<Path> found = Files.walk(folder)) {
            for (Path each : found.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(folder.relativize(each).toString()));
                Files.copy(each, zip);
            }
        }
    }

    @Override
    public void close() {
        servers.forEach(Process::destroyForcibly);
    }
}
